/** Recovers from every corruption of one file, and groups the outcomes. */

import { mustHold } from '../target.ts';
import { isSameLog, recover } from '../written-log.ts';
import { type DamageKind, damaged, kindOf, type Subject } from './subject.ts';

/** An outcome of recovery: `whole`, `kept 12 of 40 batches`, or the error message without its numbers. */
export interface Ending {
  readonly kind: DamageKind;
  readonly outcome: string;
  count: number;
  /** The number of the first corruption with this outcome. */
  readonly example: number;
}

export interface Violation {
  readonly damage: number;
  readonly reason: string;
}

export interface Survey {
  readonly endings: readonly Ending[];
  /** Corruptions after which recovery broke a guarantee. */
  readonly violations: readonly Violation[];
}

const MOST_VIOLATIONS = 20;

/** A range of corruptions; `to` is not included. `onDamage` is called before each of them. */
export interface Part {
  readonly from: number;
  readonly to: number;
  /** Distance between two corruptions; 1 if absent. */
  readonly step?: number;
  readonly onDamage?: () => void;
}

export async function survey(subject: Subject, { from, to, step = 1, onDamage }: Part): Promise<Survey> {
  const endings = new Map<string, Ending>();
  const violations: Violation[] = [];
  for (let damage = from; damage < to && violations.length < MOST_VIOLATIONS; damage += step) {
    onDamage?.();
    try {
      const outcome = await outcomeOf(subject, damage);
      add(endings, { kind: kindOf(subject, damage), outcome, count: 1, example: damage });
    } catch (cause) {
      violations.push({ damage, reason: String(cause) });
    }
  }
  return { endings: [...endings.values()], violations };
}

/**
 * Throws unless recovery either rejects the corruption and reports its location, or returns the log as of
 * some batch with the latest term and vote.
 */
export async function outcomeOf(subject: Subject, damage: number): Promise<string> {
  const { log, file } = subject;
  const recovery = await recover(damaged(subject, damage), log.segmentBytes);
  if (recovery.rejection !== null) {
    const { name, message, path } = recovery.rejection;
    mustHold(
      path.endsWith(file) || name === 'ForeignStorageError',
      `The error names another file, ${path}: ${message}`,
    );
    return `${name}: ${'actual' in recovery.rejection ? withoutNumbers(recovery.rejection.actual) : ''}`;
  }
  const { image, files, snapshotData } = recovery;
  const isSnapshot = Buffer.from(snapshotData ?? []).equals(log.snapshotData ?? new Uint8Array(0));
  mustHold(isSnapshot, 'The snapshot is not the newest one.');
  mustHold(
    image.currentTerm === log.currentTerm,
    `The term is ${image.currentTerm}, not ${log.currentTerm}.`,
  );
  mustHold(image.votedFor === log.votedFor, `The vote is for ${image.votedFor}, not for ${log.votedFor}.`);
  const kept = log.logs.findLastIndex((each) => isSameLog(each, image.log));
  mustHold(kept >= 0, 'The recovered log does not match the log after any batch.');
  const again = await recover(files, log.segmentBytes);
  const isFound = again.rejection === null && isSameLog(again.image.log, image.log);
  mustHold(isFound, 'A second recovery returned a different log.');
  const batches = log.logs.length - 1;
  return kept === batches ? 'whole' : `kept ${kept} of ${batches} batches`;
}

export const isShortened = (outcome: string) => outcome.startsWith('kept');

function withoutNumbers(text: string): string {
  return text.replace(/\d+/g, '…');
}

function add(endings: Map<string, Ending>, ending: Ending): void {
  const key = `${ending.kind} ${ending.outcome}`;
  const known = endings.get(key);
  if (known === undefined) endings.set(key, { ...ending });
  else known.count += ending.count;
}

/**
 * Merges the surveys of two ranges. `one` must cover the earlier range, so that each outcome keeps its first
 * example.
 */
export function joined(one: Survey, other: Survey): Survey {
  const endings = new Map<string, Ending>();
  for (const ending of [...one.endings, ...other.endings]) add(endings, ending);
  return { endings: [...endings.values()], violations: [...one.violations, ...other.violations] };
}

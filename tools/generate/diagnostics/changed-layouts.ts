/**
 * Finds changes to released messages that would break wire compatibility with released servers.
 * `spec/released-layouts.txt` has the encoding of each released version.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAYOUTS_FILE } from '../codec/emit-codec.ts';
import type { GeneratedFile } from '../printer.ts';
import { type Refusal, Refusals } from '../refusal.ts';
import { positionAt, type Sources } from './spec-sources.ts';

const RELEASED_FILE = 'spec/released-layouts.txt';

/** The fields of each message, by version: strings such as 'term:integer'. */
type Layouts = ReadonlyMap<number, ReadonlyMap<string, readonly string[]>>;

/**
 * `root` is the folder that contains spec/. If `RELEASED_FILE` does not exist, no version counts as released.
 */
export function changedLayouts(
  root: string,
  sources: Sources,
  files: readonly GeneratedFile[],
): readonly Refusal[] {
  const made = files.find(({ path }) => path === LAYOUTS_FILE);
  const text = releasedText(root);
  const released = layoutsIn(text);
  if (made === undefined || released.size === 0) return [];
  const present = layoutsIn(made.text);
  // Versions may be taken by features that change no message. A running cluster may already have one of them.
  const taken = Number(/^versions up to (\d+) are taken$/m.exec(text)?.[1] ?? 0);
  const next = Math.max(taken, ...released.keys()) + 1;
  const changes = [...released].flatMap(([version, layout]) => {
    // A version that changed no message uses the layout of the latest version before it.
    const own = Math.max(...[...present.keys()].filter((other) => other <= version));
    return differences(layout, present.get(own) ?? new Map(), next);
  });
  // One change usually breaks every released version, and `Refusals` reports it once.
  const refusals = new Refusals();
  for (const { type, field, problem, fix } of changes)
    refusals.add(locationOf(sources, type, field), problem, fix);
  return refusals.all;
}

interface Change extends Omit<Refusal, 'location'> {
  readonly type: string;
  /** Empty for a whole message. */
  readonly field: string;
}

function differences(
  released: ReadonlyMap<string, readonly string[]>,
  present: ReadonlyMap<string, readonly string[]>,
  next: number,
): readonly Change[] {
  const added = [...present.keys()].filter((type) => !released.has(type));
  const changes = [
    ...added.map((type) => ({
      type,
      field: '',
      problem: `Released servers do not know the message '${type}'.`,
      fix: `Add @since ${next} to its comment.`,
    })),
    ...[...released].flatMap(([type, before]) => {
      const after = present.get(type);
      if (after !== undefined) return changedFields(type, before, after, next);
      const problem = `Released servers send '${type}', which is missing.`;
      return [{ type, field: '', problem, fix: 'Keep the message, at its old position in PeerMessage.' }];
    }),
  ];
  const order = [...released.keys()];
  const moved = [...present.keys()].find((type, index) => type !== order[index]);
  if (changes.length > 0 || moved === undefined) return changes;
  const problem = `Released servers use a different type number for '${moved}': the number is its position in the union.`;
  return [{ type: moved, field: '', problem, fix: 'Restore the order of PeerMessage.' }];
}

function changedFields(
  type: string,
  before: readonly string[],
  after: readonly string[],
  next: number,
): readonly Change[] {
  const nameOf = (text: string) => text.split(':', 1)[0] as string;
  const known = new Set(before.map(nameOf));
  const kept = new Set(after.map(nameOf));
  const changes = [
    ...after
      .filter((text) => !known.has(nameOf(text)))
      .map((text) => ({
        field: nameOf(text),
        problem: `Released servers do not know the field '${nameOf(text)}' of ${type}.`,
        fix: `Add @since ${next} and @default VALUE to its comment. Earlier servers neither receive nor send it.`,
      })),
    ...before
      .filter((text) => !kept.has(nameOf(text)))
      .map((text) => ({
        field: '',
        problem: `Released servers send the field '${nameOf(text)}' of ${type}, which is missing.`,
        fix: `Keep it at its position, and add @until ${next} and @default VALUE to its comment.`,
      })),
  ];
  if (changes.length > 0 || before.join() === after.join()) return changes.map((each) => ({ type, ...each }));
  const index = after.findIndex((text, at) => text !== before[at]);
  const field = nameOf(after[index] ?? '');
  const problem = `Released servers encode the field '${field}' of ${type} differently, or at a different position.`;
  const fix = `Restore its type and its position. Add another field with @since ${next} if it needs a new type.`;
  return [{ type, field, problem, fix }];
}

function releasedText(root: string): string {
  try {
    return readFileSync(join(root, RELEASED_FILE), 'utf8');
  } catch {
    return '';
  }
}

function layoutsIn(text: string): Layouts {
  const layouts = new Map<number, Map<string, readonly string[]>>();
  let layout = new Map<string, readonly string[]>();
  for (const line of text.split('\n')) {
    const version = /^version (\d+)$/.exec(line)?.[1];
    const [, type, fields = ''] = /^(?:sealed )?(\w+)\((.*)\)$/.exec(line) ?? [];
    if (version !== undefined) {
      layout = new Map();
      layouts.set(Number(version), layout);
    } else if (type !== undefined) {
      layout.set(type, fields.split(','));
    }
  }
  return layouts;
}

/** The declaration of the field, or else of its type. */
function locationOf(sources: Sources, type: string, field: string): string {
  for (const [path, text] of sources) {
    const start = text.search(new RegExp(`export interface ${type}\\b`));
    if (start === -1) continue;
    const inside = field === '' ? -1 : text.slice(start).search(new RegExp(`\\breadonly ${field}\\b`));
    return positionAt(path, text, start + Math.max(inside, 0)).location;
  }
  return 'spec/messages.ts:1';
}

/** The file that is corrupted, with the other files on the server's disk. */

import { type Files, type WrittenLog, writeLog } from '../written-log.ts';

export const subjectNames = ['wal', 'vote', 'restarts', 'snapshot'] as const;

export type SubjectName = (typeof subjectNames)[number];

export interface Subject {
  readonly name: SubjectName;
  readonly log: WrittenLog;
  /** The name and the bytes of the corrupted file. */
  readonly file: string;
  readonly whole: Buffer;
}

/**
 * This much of the segment is left preallocated but unwritten, so that corruption of unused space is tested
 * too.
 */
const ROOM_BYTES = 4096;

/** Writes the server's files, and selects the one to corrupt. The result is the same on every machine. */
export async function subjectNamed(name: SubjectName, segmentBytes: number): Promise<Subject> {
  const filledBytes = segmentBytes - Math.min(ROOM_BYTES, segmentBytes / 2);
  const restarts = name === 'restarts' || name === 'snapshot';
  const log = await writeLog({ seed: 7, segmentBytes, filledBytes, restarts });
  const file = fileOf(name, [...log.files.keys()]);
  return { name, log, file, whole: log.files.get(file) ?? Buffer.alloc(0) };
}

function fileOf(name: SubjectName, files: readonly string[]): string {
  if (name === 'vote') return 'term-and-vote';
  const start = name === 'snapshot' ? 'snapshot-' : 'log-';
  return files.filter((file) => file.startsWith(start)).sort()[0] ?? '';
}

/**
 * The number of possible corruptions: one per bit, and one truncation per byte. Corruptions are identified by
 * number, starting with the bit flips.
 */
export function damageCount({ whole }: Subject): number {
  return 9 * whole.length;
}

export type DamageKind = 'flip' | 'truncation';

export function kindOf({ whole }: Subject, damage: number): DamageKind {
  return damage < 8 * whole.length ? 'flip' : 'truncation';
}

export function describeDamage(subject: Subject, damage: number): string {
  const bits = 8 * subject.whole.length;
  return damage < bits ? `bit ${damage} flipped` : `cut after ${damage - bits} bytes`;
}

/** The server's files, with corruption number `damage` applied. */
export function damaged(subject: Subject, damage: number): Files {
  const { whole, file, log } = subject;
  const bits = 8 * whole.length;
  const bytes = Buffer.from(damage < bits ? whole : whole.subarray(0, damage - bits));
  if (damage < bits) bytes[damage >> 3] = (bytes[damage >> 3] as number) ^ (1 << (damage & 7));
  return new Map([...log.files, [file, bytes]]);
}

/** Flipped bits and truncations of a small log: what recovery and a cluster make of them. */

import { beforeAll, describe, expect, it } from 'vitest';
import { proveCluster, proveEndings } from '../../../../tools/verification/fuzz/exhaustive/cluster-proof.ts';
import {
  isShortened,
  joined,
  outcomeOf,
  type Survey,
  survey,
} from '../../../../tools/verification/fuzz/exhaustive/every-corruption.ts';
import {
  damageCount,
  damaged,
  kindOf,
  type Subject,
  subjectNamed,
} from '../../../../tools/verification/fuzz/exhaustive/subject.ts';
import { BrokenPromise } from '../../../../tools/verification/fuzz/target.ts';
import { writeLog } from '../../../../tools/verification/fuzz/written-log.ts';

const bytes = 20_480;

/** The tool tries each damage; here each position of a bit gets its share. */
const step = 11;

describe('a corruption of a small log', () => {
  let subject: Subject;
  let found: Survey;

  beforeAll(async () => {
    subject = await subjectNamed('wal', bytes);
    found = await survey(subject, { from: 0, to: damageCount(subject), step });
  });

  it('is rejected with its location, or is harmless', () => {
    const counts = found.endings.reduce((sum, { count }) => sum + count, 0);

    expect(found.violations).toEqual([]);
    const shortened = found.endings.filter(({ outcome }) => isShortened(outcome));
    expect(shortened).toEqual([]);
    expect(counts).toBe(Math.ceil((9 * bytes) / step));
    const flips = found.endings.filter(({ kind }) => kind === 'flip').map(({ outcome }) => outcome);
    expect(flips).toContain('whole');
    expect(flips.length).toBeGreaterThan(2);
  });

  it('leaves a cluster of three whose other disks are whole with everything that was acknowledged', async () => {
    const proofs = await proveEndings(subject, found.endings);

    expect(proofs.map(({ broken }) => broken)).toEqual(found.endings.map(() => null));
    expect(new Set(proofs.map(({ refused }) => refused))).toEqual(new Set([true, false]));
  });

  it('has the same outcomes if the survey is split into ranges', async () => {
    const [from, middle, to] = [32_500, 32_700, 32_900];
    const parts = [
      await survey(subject, { from, to: middle }),
      await survey(subject, { from: middle, to }),
    ] as const;

    expect(joined(...parts)).toEqual(await survey(subject, { from, to }));
  });
});

it('a corrupted vote record is repaired or rejected, and never yields another vote', async () => {
  const subject = await subjectNamed('vote', bytes);
  const outcomes = new Set<string>();
  for (let damage = 0; damage < damageCount(subject); damage += 173)
    outcomes.add(await outcomeOf(subject, damage));

  expect([...outcomes].sort()).toEqual(['DamagedStorageError: no readable copy in … bytes', 'whole']);
});

describe('the proof', () => {
  it('fails when a second disk has lost the last acknowledged batch too', async () => {
    const plan = { seed: 3, segmentBytes: 32_768, filledBytes: 24_576 };
    const shorter = { ...plan, filledBytes: 12_288 };
    const whole = await writeLog(plan, 'n3');
    const disks = [
      (await writeLog(shorter, 'n1')).files,
      (await writeLog(shorter, 'n2')).files,
      whole.files,
    ] as const;
    const entries = whole.logs.at(-1) ?? [];
    const commands = entries.filter(({ kind }) => kind === 'command').map(({ command }) => command);

    await expect(proveCluster({ segmentBytes: 32_768, disks, commands })).rejects.toThrow(BrokenPromise);
  });

  it('holds when one disk alone has lost it: the two others outvote it', async () => {
    const plan = { seed: 3, segmentBytes: 32_768, filledBytes: 24_576 };
    const [second, third] = [await writeLog(plan, 'n2'), await writeLog(plan, 'n3')];
    const first = await writeLog({ ...plan, filledBytes: 12_288 }, 'n1');
    const entries = third.logs.at(-1) ?? [];
    const commands = entries.filter(({ kind }) => kind === 'command').map(({ command }) => command);

    const disks = [first.files, second.files, third.files] as const;
    expect(await proveCluster({ segmentBytes: 32_768, disks, commands })).toBe(false);
  });
});

it('a changed entry, an older term and another vote are violations', async () => {
  const subject = await subjectNamed('wal', bytes);
  const noDamage = damageCount(subject);
  const whole = damaged(subject, noDamage);
  expect(await outcomeOf(subject, noDamage)).toBe('whole');
  expect(whole.size).toBe(subject.log.files.size);
  const log = subject.log.logs.map((each) => each.map((entry) => ({ ...entry, command: new Uint8Array(1) })));
  const liars = [
    { ...subject, log: { ...subject.log, logs: log.slice(1) } },
    { ...subject, log: { ...subject.log, currentTerm: (subject.log.currentTerm + 1) as never } },
    { ...subject, log: { ...subject.log, votedFor: null } },
  ];

  for (const liar of liars) await expect(outcomeOf(liar, noDamage)).rejects.toThrow(BrokenPromise);
});

describe.each(['snapshot', 'restarts'] as const)('a damaged %s', (name) => {
  it('is rejected with its location, or is harmless', async () => {
    const subject = await subjectNamed(name, 65_536);
    const step = name === 'snapshot' ? 13 : 811;
    const outcomes: { readonly kind: string; readonly outcome: string }[] = [];

    for (let damage = 0; damage < damageCount(subject); damage += step)
      outcomes.push({ kind: kindOf(subject, damage), outcome: await outcomeOf(subject, damage) });

    expect(subject.log.snapshotData).toHaveLength(900);
    expect(new Set(outcomes.map(({ outcome }) => outcome)).size).toBeGreaterThanOrEqual(3);
    const short = outcomes.filter(({ outcome }) => isShortened(outcome)).map(({ kind }) => kind);
    expect(short).toEqual([]);
    if (name === 'snapshot') expect(outcomes.filter(({ outcome }) => outcome === 'whole')).toEqual([]);
  });

  it('recovers fully if intact, and a lost snapshot is a violation or is rejected', async () => {
    const subject = await subjectNamed(name, 65_536);
    const noDamage = damageCount(subject);

    expect(await outcomeOf(subject, noDamage)).toBe('whole');
    const liar = { ...subject, log: { ...subject.log, snapshotData: new Uint8Array(900) } };
    await expect(outcomeOf(liar, noDamage)).rejects.toThrow('The snapshot is not the newest one.');
  });
});

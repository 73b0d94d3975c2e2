/**
 * Tries every flipped bit and every truncation of a file, on several threads. Then starts a cluster with one
 * example of each outcome.
 */

import type { SurveyJob } from '../job.ts';
import { runJobs } from '../workers.ts';
import { proveEndings } from './cluster-proof.ts';
import { isShortened, joined, type Survey } from './every-corruption.ts';
import { damageCount, describeDamage, type SubjectName, subjectNamed } from './subject.ts';

const JOB_SIZE = 16_384;

export type ExhaustiveReport = Awaited<ReturnType<typeof exhaust>>;

export async function exhaust(
  name: SubjectName,
  settings: { readonly bytes: number; readonly workers: number },
  onProgress: (text: string) => void,
) {
  const { bytes, workers } = settings;
  const subject = await subjectNamed(name, bytes);
  const count = damageCount(subject);
  const jobs = Array.from({ length: Math.ceil(count / JOB_SIZE) }, (_, part): SurveyJob => {
    const [from, to] = [part * JOB_SIZE, Math.min(count, (part + 1) * JOB_SIZE)];
    return { kind: 'survey', subject: name, bytes, from, to };
  });
  const outcomes = await runJobs(jobs, workers, (done) => onProgress(`${done} of ${count} corruptions`));
  const lost = outcomes.flatMap(({ lost: each }, part) =>
    each === null ? [] : [{ damage: part * JOB_SIZE + each.step, reason: each.reason }],
  );
  const whole = outcomes
    .flatMap(({ result }): Survey[] => (result === null ? [] : [result]))
    .reduce(joined, { endings: [], violations: lost });
  // Clusters are started only without a snapshot, because only then does the log contain all acknowledged
  // commands.
  const proofs = subject.log.snapshotData === null ? await proveEndings(subject, whole.endings) : [];
  const shortened = whole.endings.filter(({ outcome }) => isShortened(outcome));
  return {
    subject: name,
    bytes: subject.whole.length,
    batches: subject.log.logs.length - 1,
    entries: subject.log.logs.at(-1)?.length ?? 0,
    flips: 8 * subject.whole.length,
    truncations: subject.whole.length,
    endings: whole.endings.map(({ kind, outcome, count: times }) => ({ kind, outcome, count: times })),
    /** The number of corruptions after which recovery succeeded but lost acknowledged batches. */
    shortened: shortened.reduce((sum, ending) => sum + ending.count, 0),
    violations: whole.violations.map(({ damage, reason }) => `${describeDamage(subject, damage)}: ${reason}`),
    proofs,
    isFine: whole.violations.length === 0 && proofs.every(({ broken }) => broken === null),
  };
}

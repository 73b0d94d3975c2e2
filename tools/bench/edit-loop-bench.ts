/** The wall time of the commands that follow an edit of the spec, beside an earlier commit. */

import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../build/repository.ts';
import { Subprocess } from '../lib/subprocess.ts';
import type { BenchSettings } from './command-line.ts';
import type { Report } from './comparison-reports.ts';
import { median } from './load.ts';
import { inTurns } from './progress.ts';
import { temporaryFolder } from './with-servers.ts';

const ROWS = ['generate', 'watch', 'test:model', 'verify'];
const CHART = 'spec/machines/candidates.ts';
const GUARD = "and(['termIsCurrent', 'voteIsFree', 'logIsUpToDate'])";
/** Each order of these conditions has the same meaning, but other generated code and another diagram. */
const EDITED_GUARDS = [
  "and(['termIsCurrent', 'logIsUpToDate', 'voteIsFree'])",
  "and(['logIsUpToDate', 'termIsCurrent', 'voteIsFree'])",
  "and(['logIsUpToDate', 'voteIsFree', 'termIsCurrent'])",
  "and(['voteIsFree', 'termIsCurrent', 'logIsUpToDate'])",
];

export async function reportEditLoop(rounds: number, { against, rows }: BenchSettings): Promise<Report> {
  const unknown = rows?.find((row) => !ROWS.includes(row));
  if (unknown !== undefined) throw new Error(`There is no row "${unknown}". Choose from ${ROWS.join(', ')}.`);
  // This commit has the uncommitted changes too, and leaves the checkout as it is.
  const own = git(repository, 'stash', 'create') || 'HEAD';
  const clones = [own, ...(against ? [against] : [])].map((commit) => new Clone(commit));
  const figures = [];
  for (const row of rows ?? ROWS) {
    const measure = (clone: Clone) => (row === 'watch' ? clone.timeSave() : clone.timeScript(row));
    await inTurns(`${row}, warming up`, 1, clones, measure);
    const [ownSeconds = [], otherSeconds = []] = await inTurns(row, rounds, clones, measure);
    await Promise.all(clones.map((clone) => clone.stop()));
    const ratios = otherSeconds.map((seconds, round) => (ownSeconds[round] ?? Number.NaN) / seconds);
    const [seconds, againstSeconds] = [median(ownSeconds), median(otherSeconds)];
    figures.push({ row, seconds, againstSeconds, ratio: median(ratios) });
  }
  const lines = figures.map(({ row, seconds, againstSeconds, ratio }) => {
    const other = against ? `   ${against}: ${againstSeconds.toFixed(2)} s   ratio ${ratio.toFixed(2)}` : '';
    return `${row.padEnd(12)}${seconds.toFixed(2).padStart(7)} s${other}`;
  });
  return { figures, lines: [`Wall time after an edit of the spec, medians of ${rounds} rounds.`, ...lines] };
}

const git = (cwd: string, ...words: string[]) => execFileSync('git', words, { cwd, encoding: 'utf8' }).trim();

/** A temporary clone with the packages of this checkout. `verify` needs its history to find the edit. */
class Clone {
  readonly #folder = temporaryFolder();
  readonly #chart: string;
  #editCount = 0;
  #running: Subprocess | null = null;

  constructor(commit: string) {
    git(repository, 'clone', '--quiet', '--shared', '--no-checkout', '.', this.#folder);
    git(this.#folder, 'checkout', '--quiet', git(repository, 'rev-parse', '--verify', `${commit}^{commit}`));
    symlinkSync(join(repository, 'node_modules'), join(this.#folder, 'node_modules'), 'junction');
    this.#chart = readFileSync(join(this.#folder, CHART), 'utf8');
    if (!this.#chart.includes(GUARD)) throw new Error(`Cannot edit ${commit}: ${CHART} has no ${GUARD}.`);
    process.prependOnceListener('exit', () => this.stop());
  }

  /** Throws if the script fails, as `verify` does if it has an objection. */
  timeScript(script: string): Promise<number> {
    return this.#timeEdit(() => this.#start(script).succeeded());
  }

  /** The first call starts `generate --watch`, which runs until `stop`. */
  async timeSave(): Promise<number> {
    const watch = this.#running?.isRunning ? this.#running : this.#start('generate', '--', '--watch');
    const runCount = () => watch.stdout.split('generated/ is up to date').length - 1;
    const before = await watch.until(() => runCount() || false);
    return this.#timeEdit(() => watch.until(() => runCount() > before));
  }

  async stop(): Promise<void> {
    await this.#running?.end();
  }

  #start(...words: string[]): Subprocess {
    this.#running = new Subprocess(['npm', 'run', '--silent', ...words], {
      cwd: this.#folder,
      detached: true,
    });
    return this.#running;
  }

  async #timeEdit(finish: () => Promise<unknown>): Promise<number> {
    this.#editCount += 1;
    const guard = EDITED_GUARDS[this.#editCount % EDITED_GUARDS.length] ?? GUARD;
    // Most edits change the size of a box or a label. This one does not, and would get the stored layout.
    rmSync(join(this.#folder, '.cache/layouts/server.svg.txt'), { force: true });
    writeFileSync(join(this.#folder, CHART), this.#chart.replace(GUARD, guard));
    const beganMs = performance.now();
    await finish();
    return (performance.now() - beganMs) / 1000;
  }
}

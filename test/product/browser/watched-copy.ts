/** A copy of the repository in which `npm run inspect -- --watch` runs. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../../tools/build/repository.ts';
import { BUILT_PAGE } from '../../../tools/inspect/built-page.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { CopiedSpec } from '../../tools/inspect/copied-spec.ts';

export const CHART = 'spec/machines/follower.ts';
export const RESULTS = [/path tests.*\n/i, /First verdict|VIOLATION|NOT SHOWN/];
export const unedited = readFileSync(join(repository, CHART), 'utf8');

export class WatchedCopy {
  readonly #spec = new CopiedSpec('copied');
  readonly #watch: Subprocess;

  private constructor(chart: string) {
    for (const words of [['init'], ['add', 'spec', 'generated'], ['commit', '--message', 'unedited']])
      execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words], {
        cwd: this.#spec.folder,
        stdio: 'pipe',
      });
    writeFileSync(join(this.#spec.folder, CHART), chart);
    mkdirSync(join(this.#spec.folder, 'dist'));
    symlinkSync(BUILT_PAGE, join(this.#spec.folder, 'dist/inspect'), 'junction');
    this.#watch = this.start('tools/inspect/main.ts', '--watch', '--port', '0', '--endpoints', '');
  }

  /** `chart` is saved before the start. */
  static async open(chart = unedited): Promise<WatchedCopy> {
    const copy = new WatchedCopy(chart);
    await copy.#watch.until(() => copy.#watch.stdout.includes('Ctrl-C'));
    return copy;
  }

  /** The address of the inspector, as it is printed. */
  get address(): string {
    return String(/The inspector is at (\S+)/.exec(this.#watch.stdout)?.[1]);
  }

  start(...words: string[]): Subprocess {
    return new Subprocess([process.execPath, '--import', 'tsx', ...words], { cwd: this.#spec.folder });
  }

  /** Resolves with all output, once it matches all patterns. */
  prints(...patterns: RegExp[]): Promise<string> {
    const watch = this.#watch;
    return watch.until(() => patterns.every((pattern) => pattern.test(watch.stdout)) && watch.stdout);
  }

  /** Saves the chart, and resolves with the output for that save once it matches all patterns. */
  save(text: string, ...patterns: RegExp[]): Promise<string> {
    const rounds = () => this.#watch.stdout.split('spec/ was saved');
    const { length } = rounds();
    writeFileSync(join(this.#spec.folder, CHART), text);
    return this.#watch.until(() => {
      const round = rounds()[length];
      return round !== undefined && patterns.every((pattern) => pattern.test(round)) && round;
    });
  }

  /** Ends the watcher and its checks, and keeps the copy. */
  async stop(): Promise<void> {
    await this.#watch.end('SIGTERM');
  }

  async close(): Promise<void> {
    await this.stop();
    this.#spec.remove();
  }
}

/** Processes that do not outlive their test. */

import type { SpawnOptions } from 'node:child_process';
import { onTestFinished } from 'vitest';
import { Subprocess } from '../../tools/lib/subprocess.ts';
import { eventually } from '../product/server/eventually.ts';
import type { AtEnd } from './new-directory.ts';

interface TestProcessOptions extends SpawnOptions {
  readonly atEnd?: AtEnd;
}

/** `killSignal` (default: SIGKILL) ends it after the test, before the test's directories are removed. */
export class TestProcess extends Subprocess {
  /** The messages that the process has sent over IPC. */
  readonly reports: unknown[] = [];

  constructor(command: readonly string[], { atEnd = onTestFinished, ...options }: TestProcessOptions = {}) {
    super(command, options);
    this.child.on('message', (report) => this.reports.push(report));
    atEnd(async () => void (await this.end(options.killSignal as NodeJS.Signals | undefined)));
  }

  /** Polls until the probe passes. It may reject until then. Rejects with the output if the process ends. */
  async serves(probe: () => Promise<boolean>): Promise<void> {
    await eventually(`${this.child.spawnfile} serves`, () => {
      if (this.hasEnded) throw this.failure();
      return probe().catch(() => false);
    });
  }

  /** Resolves when the process has printed the text. Rejects with its output if it ends first. */
  async prints(text: string): Promise<void> {
    await this.until(() => this.output.includes(text));
  }
}

/** The process of a member in `--connect`. It keeps its name and its ports when it gets a new id. */

import { setTimeout as pause } from 'node:timers/promises';
import { Violation } from '../eventually.ts';
import { type ProxiedProgram, ReportingProcess } from '../proxied-process.ts';
import type { RunSteps } from '../tables/table-phases.ts';
import type { MemberOptions, MemberReport, MemberRequest, MemberStatus } from './member.ts';

const POLL_MS = 50;

interface MemberProgram extends ProxiedProgram {
  path: string;
  options: MemberOptions;
}

export class MemberProcess extends ReportingProcess<MemberReport, MemberRequest> {
  /** A change takes effect at the next start. */
  readonly program: MemberProgram;
  readonly #steps: RunSteps;
  #response: MemberStatus | null = null;

  constructor(program: MemberProgram, steps: RunSteps, onReport: (report: MemberReport) => void) {
    super(program.options.id, program, {
      onCrash: steps.violate,
      onReport: (report) => {
        if (report.kind === 'status') this.#response = report.status;
        else onReport(report);
      },
    });
    this.program = program;
    this.#steps = steps;
  }

  /** Repeats the request until its response satisfies `holds`. Rejects once the run has found a violation. */
  async ask(request: MemberRequest, holds = (_: MemberStatus) => true): Promise<MemberStatus> {
    this.#response = null;
    this.send(request);
    while (this.#response === null) {
      await pause(POLL_MS);
      if (this.#steps.violations.length > 0) throw new Violation(this.#steps.violations[0]);
    }
    return holds(this.#response) ? this.#response : await this.ask(request, holds);
  }

  /** Resolves when the member has applied its log again, as a rolling restart requires. */
  async restart(signal: 'SIGTERM' | 'SIGKILL', changes: Partial<MemberOptions>, path = this.program.path) {
    await this.kill(signal);
    this.program.path = path;
    this.program.options = { ...this.program.options, ...changes };
    this.start();
    await this.ask({ kind: 'status' }, ({ hasRecovered }) => hasRecovered);
  }
}

/** A child process running `raftchart serve`, with its output in a log file. */

import { type ChildProcess, fork } from 'node:child_process';
import { closeSync, constants, fstatSync, readFileSync } from 'node:fs';
import { openDataFile } from '../../../node/system/file-system.ts';
import { signalServer } from '../../../node/system/windows.ts';
import type { ServerReport } from '../serve/parent-reports.ts';
import type { Environment } from '../settings/environment-settings.ts';

export interface ServerExit {
  readonly pid: number;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The first twelve lines of output that are not JSON log lines; may be empty. */
  readonly startupOutput: string;
  /** True if clients could connect to it. */
  readonly hadListened: boolean;
}

export interface ServerProcessOptions {
  readonly entryPoint: string;
  /** The flags of `raftchart serve`. */
  readonly flags: readonly string[];
  /** Output is appended to this file. */
  readonly logPath: string;
  /** Additional environment variables. */
  readonly env?: Environment;
  /** Options of Node.js; by default those of this process. */
  readonly execArgv?: string[];
  /** Not called after the process has exited. */
  readonly onReport?: (report: ServerReport) => void;
}

export class ServerProcess {
  /** Resolves when the process exits. */
  readonly ended: Promise<ServerExit>;
  readonly #child: ChildProcess;
  readonly #logPath: string;
  readonly #logStart: number;
  #isListening = false;
  #leaderId: string | null = null;

  constructor({ entryPoint, flags, logPath, env, onReport, ...options }: ServerProcessOptions) {
    const log = openDataFile(logPath, constants.O_WRONLY | constants.O_APPEND);
    this.#logPath = logPath;
    this.#logStart = fstatSync(log).size;
    const child = fork(entryPoint, ['serve', ...flags], {
      ...options,
      stdio: ['ignore', log, log, 'ipc'],
      // The child has its own process group, so Ctrl-C reaches only the parent, which then stops the servers.
      detached: true,
      env: { ...serverEnvironment(process.env), ...env },
    });
    closeSync(log);
    child.on('message', (report: ServerReport) => {
      if (!this.isRunning) return;
      if (report.kind === 'listening') this.#isListening = true;
      if (report.kind === 'leader') this.#leaderId = report.leaderId;
      onReport?.(report);
    });
    this.#child = child;
    this.ended = new Promise((resolve) => {
      child.once('exit', (code, signal) => {
        const { pid, startupOutput, isListening: hadListened } = this;
        resolve({ pid, code, signal, startupOutput, hadListened });
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** True if clients can connect. */
  get isListening(): boolean {
    return this.#isListening;
  }

  /** The leader that this server follows. */
  get leaderId(): string | null {
    return this.#leaderId;
  }

  /** Everything that the process has written to stdout and stderr. */
  get output(): string {
    return readFileSync(this.#logPath).subarray(this.#logStart).toString('utf8');
  }

  /** The first twelve lines of output that are not JSON log lines. */
  get startupOutput(): string {
    const lines = this.output.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('{'));
    return lines.slice(0, 12).join('\n');
  }

  /** SIGKILL simulates a crash. SIGSTOP pauses the process until SIGCONT. */
  signal(signal: NodeJS.Signals): void {
    signalServer(this.#child, signal);
  }
}

/**
 * Returns the environment without ETCD_… and NOTIFY_SOCKET. These are meant for etcd and for the parent
 * process, and must not reach the servers. Nor must another server's data directory: they would refuse to
 * found a cluster beside it.
 */
export function serverEnvironment(environment: Environment): Environment {
  const others = Object.entries(environment).filter(
    ([variable]) => !/^(ETCD_|NOTIFY_SOCKET$|RAFTCHART_(DEFAULT_)?DATA_DIR$)/.test(variable),
  );
  return Object.fromEntries(others);
}

/** A server that is restarted whenever its process exits, unless the nemesis has stopped it. */

import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { DiskFileContent } from '../../../runtime/node/data-directory/disks/disk-file.ts';
import { urlOf } from '../../../runtime/node/transport/endpoint.ts';
import type { ServerReport } from '../../../runtime/server/command-line/serve/parent-reports.ts';
import { LocalServer } from '../../../runtime/server/command-line/start/local-server.ts';
import { type Member, memberFlags, toArguments } from '../../../runtime/server/command-line/start/members.ts';
import { type ServerExit, ServerProcess } from '../../../runtime/server/command-line/start/server-process.ts';
import { DISK_PRELOAD, LINK_PRELOAD } from '../../build/built-program.ts';
import {
  DISK_DIRECTORY,
  DISK_FAULTS,
  type DiskFaults,
  noDiskFaults,
  writeDiskFaults,
} from './disk-faults.ts';
import type { Memory } from './process-memory.ts';
import { PROXY_PORTS, type ProxyPorts } from './proxy-ports.ts';

export interface TortureServerOptions {
  readonly member: Member;
  /** The members of the cluster when this server joins it. */
  readonly initialMembers: readonly Member[];
  /** The directory of the whole run. */
  readonly directory: string;
  readonly proxyPorts: ProxyPorts;
  /** The server flags for TLS and authentication. */
  readonly securityFlags: Readonly<Record<string, string>>;
  /** True for the server that is added to the running cluster, and removed later. */
  readonly joinsLater: boolean;
  /** If true, the server writes a trace of its steps. */
  readonly traces: boolean;
  /** The `raftchart` binary of the current version. */
  readonly program: string;
  /** The binary of an older version, with which the server starts. Null: only the current version runs. */
  readonly releasedProgram: string | null;
  /** Called with a message if the process exits unexpectedly although its disk works. */
  readonly onUnexpectedExit: (message: string) => void;
}

/**
 * What set a server's disk faults. Faults from different sources add up, and each source can end only its
 * own.
 */
export type DiskFaultSource = 'injectedBug' | 'disk' | 'power';

/** Compacts the log often, so that a server that was down for a while must catch up from a snapshot. */
const SNAPSHOT_FLAGS = { 'snapshot-count': '1000', 'snapshot-catchup-entries': '100' } as const;

/** The pause before a restart, because a server that cannot start would otherwise spin. */
const RESTART_DELAY_MS = 100;

export class TortureServer extends LocalServer {
  readonly name: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  readonly dataDir: string;
  readonly #options: TortureServerOptions;
  readonly #diskFaultsPath: string;
  readonly #faults: Record<DiskFaultSource, Partial<DiskFaults>> = { injectedBug: {}, disk: {}, power: {} };
  #program: string;
  #generation = 0;
  /**
   * True while the real data directory is replaced by an empty one or an older copy. The other servers must
   * then reject this server.
   */
  #hasOtherDisk = false;
  /** The error codes with which the process may exit, because of a disk fault since its start. */
  #fatalCodes: string[] = [];
  /** True until a process has listened on this data directory. */
  #isNew = true;
  /** How often the server stopped itself because of its disk, with a clear message. */
  stops = 0;
  /** How often the other servers rejected this one because its disk was empty or stale. */
  rejections = 0;
  /** Counts the server's disk changes. Each starts a new trace file. */
  #disks = 1;
  readonly #tracePaths = new Set<string>();
  /** Called with the response to `memory`, or with null if the process has exited before. */
  #onMemory: (memory: Memory | null) => void = () => {};

  constructor(options: TortureServerOptions) {
    super();
    const { member, directory } = options;
    this.name = member.name;
    this.endpoint = urlOf(member.client);
    this.peerUrl = urlOf(member.peer);
    this.dataDir = join(directory, this.name);
    this.#diskFaultsPath = join(directory, `${this.name}.disk`);
    this.#options = options;
    this.#program = options.releasedProgram ?? options.program;
    writeDiskFaults(this.#diskFaultsPath, noDiskFaults);
  }

  /** The leader that this server follows. */
  get leaderId(): string | null {
    return this.process?.leaderId ?? null;
  }

  get pid(): number | null {
    return this.process?.pid ?? null;
  }

  get tracePaths(): readonly string[] {
    return [...this.#tracePaths];
  }

  /** True if the server runs an earlier version. */
  get isReleased(): boolean {
    return this.#program !== this.#options.program;
  }

  /** Stops the server as an operator does, and starts the other version in the same directory. */
  async changeVersion(): Promise<void> {
    await this.stop();
    const { program, releasedProgram } = this.#options;
    this.#program = this.isReleased ? program : (releasedProgram ?? program);
    this.start();
  }

  /** Kills the process and removes its data, so that it next starts as a new server. */
  async discard(): Promise<void> {
    await this.kill();
    rmSync(this.dataDir, { recursive: true, force: true });
    this.#isNew = true;
    this.#disks += 1;
  }

  /**
   * Starts the server with an empty directory (`lost-disk`), or with a copy of its directory that was made at
   * the end of the last such fault (`old-disk`). This is done only if every other server can detect that the
   * directory is stale, because Raft is not safe if a server loses its persistent state unnoticed. Otherwise
   * the server merely restarts.
   */
  async replaceDisk(kind: 'lost-disk' | 'old-disk', others: readonly TortureServer[]): Promise<void> {
    await this.kill();
    const copy = this.#aside('copy');
    const starts = kind === 'lost-disk' ? [] : (disksIn(copy)?.starts ?? null);
    const isKnownBy = (other: TortureServer) => {
      const known = disksIn(other.dataDir)?.others[this.name];
      return known !== undefined && starts?.includes(known.start) === false;
    };
    if (others.every(isKnownBy)) {
      renameSync(this.dataDir, this.#aside('latest'));
      if (kind === 'old-disk') cpSync(copy, this.dataDir, { recursive: true });
      this.#hasOtherDisk = true;
    }
    this.#disks += 1;
    this.start();
  }

  /**
   * Restarts the server with its real data directory, and keeps a copy of that for the next `old-disk` fault.
   */
  async returnDisk(): Promise<void> {
    await this.kill();
    if (this.#hasOtherDisk) {
      rmSync(this.dataDir, { recursive: true, force: true });
      renameSync(this.#aside('latest'), this.dataDir);
      this.#hasOtherDisk = false;
    }
    rmSync(this.#aside('copy'), { recursive: true, force: true });
    cpSync(this.dataDir, this.#aside('copy'), { recursive: true });
    this.#disks += 1;
    this.start();
  }

  #aside(what: 'copy' | 'latest'): string {
    return `${this.dataDir}.${what}`;
  }

  /** Replaces the faults that the same source has set before. An empty object ends them. */
  setDiskFaults(source: DiskFaultSource, faults: Partial<DiskFaults>): void {
    this.#faults[source] = faults;
    this.#generation += 1;
    this.#fatalCodes.push(...this.#presentFatalCodes);
    const { injectedBug, disk, power } = this.#faults;
    writeDiskFaults(this.#diskFaultsPath, {
      ...noDiskFaults,
      ...injectedBug,
      ...disk,
      ...power,
      generation: this.#generation,
    });
  }

  /** Measures the memory of the running process, which collects garbage first. */
  async memory(): Promise<Memory> {
    const memory = await new Promise<Memory | null>((resolve) => {
      this.#onMemory = resolve;
      if (this.process === null) resolve(null);
      this.process?.signal('SIGUSR2');
    });
    if (memory === null)
      throw new Error(`Cannot measure the memory of ${this.name}: its process has exited.`);
    return memory;
  }

  protected override launch(): ServerProcess {
    const { member, initialMembers, directory, proxyPorts, joinsLater } = this.#options;
    const flags = {
      ...memberFlags(member, initialMembers, directory),
      'initial-cluster-state': joinsLater ? 'existing' : 'new',
      'initial-cluster-token': 'torture',
      ...SNAPSHOT_FLAGS,
      ...this.#options.securityFlags,
      ...this.#traceFlag(),
    };
    this.#fatalCodes = this.#presentFatalCodes;
    return new ServerProcess({
      entryPoint: this.#program,
      flags: toArguments(flags),
      execArgv: [
        '--expose-gc',
        ...[DISK_PRELOAD, LINK_PRELOAD].map((path) => `--import=${pathToFileURL(path)}`),
      ],
      env: {
        [DISK_DIRECTORY]: this.dataDir,
        [DISK_FAULTS]: this.#diskFaultsPath,
        [PROXY_PORTS]: JSON.stringify(proxyPorts),
      },
      logPath: join(directory, `${this.name}.log`),
      onReport: (report: ServerReport | MemoryReport) => {
        if (report.kind === 'listening') this.#isNew = false;
        if (report.kind === 'memory') this.#onMemory(report);
      },
    });
  }

  /** A full disk only pauses a server that has its files, and can overwrite them. */
  get #presentFatalCodes(): string[] {
    const { roomBytes = null, overwritesInPlace, failsSyncs } = this.#faults.disk;
    const needsSpace = this.#isNew || this.#hasOtherDisk || !overwritesInPlace;
    if (failsSyncs) return ['EIO'];
    return roomBytes !== null && needsSpace ? ['ENOSPC'] : [];
  }

  #traceFlag(): { readonly trace?: string } {
    if (!this.#options.traces) return {};
    const path = join(this.#options.directory, `trace-${this.name}-${this.#disks}.ndjson`);
    this.#tracePaths.add(path);
    return { trace: path };
  }

  /** Returns the restart delay, or null if the server was killed or stopped, or runs on a replaced disk. */
  protected override noticeExit(exit: ServerExit): number | null {
    this.#onMemory(null);
    if (!this.shouldRun) return null;
    this.#checkExit(exit);
    if (this.#hasOtherDisk) return null;
    // Keep a full disk full: the new process would otherwise get `roomBytes` of free space again.
    if (this.#faults.disk.roomBytes !== undefined)
      this.setDiskFaults('disk', { ...this.#faults.disk, roomBytes: 0 });
    return RESTART_DELAY_MS;
  }

  /**
   * A server may exit by itself only because of its disk, with a clear message instead of a stack trace. The
   * server that joins later may also exit because it is not a member.
   */
  #checkExit({ code, signal, startupOutput }: ServerExit): void {
    const isClear = code === 1 && !/\n\s+at /.test(startupOutput);
    const isRefused = code === 1 && /older copy|empty directory/.test(startupOutput);
    if (isClear && this.#fatalCodes.some((each) => startupOutput.includes(each))) this.stops += 1;
    else if (isRefused && this.#hasOtherDisk) this.rejections += 1;
    else if (!this.#options.joinsLater || !/has been removed|Cannot join/.test(startupOutput))
      this.#options.onUnexpectedExit(
        `${this.name} exited by itself with ${code ?? signal}: ${startupOutput || 'no output'}`,
      );
  }
}

/** Sent by disk-preload.ts, which runs inside the server. */
type MemoryReport = { readonly kind: 'memory' } & Memory;

/** The server's record of its own disk and its peers' disks. Null if it cannot be read. */
function disksIn(dataDir: string): DiskFileContent | null {
  try {
    return JSON.parse(readFileSync(join(dataDir, 'disks.json'), 'utf8')) as DiskFileContent;
  } catch {
    return null;
  }
}

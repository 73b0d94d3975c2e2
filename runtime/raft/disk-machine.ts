/** A state machine whose state is in files of its own. Its saved files are the snapshot. @thesis §5.2 */

import { assert } from '../base/assert.ts';
import { formatThrown, formatValue } from '../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions, wholeNumber } from '../base/option-checks.ts';
import { quietly } from './effects/guarded-snapshots.ts';
import { ignoreRejection } from './effects/machine-result.ts';
import { sessionsOf } from './sessions/session-machine.ts';
import type { SnapshotSink, StateMachine } from './state-machine.ts';
import type { MachineFiles } from './storage/storage.ts';
import { StorageFailedError } from './storage/storage-errors.ts';

/**
 * The saved state changes only in `save`, and in the `finish` of a restore. A crash undoes all commands since
 * then: in a database, one transaction lasts from each `save` to the next. If `open`, `save`, `size` or `read`
 * fails, the node stops. See docs/library/on-disk.md.
 */
export interface DiskMachine extends Omit<StateMachine, 'snapshot' | 'restore'> {
  /**
   * Called first, and possibly again after `close`, before the node has started. It must sync what an
   * interrupted `save` has committed.
   *
   * @param directory Exists, is locked, and belongs to this machine.
   * @returns The id of the saved state; 0 if the state is empty.
   */
  open(directory: string): number | Promise<number>;
  /**
   * Makes the state durable together with `id`: after a crash, `open` finds both or neither. No command is
   * applied meanwhile, but queries run. Do the slow part outside the event loop.
   *
   * @param id A random integer from 1 to 2^48, by which the node recognizes its own latest files.
   */
  save(id: number): void | Promise<void>;
  /** The size of the saved state in bytes, as `read` returns it and `restore` takes it. */
  size(): number;
  /** Fills `target` with the saved state from `offset` on. Replicas need not have the same bytes. */
  read(offset: number, target: Uint8Array): void;
  /** Takes the saved state of a leader or a backup. `open` must succeed after a crash at any point of it. */
  restore(): DiskSink;
  /** Drops what is not saved. Also called if `open` has failed. */
  close(): void | Promise<void>;
}

export interface DiskSink extends SnapshotSink {
  /**
   * Checks the received state, after the last `write` and before `finish`. If it throws or rejects, the node
   * abandons the sink and keeps its state. Commands and queries may run meanwhile.
   */
  verify?(): void | Promise<void>;
}

export interface OnDiskOptions {
  /**
   * An eighth of this, in commands since the last save, causes the next one. While a member or a backup reads
   * the files, the save waits, and `onProblem` reports work beyond this size. Default: 256 MiB.
   */
  readonly maxUnsavedBytes?: number;
}

const onDiskOptions: TypesOf<OnDiskOptions> = { maxUnsavedBytes: wholeNumber(1, Number.MAX_SAFE_INTEGER) };
const DEFAULT_MAX_UNSAVED_BYTES = 256 * 1024 * 1024;
const REQUIRED = ['open', 'save', 'size', 'read', 'restore', 'close'] as const;
const FORWARDED = ['apply', 'query', 'applyInSlices', 'queryInSlices', 'onVersion', 'proposalError'] as const;

/** A global symbol, because a thread or a bundle may load the machine from another copy of raftchart. */
const FILES = Symbol.for('raftchart.machineFiles');

/** Makes a `stateMachine` for `openNode`, which may be wrapped in a SessionMachine. Throws InvalidOptionsError. */
export function onDisk(machine: DiskMachine, options: OnDiskOptions = {}): StateMachine {
  validateOptions('onDisk', options, onDiskOptions);
  const missing = REQUIRED.filter((name) => typeof machine?.[name] !== 'function');
  if (missing.length > 0)
    throw invalidArgument(
      `Cannot keep this state machine on disk: it has no ${missing.join('(), ')}(). Pass a ` +
        'DiskMachine. A SessionMachine goes around the result of onDisk().',
    );
  const files = new GuardedFiles(machine, options.maxUnsavedBytes ?? DEFAULT_MAX_UNSAVED_BYTES);
  const forwarded: object = Object.fromEntries(FORWARDED.map((name) => [name, machine[name]?.bind(machine)]));
  const adapted = {
    ...(forwarded as StateMachine),
    [FILES]: files,
    sharesBuffers: machine.sharesBuffers === true,
    snapshot: () => files.snapshot(),
    restore: () => files.restore(),
  };
  return adapted;
}

/** Undefined unless the machine is a result of `onDisk`, with or without sessions. */
export function filesOf(machine: StateMachine | undefined): MachineFiles | undefined {
  const given = Object(machine);
  return Object(sessionsOf(given)?.machine ?? given)[FILES];
}

export const needsOpenNode = (where: string) =>
  invalidArgument(
    `Cannot use a state machine of onDisk() ${where}: only openNode and openNodeInThread give it a directory. ` +
      'Pass it to one of them, as it is or in a SessionMachine.',
  );

const ignore = () => undefined;

/** Calls the application's methods, and checks what they return. */
class GuardedFiles implements MachineFiles {
  readonly maxUnsavedBytes: number;
  directory: string | null = null;
  isKept = false;
  hasRun = false;
  readonly #machine: DiskMachine;
  /** That of the latest restore. */
  #verify: () => void | Promise<void> = ignore;
  #verification: Promise<void> | null = null;

  constructor(machine: DiskMachine, maxUnsavedBytes: number) {
    this.#machine = machine;
    this.maxUnsavedBytes = maxUnsavedBytes;
  }

  async open(directory: string): Promise<number> {
    this.directory = directory;
    return this.#count('open', await this.#wait('open', () => this.#machine.open(directory)));
  }

  save(id: number): Promise<void> {
    return this.#wait('save', () => this.#machine.save(id));
  }

  size(): number {
    const size = this.#call('size', () => this.#machine.size());
    return this.#count('size', size);
  }

  read(offset: number, target: Uint8Array): void {
    this.#call('read', () => this.#machine.read(offset, target));
  }

  async verify(): Promise<void> {
    this.#verification = Promise.resolve(this.#verify());
    await this.#verification.finally(() => {
      this.#verification = null;
    });
  }

  async close(): Promise<void> {
    // Nothing depends on it: the next start sees the same as after a crash.
    await this.#wait('close', () => this.#machine.close()).catch(ignore);
    this.directory = null;
    this.#verify = ignore;
  }

  /** Empty, because the storage supplies the machine's part. */
  snapshot() {
    this.#throwIfHidden();
    return { next: () => null, close: ignore };
  }

  restore(): SnapshotSink {
    this.#throwIfHidden();
    if (this.isKept) {
      const write = ({ length }: Uint8Array) => assert(length === 0, 'a thin snapshot has no saved state');
      return { write, finish: ignore, abandon: ignore };
    }
    const sink = this.#machine.restore();
    let isFinished = false;
    // The node abandons every sink in the end. After `finish`, the received files are the state.
    const abandon = () => isFinished || quietly(() => sink.abandon());
    this.#verify = () => sink.verify?.();
    return {
      write: (chunk) => sink.write(chunk),
      finish: () => {
        const result = sink.finish();
        isFinished = true;
        return result;
      },
      abandon: () => {
        // The node may stop just before `verify`, or while that still uses the files.
        this.#verify = () => Promise.reject(new Error('the restore was abandoned'));
        if (this.#verification === null) abandon();
        else this.#verification.then(abandon, abandon);
      },
    };
  }

  /** Behind a wrapper, nobody saves the machine, and its empty snapshot would replace the log. */
  #throwIfHidden(): void {
    if (this.directory === null) throw needsOpenNode('behind a wrapper');
  }

  async #wait<Result>(method: string, run: () => Result | Promise<Result>): Promise<Result> {
    try {
      return await run();
    } catch (cause) {
      throw this.#failed(method, `has thrown ${formatThrown(cause)}`, cause);
    }
  }

  #call(method: string, run: () => unknown): unknown {
    let result: unknown;
    try {
      result = run();
    } catch (cause) {
      throw this.#failed(method, `has thrown ${formatThrown(cause)}`, cause);
    }
    if (typeof Object(result).then !== 'function') return result;
    // An asynchronous `read` would let the node send zeros.
    ignoreRejection(result);
    throw this.#failed(method, 'has returned a promise, but must be synchronous');
  }

  #count(method: string, result: unknown): number {
    if (typeof result === 'number' && Number.isSafeInteger(result) && result >= 0) return result;
    throw this.#failed(method, `has returned ${formatValue(result)} instead of a whole number`);
  }

  #failed(method: string, what: string, cause?: unknown): StorageFailedError {
    return new StorageFailedError(
      `Cannot use the state machine in ${this.directory}: ${method}() ${what}. Check its disk and its code, ` +
        'then start the server again. If its files are damaged, replace this member.',
      { cause },
    );
  }
}

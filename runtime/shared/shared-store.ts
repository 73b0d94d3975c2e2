/** The replicated store in which one process reads and changes the keys of locks and maps. */

import type { Clock } from '../raft/clock/clock.ts';
import { AnswerTooLargeError, OutcomeUnknownError, RaftError, RequestTimeoutError } from '../raft/errors.ts';
import {
  type ClientSession,
  openSession,
  type ProposingNode,
  SessionExpiredError,
} from '../raft/sessions/client-session.ts';
import { decodeAnswer as decodeSessionAnswer, encodeCommand } from '../raft/sessions/envelope.ts';
import { decodeAnswer } from '../store/answer-encoding.ts';
import type { KvAnswer, Refusal } from '../store/answers.ts';
import type { ByteString } from '../store/byte-string.ts';
import { encodePage } from '../store/page-query.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { KeyRange, KvCommand, KvQuery } from '../store/requests.ts';
import { WorkMeter } from '../store/work-meter.ts';
import { HistoryCompactor } from './history-compactor.ts';
import { attemptIn, comparedKey, KeyTurns, OwnAttempts } from './key-turns.ts';
import type { NodeMachine } from './node-machine.ts';
import { RangeFollower, type RangeReader } from './range-follower.ts';
import { forStore } from './store-prefix.ts';

/** The leader may fail before it has answered that a session is open. */
const OPENING_ATTEMPTS = 3;

export interface SharedStoreDependencies {
  readonly clock: Clock;
  readonly machine: Pick<NodeMachine, 'localStore' | 'watchStore'>;
  readonly propose: (command: Uint8Array) => Promise<Uint8Array>;
  readonly read: (query: Uint8Array) => Promise<Uint8Array>;
  /** Whether this server is the leader, which compacts the history. Default: it is. */
  readonly leads?: () => boolean;
}

export class SharedStore {
  readonly #dependencies: SharedStoreDependencies;
  readonly #node: ProposingNode;
  readonly #turns: KeyTurns;
  readonly #ownAttempts: OwnAttempts;
  #session: Promise<ClientSession> | null = null;
  #sessionCalls = 0;
  readonly #followers = new Set<RangeFollower>();
  #hasStopped = false;
  readonly #history: HistoryCompactor;

  constructor(dependencies: SharedStoreDependencies) {
    this.#dependencies = dependencies;
    this.#node = { propose: (command) => dependencies.propose(forStore(command)) };
    this.#turns = new KeyTurns(dependencies.clock);
    this.#ownAttempts = new OwnAttempts(dependencies.clock);
    const { clock, machine, leads = () => true } = dependencies;
    this.#history = new HistoryCompactor({
      clock,
      localStore: machine.localStore,
      // A RangeFollower that reads all pairs would start again after each compaction, and might never finish.
      mayCompact: () => leads() && [...this.#followers].every(({ hasReadPairs }) => hasReadPairs),
      compact: (revision) => this.attempt({ kind: 'compact', revision }),
    });
    machine.watchStore((command, answer) => {
      this.#history.observe();
      const attempt = attemptIn(command, answer);
      if (attempt !== undefined) this.#turns.observe(attempt);
    });
  }

  /**
   * Returns a text that no other call in the cluster returns, for a key that belongs to this process alone.
   * Rejects with a RaftError.
   */
  async uniqueName(): Promise<string> {
    const { session } = await this.#openSession();
    this.#sessionCalls += 1;
    return `${session}.${this.#sessionCalls}`;
  }

  /** The command takes effect exactly once. Rejects with a RaftError, as `propose` of a session does. */
  async change(command: KvCommand): Promise<KvAnswer> {
    const payload = encodeRequest(command);
    const key = command.kind === 'txn' ? comparedKey(command.comparisons) : undefined;
    for (;;) {
      const opening = this.#openSession();
      const session = await opening;
      if (key !== undefined) await this.#turns.turn(key, session.session);
      try {
        const propose = async () => this.#answer(await session.propose(payload));
        return await (key === undefined ? propose() : this.#ownAttempts.run(key, propose));
      } catch (cause) {
        if (!(cause instanceof SessionExpiredError)) throw cause;
        if (this.#session === opening) this.#session = null;
        if (cause.outcome === 'unknown') throw cause;
      }
    }
  }

  /**
   * Sends the command once, without a session. For commands that may take effect late or not at all. Rejects
   * with a RaftError.
   */
  async attempt(command: KvCommand): Promise<KvAnswer> {
    const payload = encodeRequest(command);
    const answer = await this.#node.propose(encodeCommand({ kind: 'plain', payload }));
    return this.#answer(decodeSessionAnswer(answer).payload);
  }

  /** The answer reflects every change that was answered before this call. */
  async read(query: KvQuery): Promise<KvAnswer> {
    return this.#answer(await this.#dependencies.read(forStore(encodeRequest(query))));
  }

  /** As `read`, with the limit of `encodePage`. */
  async readPage(query: KvQuery, maxBytes: number): Promise<KvAnswer> {
    const answer = this.#answer(await this.#dependencies.read(forStore(encodePage(query, maxBytes))));
    // A host of an earlier version knows no pages. It limits only the number of pairs.
    return answer.kind === 'refused' && answer.refusal === 'malformed' ? await this.read(query) : answer;
  }

  /** Lowers the size at which the leader compacts the earlier versions of keys. */
  limitHistory(maxBytes: number): void {
    this.#history.maxBytes = Math.min(this.#history.maxBytes, maxBytes);
  }

  /** Carries out a command or query that the store of another process has made for this one. */
  relay(kind: 'command' | 'query', bytes: Uint8Array): Promise<Uint8Array> {
    const { propose, read } = this.#dependencies;
    return kind === 'command' ? propose(bytes) : read(bytes);
  }

  /** True while a change waits for its turn. */
  get isWaiting(): boolean {
    return this.#turns.isWaiting;
  }

  /** The approximate memory of the store on this server. */
  get bytes(): number {
    return this.#dependencies.machine.localStore.storeBytes;
  }

  /** As `bytes`, without the earlier versions of keys. */
  get liveBytes(): number {
    return this.bytes - this.#dependencies.machine.localStore.historyBytes;
  }

  /** The number of the latest change that this server has applied. */
  get revision(): number {
    return this.#dependencies.machine.localStore.watchers.through;
  }

  /**
   * The keys of the latest changes of a range, each as often as it was changed. Changes before the last
   * `count` of the store, and those that were compacted, are left out.
   */
  latestKeys(range: KeyRange, count: number): readonly ByteString[] {
    const { watchers } = this.#dependencies.machine.localStore;
    const from = Math.max(watchers.firstWatchable, this.revision - count + 1);
    const watched = { ...range, prevKv: false, withoutPuts: false, withoutDeletions: false };
    const watcher = watchers.open(watched, from, () => undefined);
    const reading = watcher.read(new WorkMeter(Number.POSITIVE_INFINITY));
    let step = reading.next();
    while (step.done !== true) step = reading.next();
    watcher.close();
    return step.value?.events.map(({ pair }) => pair.key) ?? [];
  }

  /** Resolves with true when this server has applied every change that was answered before this call. */
  isUpToDate(): Promise<boolean> {
    return this.read({ kind: 'size' }).then(
      () => true,
      () => false,
    );
  }

  /** Reads the pairs of a range on this server, and then follows their changes. */
  follow(range: KeyRange, reader: RangeReader): RangeFollower {
    const { clock, machine } = this.#dependencies;
    const { localStore } = machine;
    const onClosed = (closed: RangeFollower) => void this.#followers.delete(closed);
    const follower = new RangeFollower({ localStore, clock, range, reader, onClosed });
    this.#followers.add(follower);
    if (this.#hasStopped) follower.stop();
    return follower;
  }

  /** The node has stopped. */
  stop(): void {
    this.#hasStopped = true;
    this.#turns.stop();
    this.#history.stop();
    for (const follower of this.#followers) follower.stop();
  }

  #openSession(): Promise<ClientSession> {
    if (this.#session === null) {
      const opening = openAnySession(this.#node, OPENING_ATTEMPTS);
      this.#session = opening;
      opening.catch(() => {
        if (this.#session === opening) this.#session = null;
      });
    }
    return this.#session;
  }

  #answer(bytes: Uint8Array): KvAnswer {
    const answer = decodeAnswer(bytes);
    if (answer === undefined)
      throw new OutcomeUnknownError('The store has given an answer that this version cannot read.');
    return answer;
  }
}

/** Repeats the command if its outcome is unknown: a session that is not used expires by itself. */
async function openAnySession(node: ProposingNode, attempts: number): Promise<ClientSession> {
  try {
    return await openSession(node);
  } catch (cause) {
    if (!(cause instanceof RaftError) || cause.outcome !== 'unknown') throw cause;
    if (attempts > 1) return openAnySession(node, attempts - 1);
    // The caller's change was never sent.
    throw new RequestTimeoutError(
      'Nothing was changed: the leader has not confirmed a session in time. Check that a majority of the servers ' +
        'is running and connected, then try again.',
      'refused',
    );
  }
}

/** The store has refused a request, which has changed nothing. */
export class StoreRefusal extends RaftError {
  override readonly name = 'StoreRefusal';
  override readonly outcome = 'refused';
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(`The store for locks, maps and tables has refused the request: ${refusal}. Nothing was changed.`);
    this.refusal = refusal;
  }
}

/** The revision of the store after a command. Throws if the store has refused it. */
export function revisionOf(answer: KvAnswer): number {
  if ('revision' in answer) return answer.revision;
  if (answer.refusal !== 'answerTooLarge') throw new StoreRefusal(answer.refusal);
  throw new AnswerTooLargeError('The response of the store is larger than 1 GiB. Read fewer keys at a time.');
}

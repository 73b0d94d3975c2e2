/**
 * What the member that receives a request does before it proposes it. Whatever may differ between servers is
 * decided here and written into the request: the time, the quota and the output of a schema.
 */

import type { Random } from '../raft/clock/clock.ts';
import { closestName } from '../raft/closest-name.ts';
import { CommandRefusedError, StoreFullError } from '../raft/errors.ts';
import { decodeCommand as decodeEnvelope, encodeCommand } from '../raft/sessions/envelope.ts';
import { SALTED_IDS } from '../raft/sessions/session-table.ts';
import type { SpaceLimits } from '../store/key-value-machine.ts';
import { decodeCall, decodeCommand, encodeRequest } from '../store/request-encoding.ts';
import { type CallRequest, type KvRequest, RETRIED_CALL } from '../store/requests.ts';
import { type Handler, validArgument } from './machines/machine-handler.ts';
import type { MachineSupport, VersionNegotiation } from './machines/machine-support.ts';
import type { NodeMachine } from './node-machine.ts';
import { textOfKey } from './store-keys.ts';
import { forStore, withoutMark } from './store-prefix.ts';

export interface StoreAdmissionDependencies {
  readonly machine: NodeMachine;
  readonly support: () => MachineSupport;
  readonly versions: VersionNegotiation | undefined;
  readonly quota: SpaceLimits;
  readonly random: Random;
  readonly submit: (kind: Handler['kind'], request: Uint8Array) => Promise<Uint8Array>;
}

export class StoreAdmission {
  readonly #dependencies: StoreAdmissionDependencies;

  constructor(dependencies: StoreAdmissionDependencies) {
    this.#dependencies = dependencies;
  }

  /** `command` has the store's prefix and a session envelope. */
  propose(command: Uint8Array): Promise<Uint8Array> {
    const { submit, versions, random } = this.#dependencies;
    const envelope = decodeEnvelope(withoutMark(command));
    if (envelope?.kind === 'open' && versions?.allowsChanges() === true) {
      const salt = Math.floor(random() * SALTED_IDS);
      return submit('command', forStore(encodeCommand({ kind: 'open', salt })));
    }
    if (envelope === null || !('payload' in envelope)) return submit('command', command);
    const call = decodeCall(envelope.payload);
    if (call !== undefined)
      return this.#admitCall('command', call).then((payload) =>
        submit('command', forStore(encodeCommand({ ...envelope, payload }))),
      );
    if (this.#isFull && writesMap(decodeCommand(envelope.payload)))
      return Promise.reject(new StoreFullError());
    return submit('command', command);
  }

  /** `query` has the store's prefix. */
  read(query: Uint8Array): Promise<Uint8Array> {
    const { submit } = this.#dependencies;
    const call = decodeCall(withoutMark(query));
    if (call === undefined) return submit('query', query);
    return this.#admitCall('query', call).then((admitted) => submit('query', forStore(admitted)));
  }

  /** The history does not count: the leader compacts it, and deleting keys must make room at once. */
  get #isFull(): boolean {
    const { quota, machine } = this.#dependencies;
    const { storeBytes, historyBytes, indexBytes } = machine.localStore;
    return storeBytes - historyBytes >= quota.bytes || indexBytes - historyBytes >= quota.indexBytes;
  }

  /** Overwrites every field that a client must not choose. */
  async #admitCall(kind: Handler['kind'], call: CallRequest): Promise<Uint8Array> {
    const { machine, versions } = this.#dependencies;
    const support = this.#dependencies.support();
    const fullName = textOfKey(call.name);
    // During an upgrade, other members may already have a command that this one lacks.
    if (kind === 'command' && !machine.handlers.has(fullName)) support.throwIfOthersHave(fullName);
    const handler = this.#handlerOf(kind, fullName);
    const argument = await validArgument(handler, call.argument);
    if (kind === 'command' && !support.isSettled) await support.require(fullName);
    if (handler.since > machine.version) await versions?.require?.(handler.since);
    const { count, digest: seenDigest } = machine.localStore.progress;
    const seenCount = call.seenCount === RETRIED_CALL ? RETRIED_CALL : count;
    const nowMs = machine.localStore.time.ownMs;
    return encodeRequest({ ...call, argument, nowMs, isStoreFull: this.#isFull, seenCount, seenDigest });
  }

  #handlerOf(kind: Handler['kind'], fullName: string): Handler {
    const { handlers } = this.#dependencies.machine;
    const handler = handlers.get(fullName);
    if (handler?.kind === kind) return handler;
    const name = fullName.slice(0, 200);
    const closest = handler === undefined ? closestName(name, [...handlers.keys()]) : undefined;
    const advice = closest
      ? `Did you mean ${closest}?`
      : 'Check its name, and the option machines of the members.';
    throw new CommandRefusedError(name, { reason: `The member has no such ${kind}. ${advice}` });
  }
}

/** Locks are exempt from the quota, because a full store must not take them from their holders. */
function writesMap(request: KvRequest | undefined): boolean {
  if (request?.kind === 'txn') return [...request.success, ...request.failure].some(writesMap);
  return request?.kind === 'put' && request.key.startsWith('map/');
}

/**
 * What the member that receives a request does before it proposes it. Whatever may differ between servers is
 * decided here and written into the request: the time, the quota and the output of a schema.
 */

import type { Random } from '../raft/clock/clock.ts';
import { closestName } from '../raft/closest-name.ts';
import { CommandRefusedError, StoreFullError } from '../raft/errors.ts';
import { decodeCommand as decodeEnvelope, encodeCommand } from '../raft/sessions/envelope.ts';
import { SALTED_IDS } from '../raft/sessions/session-table.ts';
import { call as callOf } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { decodeCall, decodeCommand, encodeRequest } from '../store/request-encoding.ts';
import { type CallRequest, type KvRequest, lostRunsOf, type PutRequest } from '../store/requests.ts';
import type { Abort } from './abort.ts';
import { type Handler, validArgument } from './machines/machine-handler.ts';
import type { MachineSupport, VersionNegotiation } from './machines/machine-support.ts';
import type { StoredState } from './machines/state-draft.ts';
import type { NodeMachine } from './node-machine.ts';
import { afterPrefix, keyOfText, keysWith, textOfKey } from './store-keys.ts';
import { forStore, withoutMark } from './store-prefix.ts';
import { growthOf } from './store-quota.ts';

/** Takes the place of a call that has not been validated. */
const callOfNothing = callOf(keyOfText(''), new Uint8Array(0));

export interface StoreAdmissionDependencies {
  readonly machine: NodeMachine;
  readonly support: () => MachineSupport;
  readonly versions: VersionNegotiation | undefined;
  readonly random: Random;
  readonly submit: (kind: Handler['kind'], request: Uint8Array, abort?: Abort) => Promise<Uint8Array>;
}

export class StoreAdmission {
  readonly #dependencies: StoreAdmissionDependencies;

  constructor(dependencies: StoreAdmissionDependencies) {
    this.#dependencies = dependencies;
  }

  /** `command` has the store's prefix and a session envelope. */
  propose(command: Uint8Array, abort?: Abort): Promise<Uint8Array> {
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
        submit('command', forStore(encodeCommand({ ...envelope, payload })), abort),
      );
    const request = decodeCommand(envelope.payload);
    const write = mapPutIn(request);
    if (write === undefined) return submit('command', command, abort);
    return this.#proposeMapPut(write, request?.kind === 'txn', () => submit('command', command, abort));
  }

  /** `query` has the store's prefix. */
  read(query: Uint8Array, abort?: Abort): Promise<Uint8Array> {
    const { submit } = this.#dependencies;
    const call = decodeCall(withoutMark(query));
    if (call === undefined) return submit('query', query, abort);
    return this.#admitCall('query', call).then((admitted) => submit('query', forStore(admitted), abort));
  }

  #proposeMapPut({ key, value }: PutRequest, isConditional: boolean, submit: () => Promise<Uint8Array>) {
    const { localStore } = this.#dependencies.machine;
    const { quota } = localStore;
    const resizes = [{ key, before: localStore.readable?.latest(key)?.length, after: value.length }];
    // A claim that creates a key is conditional, or two workers could both win it.
    const isClaim = () => isConditional && localStore.read((state) => hasMinorityOfKeys(state, key));
    if (!quota.admits(resizes, quota.isFull, isClaim)) return Promise.reject(new StoreFullError());
    // A write that shrinks a value may fail, so it makes no room in advance.
    const growthBytes = Math.max(0, growthOf(resizes));
    quota.pendingBytes += growthBytes;
    if (growthBytes === 0) return submit();
    return submit().finally(() => {
      quota.pendingBytes -= growthBytes;
    });
  }

  /** Overwrites every field that a client must not choose. */
  async #admitCall(kind: Handler['kind'], call: CallRequest): Promise<Uint8Array> {
    const { machine, versions } = this.#dependencies;
    const { localStore } = machine;
    const support = this.#dependencies.support();
    // The leader will not run such a call again. It responds with the cached result, or gives the call up.
    if (kind === 'command' && lostRunsOf(call) > 1 && versions?.allowsChanges() === true)
      return encodeRequest({ ...callOfNothing, seenCount: call.seenCount, nowMs: localStore.time.ownMs });
    const fullName = textOfKey(call.name);
    // During an upgrade, other members may already have a command that this one lacks.
    if (kind === 'command' && !machine.handlers.has(fullName)) support.throwIfOthersHave(fullName);
    const handler = this.#handlerOf(kind, fullName);
    const argument = await localStore.runner.time(handler, () => validArgument(handler, call.argument));
    if (kind === 'command' && !support.isSettled) await support.require(fullName);
    if (handler.since > machine.version) await versions?.require?.(handler.since);
    const { progress, time, quota } = localStore;
    const seen = {
      seenCount: lostRunsOf(call) > 0 ? call.seenCount : progress.count,
      seenDigest: progress.digest,
    };
    return encodeRequest({ ...call, ...seen, argument, nowMs: time.ownMs, isStoreFull: quota.isFull });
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
function mapPutIn(request: KvRequest | undefined): PutRequest | undefined {
  const write = request?.kind === 'txn' ? request.success[0] : request;
  return write?.kind === 'put' && write.key.startsWith('map/') ? write : undefined;
}

/** Whether the map of the key has less than half of the entries of all maps. */
function hasMinorityOfKeys(state: StoredState, key: ByteString): boolean {
  const prefix = key.slice(0, key.length - (afterPrefix('map', key)?.length ?? 0));
  return 2 * state.count(keysWith(prefix)) < state.count(keysWith('map/'));
}

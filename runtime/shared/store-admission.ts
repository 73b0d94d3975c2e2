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
import { decodeCall, decodeCommand, encodeRequest } from '../store/request-encoding.ts';
import { type CallRequest, type KvRequest, lostRunsOf } from '../store/requests.ts';
import { type Handler, validArgument } from './machines/machine-handler.ts';
import type { MachineSupport, VersionNegotiation } from './machines/machine-support.ts';
import type { NodeMachine } from './node-machine.ts';
import { keyOfText, textOfKey } from './store-keys.ts';
import { forStore, withoutMark } from './store-prefix.ts';

/** Takes the place of a call that has not been validated. */
const callOfNothing = callOf(keyOfText(''), new Uint8Array(0));

export interface StoreAdmissionDependencies {
  readonly machine: NodeMachine;
  readonly support: () => MachineSupport;
  readonly versions: VersionNegotiation | undefined;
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
    const { machine, submit, versions, random } = this.#dependencies;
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
    if (machine.localStore.isFull && writesMap(decodeCommand(envelope.payload)))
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
    const { progress, time, isFull: isStoreFull } = localStore;
    const seen = {
      seenCount: lostRunsOf(call) > 0 ? call.seenCount : progress.count,
      seenDigest: progress.digest,
    };
    return encodeRequest({ ...call, ...seen, argument, nowMs: time.ownMs, isStoreFull });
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

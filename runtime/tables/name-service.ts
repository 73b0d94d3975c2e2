/** Serves the directory's keys for the names of groups. A host without a replica passes the calls on. */

import type { NodeId } from '../../generated/vocabulary.ts';
import { rethrowIfBroken } from '../base/assert.ts';
import { messageOf } from '../base/value-kinds.ts';
import { throwIfRejected } from '../calls/shared-store.ts';
import { bytesOfText, keysWith, textOfKey } from '../calls/store-keys.ts';
import { decode } from '../calls/stored-values.ts';
import {
  keyOfName,
  NAMES,
  type NameCall,
  type NameEntry,
  type NameResult,
  type NameStore,
  type Outage,
} from '../groups/name-store.ts';
import { DIRECTORY, type RaftHost } from '../groups/raft-host.ts';
import type { MemberStore } from '../member/member-store.ts';
import type { RaftNode } from '../member/raft-node.ts';
import { onlyKey, put, range, rangeAfter } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Comparison, RangeRequest } from '../store/requests.ts';
import type { KeyValue, RangeResult, TxnResult } from '../store/results.ts';
import { HOSTS } from './directory.ts';
import type { HostsRecord } from './host-record.ts';
import { singleKeyRange } from './shard-state.ts';

/** See `InternalGroups`. */
interface DirectoryOpener {
  found(): void;
  join(founders: readonly string[]): void;
}

/** Sent as JSON, like the response. */
interface Request {
  readonly call: NameCall;
  readonly mayFound: boolean;
  /** The hosts that have the request, or will get it from one that has. */
  readonly asked: readonly string[];
}

type Response =
  /** With `founders`, the directory has only names, and the caller is to join it. */
  (NameResult & { readonly founders?: readonly string[] }) | Outage;

const NAMES_PER_PAGE = 100;

const toJson = (value: unknown) => bytesOfText(JSON.stringify(value));

export class NameService implements NameStore {
  readonly #host: RaftHost;
  readonly #opener: DirectoryOpener;

  constructor(host: RaftHost, opener: DirectoryOpener) {
    this.#host = host;
    this.#opener = opener;
    host.links.calls.handle('names', async (request) => toJson(await this.#respond(decode(request))));
  }

  call(call: NameCall, mayFound: boolean): Promise<Response> {
    return this.#respond({ call, mayFound, asked: [] });
  }

  async #respond(request: Request): Promise<Response> {
    const node = this.#host.nodeOf(DIRECTORY);
    if (this.#host.isStopped) return { problem: `${this.#host.id} has stopped.` };
    try {
      if (node?.isRunning !== true || node.status().lastLogIndex === 0) return await this.#forward(request);
      if (node.status().leaderId !== null) return await this.#serve(node, request.call);
      return { problem: noMajorityText(node.status().configuration.voters), exists: true };
    } catch (cause) {
      rethrowIfBroken(cause);
      return { problem: `The directory has failed to respond: ${messageOf(cause)}`, exists: true };
    }
  }

  async #forward({ call, mayFound, asked }: Request): Promise<Response> {
    const { id, links } = this.#host;
    const peers = links.connected.filter((peer) => !asked.includes(peer));
    const request = toJson({ call, mayFound, asked: [...asked, id, ...peers] } satisfies Request);
    const ask = async (peer: NodeId) => decode<Response>(await links.calls.call(peer, 'names', request));
    let outage: Response | undefined;
    for (const peer of peers) {
      const response = await ask(peer).catch((cause) => void rethrowIfBroken(cause));
      if (response === undefined) continue;
      if ('problem' in response) {
        if (response.exists) outage = response;
        continue;
      }
      if (response.founders !== undefined) this.#opener.join(response.founders);
      return response;
    }
    return outage ?? { problem: this.#tryToFound(mayFound) };
  }

  /** Returns what the caller is waiting for. */
  #tryToFound(mayFound: boolean): string {
    const { id, admission, joinExisting, peers, knownHosts, knownGroups, awaitedUpgrade } = this.#host;
    if (awaitedUpgrade !== null) return awaitedUpgrade;
    const groups = mayFound ? knownGroups.records.groups.filter(({ hosts }) => hosts.includes(id)) : [];
    // The members of a closed group are no neighbours yet.
    const neighbours = new Set([...knownHosts, ...groups.flatMap(({ voters }) => voters)]);
    const obstacle = admission?.reasonNotToFound([...neighbours]) ?? null;
    if (obstacle !== null) return obstacle;
    if (mayFound && (admission !== undefined || !joinExisting)) this.#opener.found();
    return `The directory has no leader yet. Start ${Object.keys(peers).join(', ')}, and check their disk space.`;
  }

  async #serve(node: RaftNode, call: NameCall): Promise<Response> {
    const store = node.sharedStore;
    const page = call.kind === 'list' ? await list(store, call) : await swap(store, call.entries);
    const { revision, kvs } = readLocal(store, range(onlyKey(HOSTS)));
    const records = kvs.flatMap(({ value }) => decode<HostsRecord>(value).hosts);
    const { addresses } = node.status().configuration;
    const { internalGroups, sharedVoters, knownGroups } = this.#host;
    const inUse = internalGroups.inUse();
    // Such a program replaces its hosts without the planner, and the directory would stay behind on the old.
    const invites = inUse.length === 0 && knownGroups.sync.isComplete && knownGroups.records.hasNames;
    return {
      revision,
      ...page,
      hosts: [...new Set([...records.map(({ name }) => name), ...addresses.map(({ id }) => id)])],
      removed: records.flatMap(({ name, state }) => (state === 'removed' ? name : [])),
      internalGroups: inUse,
      ...(invites && { founders: sharedVoters }),
    };
  }
}

async function list(store: MemberStore, { since, after, mayBeStale }: NameCall & { kind: 'list' }) {
  if (!mayBeStale) await store.read({ kind: 'size' });
  const { revision } = readLocal(store, range(onlyKey(HOSTS), { keysOnly: true }));
  // This runs every second on every host.
  if (revision <= since) return { isDone: true, revision, entries: [] };
  const keys = after === '' ? keysWith(NAMES) : rangeAfter(keysWith(NAMES), keyOfName(after), false);
  const { kvs, more } = readLocal(store, range(keys, { minModRevision: since + 1, limit: NAMES_PER_PAGE }));
  return { isDone: !more, revision, entries: kvs.map(entryOf) };
}

async function swap(store: MemberStore, given: readonly NameEntry[]) {
  const comparisons = given.map(
    ({ name, revision }): Comparison => ({
      ...singleKeyRange(keyOfName(name)),
      target: 'mod',
      result: 'equal',
      value: revision,
    }),
  );
  const success = given.flatMap(({ name, value }) =>
    value === undefined ? [] : put(keyOfName(name), toJson(value)),
  );
  const txn = { kind: 'txn', comparisons, success, failure: [] } as const;
  // It needs no session: a copy that arrives late finds other revisions.
  const response = await (success.length > 0 ? store.attempt(txn) : store.read(txn));
  throwIfRejected(response);
  const pairs = given.flatMap(({ name }) => readLocal(store, range(onlyKey(keyOfName(name)))).kvs);
  return { isDone: (response as TxnResult).succeeded, entries: pairs.map(entryOf) };
}

const readLocal = (store: MemberStore, request: RangeRequest) => store.readLocal(request) as RangeResult;

export function entryOf({ key, modRevision, value }: KeyValue): NameEntry {
  return {
    name: textOfKey(key.slice(NAMES.length) as ByteString),
    revision: modRevision,
    value: decode(value),
  };
}

const noMajorityText = (voters: readonly string[]) =>
  `The directory needs a majority of ${voters.join(', ')}. Start them. If most are gone for good, back up the ` +
  'groups with allowMissing, and restore them on the present hosts.';

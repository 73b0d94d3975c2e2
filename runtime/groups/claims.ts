/** Opens a replica without data only as the directory allows. See README.md. */

import { stageOfClaim } from '../../generated/admission-vocabulary.ts';
import type { CampaignBar, NodeId } from '../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../base/errors.ts';
import { pause, settledWithin } from '../raft/clock/clock.ts';
import { isRestoredMarker } from '../raft/restored-marker.ts';
import type { ServerAdmission } from '../raft/surroundings.ts';
import { cannotOpen, type Opening, reasonNotToFound, reasonNotToJoin } from './founding.ts';
import { areEqual, isActive, mayBeEqual } from './group-records.ts';
import type { HostStorage } from './host-storage.ts';
import { ASKING_MS, type KnownGroups, RETRY_MS } from './known-groups.ts';
import type { GroupsHost, LocalGroups } from './local-groups.ts';
import type { Proposal } from './name-sync.ts';

interface Host extends GroupsHost {
  readonly localGroups: LocalGroups;
  readonly knownHosts: readonly string[];
}

/** A replica without entries. It does not campaign until the directory has it as one of a founded group. */
interface Claim {
  readonly opening: Opening;
  /** The initial voters of the replica. Undefined until it has some. */
  readonly stored: readonly string[] | undefined;
  /** The latest decision that the directory has confirmed. */
  readonly verdict: Verdict | null;
}

type Verdict =
  /** `waiting`: nothing is recorded, because the group to join or the records of some host are missing. */
  | { readonly kind: 'waiting' | 'claimed' | 'founded' }
  /** `misfit`: the name can be opened, but not with the stored initial voters. */
  | { readonly kind: 'refused' | 'misfit'; readonly reason: string };

/** How long a host waits for the founders of a group that it is to join. They may be starting too. */
const JOINING_MS = 5000;

const MISFIT: Verdict = { kind: 'misfit', reason: 'it has other founders. Open it again.' };

export class Claims {
  readonly #host: Host;
  readonly #known: KnownGroups;
  readonly #local: LocalGroups;
  readonly #storage: HostStorage;
  /** A decision applies only to the object for which it was made, so every change replaces that. */
  readonly #claims = new Map<string, Claim>();
  readonly #reported = new Set<string>();
  /** Since when the directory has owed a verdict. Null if it owes none. */
  #askingSinceMs: number | null = null;

  constructor(host: Host, storage: HostStorage) {
    this.#host = host;
    this.#known = host.knownGroups;
    this.#local = host.localGroups;
    this.#storage = storage;
  }

  /** A host that only joins groups must not found a directory: it may be about to meet theirs. */
  get needDirectory(): boolean {
    for (const { opening } of this.#claims.values()) if (opening.founders.length > 0) return true;
    return false;
  }

  /** Resolves with the initial voters of the replica. Rejects with InvalidOptionsError. */
  async admit(wanted: Opening): Promise<readonly string[]> {
    const { name } = wanted;
    const stored = this.#storage.initialVotersOf(name);
    if (stored !== undefined && !this.#storage.isBlank(name)) {
      const reason = this.#local.reasonToStop(name);
      if (reason === null) return stored;
      throw cannotOpen(name, reason);
    }
    const stages = this.#known.records.own(name).map(({ stage }) => stage);
    if (stages.length > 0 && stages.every((stage) => stage === 'withdrawn')) this.#storage.allowReuse(name);
    // The storage refuses the name.
    if (stored === undefined && this.#storage.wasRemoved(name)) return wanted.founders;
    try {
      return await this.#admitBlank(wanted, stored);
    } catch (cause) {
      if (!(cause instanceof InvalidOptionsError)) throw cause;
      this.drop(name);
      if (!stored?.some(isRestoredMarker)) await this.#local.discard(name);
      // The program may now exit, and the others would take its claim for a group.
      if (this.#known.records.own(name).length > 0) await this.#known.tell();
      throw cause;
    }
  }

  /** Adds the bar of a claim to that of the cluster. */
  admissionOf(name: string, cluster: ServerAdmission | undefined): ServerAdmission {
    const barOfClaim = (): CampaignBar | null =>
      this.#claims.has(name) && this.#claims.get(name)?.verdict?.kind !== 'founded'
        ? { reason: 'awaitsHosts', peers: this.#awaitedFounders(name) }
        : null;
    return {
      campaignBar: (hasEntries) => {
        // A leader has sent them, so the group is founded, and `LocalGroups` records the replica.
        if (hasEntries) this.drop(name);
        return cluster?.campaignBar(hasEntries) ?? barOfClaim();
      },
      onBarred: (bar) => (bar.reason === 'awaitsHosts' ? this.#report(name) : cluster?.onBarred(bar)),
      awaitedText: () => this.#awaitedText(name),
    };
  }

  /** Whether the group cannot begin until the directory is available, or has the records of all hosts. */
  awaitsDirectory(name: string): boolean {
    const claim = this.#claims.get(name);
    return (
      claim !== undefined && (claim.verdict?.kind ?? 'waiting') === 'waiting' && this.#obstacle() !== null
    );
  }

  /** Call this when the replica stops. */
  drop(name: string): void {
    this.#claims.delete(name);
    this.#reported.delete(name);
  }

  /** Call this when the records of these names have changed. Default: all that have a claim. */
  reconsider(names: Iterable<string> = this.#claims.keys()): void {
    for (const name of names) if (this.#claims.has(name)) this.#known.sync.markDue(name);
  }

  /** The decision that follows from the present records; null if the directory has confirmed it already. */
  proposalFor(name: string): Proposal | null {
    const claim = this.#claims.get(name);
    if (claim === undefined) return null;
    const verdict = this.#judge(claim);
    if (verdict.kind === claim.verdict?.kind) return null;
    const { kind } = verdict;
    const record = kind === 'claimed' || kind === 'founded' ? this.#recordOf(claim, kind) : undefined;
    const onAgreed = () => {
      if (this.#claims.get(name) !== claim) return;
      if (record !== undefined) this.#known.write(record);
      this.#claims.set(name, { ...claim, verdict });
      if (!this.#local.opening.has(name)) this.#enforce(name);
    };
    return { ...(record && { record: this.#known.stamp(record) }), onAgreed };
  }

  /** Call this once the replica has started. Throws InvalidOptionsError if it was refused meanwhile. */
  confirm(name: string): void {
    const verdict = this.#claims.get(name)?.verdict;
    this.#enforce(name);
    if (verdict != null && 'reason' in verdict) throw cannotOpen(name, verdict.reason);
  }

  /** `stored` are the initial voters of a replica that has never voted, or those that a restore reserves. */
  async #admitBlank(wanted: Opening, stored: readonly string[] | undefined): Promise<readonly string[]> {
    const { name } = wanted;
    const isReserved = stored?.some(isRestoredMarker) === true;
    const opening = stored === undefined || isReserved ? wanted : { ...wanted, founders: stored };
    if (opening.founders.length === 0 && stored === undefined) await this.#awaitFounders(name);
    this.#ask({ opening, stored, verdict: null });
    const verdict = await this.#verdictOn(name);
    if (verdict?.kind === 'refused') throw cannotOpen(name, verdict.reason);
    if (verdict?.kind === 'misfit') {
      this.drop(name);
      await this.#local.discard(name);
      return await this.#admitBlank(wanted, undefined);
    }
    const voters = stored ?? this.#initialVotersFor(opening);
    this.#ask({ opening, stored: voters, verdict });
    return voters;
  }

  #ask(claim: Claim): void {
    this.#claims.set(claim.opening.name, claim);
    this.#known.sync.markDue(claim.opening.name);
    if (claim.verdict === null && this.#askingSinceMs === null) void this.#keepAsking();
  }

  /** Repeats the attempt until the directory responds. */
  async #keepAsking(): Promise<void> {
    const { backgroundClock } = this.#host;
    this.#askingSinceMs = backgroundClock.nowMs();
    while (!this.#host.isStopped && this.#claims.size > 0 && !(await this.#known.sync.flush()))
      await pause(backgroundClock, RETRY_MS);
    this.#askingSinceMs = null;
  }

  /** Null if the directory is unavailable. Only the calls at the beginning of an outage wait for it. */
  async #verdictOn(name: string): Promise<Verdict | null> {
    const { clock } = this.#host;
    const { sync } = this.#known;
    const endMs = (this.#askingSinceMs ?? clock.nowMs()) + ASKING_MS;
    const leftMs = () => endMs - clock.nowMs();
    const verdict = () => this.#claims.get(name)?.verdict ?? null;
    while (leftMs() > 0 && !this.#host.isStopped) {
      await settledWithin(clock, leftMs(), sync.flush());
      if (verdict() !== null) break;
      await pause(clock, RETRY_MS / 4);
    }
    return verdict();
  }

  /** Rejects if the directory has no such group, because the replica would never get a leader. */
  async #awaitFounders(name: string): Promise<void> {
    const { clock, links } = this.#host;
    const known = this.#known;
    const isKnown = () => known.hostsWith(name).length > 0;
    const isAway = () =>
      known.records.hasMovedToDirectory && this.#askingSinceMs !== null && known.sync.outage;
    for (const endMs = clock.nowMs() + JOINING_MS; !isKnown() && clock.nowMs() < endMs; ) {
      await settledWithin(clock, ASKING_MS, known.sync.follow());
      if (isKnown() || isAway() || this.#host.isStopped) return;
      await pause(clock, RETRY_MS);
    }
    if (!isKnown() && links.connected.length > 0 && (await known.read()) === null && !isKnown())
      throw cannotOpen(name, 'no host has a group of that name to join. Check it, or omit joinExisting.');
  }

  #judge({ opening, stored }: Claim): Verdict {
    const { name, host, founders } = opening;
    const owner = this.#local.ownerOf(name);
    const reason = owner === undefined ? this.#reasonNotToFound(opening) : reasonNotToJoin(owner, opening);
    if (reason !== null) return { kind: 'refused', reason };
    if (!mayBeEqual(stored ?? [], owner?.founders ?? founders)) return MISFIT;
    if (owner !== undefined) return { kind: 'founded' };
    if (founders.length === 0 || !this.#known.sync.isComplete) return { kind: 'waiting' };
    return { kind: stageOfClaim(founders, host, this.#claimantsOf(opening)) };
  }

  #reasonNotToFound(opening: Opening): string | null {
    if (opening.founders.length === 0) return null;
    const { records, sync } = this.#known;
    const listed = [...this.#host.knownHosts, ...sync.cluster.hosts];
    const hosts = listed.filter((host) => !records.removedHosts.includes(host));
    // A claim that a crash has left is no rival of this host's next one.
    const groups = records
      .groupsNamed(opening.name)
      .filter((group) => group.isFounded || !areEqual(group.hosts, [opening.host]));
    // Another founder may know hosts that this one does not.
    const vouched = this.#claimantsOf(opening).some((host) => host !== opening.host) ? opening.founders : [];
    return reasonNotToFound(groups, opening, [...hosts, ...vouched], [...listed, ...vouched]);
  }

  #claimantsOf({ name, founders }: Opening): readonly string[] {
    const records = this.#known.records.named(name);
    return records.flatMap((each) => (isActive(each) && areEqual(each.founders, founders) ? each.host : []));
  }

  /** A host that is no founder of the existing group learns the voters from its leader. */
  #initialVotersFor({ name, host, founders: wanted }: Opening): readonly string[] {
    const founders = this.#local.ownerOf(name)?.founders ?? wanted;
    return wanted.length > 0 && founders.includes(host) ? founders : [];
  }

  #recordOf({ opening, stored }: Claim, stage: 'claimed' | 'founded') {
    const { name, machine } = opening;
    const founders = this.#local.ownerOf(name)?.founders ?? opening.founders;
    const record = this.#local.recordFor(name, founders, stored ?? this.#initialVotersFor(opening));
    return { ...record, stage, machine };
  }

  /** Applies the verdict to a replica that is running. */
  #enforce(name: string): void {
    const verdict = this.#claims.get(name)?.verdict;
    const node = this.#host.nodeOf(name);
    if (verdict?.kind === 'founded') this.drop(name);
    if (verdict == null || !('reason' in verdict)) return node?.reviewSurroundings();
    node?.stopWith(cannotOpen(name, verdict.reason));
    // If this fails, the next `openGroup` deletes the replica.
    if (this.#storage.isBlank(name)) this.#local.discard(name).catch(() => undefined);
  }

  #awaitedFounders(name: string): readonly NodeId[] {
    const claim = this.#claims.get(name);
    if (claim?.verdict?.kind !== 'claimed') return [];
    const claimants = this.#claimantsOf(claim.opening);
    return claim.opening.founders.filter((host) => !claimants.includes(host)) as NodeId[];
  }

  /** Null unless the directory keeps the group from beginning. */
  #obstacle(): string | null {
    const { outage, incompleteness } = this.#known.sync;
    const problem = outage ?? incompleteness;
    return problem && `A new group gets its first leader once the directory has its name. ${problem}`;
  }

  #awaitedText(name: string): string {
    const awaited = this.#awaitedFounders(name).join(', ') || 'its other members';
    return (
      this.#obstacle() ??
      `A new group gets its first leader once a majority of its members has opened it. Open it on ${awaited}.`
    );
  }

  #report(name: string): void {
    const obstacle = this.#obstacle();
    const sinceMs = this.#askingSinceMs ?? Number.NEGATIVE_INFINITY;
    // The directory of a new cluster needs an election first.
    if (obstacle === null || this.#reported.has(name) || this.#host.clock.nowMs() < sinceMs + ASKING_MS)
      return;
    this.#reported.add(name);
    const detail = `The group "${name}" cannot begin. ${obstacle}`;
    this.#host.onProblem({ kind: 'awaitsHosts', peer: null, detail });
  }
}

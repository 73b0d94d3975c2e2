/**
 * Raft with joint consensus, slow disks, crashes, snapshots and ReadIndex, without timers and flow control.
 * `npm run prove` translates this text for a solver, and `npm run verify` runs it beside the chart.
 * An `Entry` also stands for the log that ends with it: see the vocabulary at the top of world.ts.
 */

import type { Entry, Group, Name, Read, Server, Term, Voters } from './world.ts';
import {
  empty,
  entries,
  groups,
  has,
  indexOf,
  isIn,
  isMajority,
  nameOf,
  need,
  nobody,
  oldVoters,
  reads,
  servers,
  termOf,
  terms,
  variable,
  voters,
  zero,
} from './world.ts';

/** All that the proof assumes. It also takes terms and indexes to be ordered, and logs to be finite. */
export const axioms = {
  'a log has itself and the empty log': () => entries.every((a) => has(a, a) && has(a, empty)),
  'a log has what its entries have': () =>
    entries.every((a) => entries.every((b) => entries.every((c) => !has(a, b) || !has(b, c) || has(a, c)))),
  'the entries of a log are in line': () =>
    entries.every((a) =>
      entries.every((b) => entries.every((c) => !has(a, b) || !has(a, c) || has(b, c) || has(c, b))),
    ),
  'indexes grow along a log': () =>
    entries.every((a) => entries.every((b) => !has(a, b) || a === b || indexOf(b) < indexOf(a))),
  'the empty log has the first term': () => termOf(empty) === zero && terms.every((t) => zero <= t),
  'the first configuration is not joint': () => voters(empty) === oldVoters(empty),
  'servers have different names': () =>
    servers.every((n) => nameOf(n) !== nobody && servers.every((m) => n === m || nameOf(n) !== nameOf(m))),
  'two majorities share a server': (s: Voters, p: Group, q: Group) =>
    !isMajority(p, s) || !isMajority(q, s) || servers.some((n) => isIn(n, p) && isIn(n, q)),
};

/** `currentTerm`, in memory. @paper Figure 2 */
export const term = variable((_n: Server): Term => zero);
/** `votedFor`, in memory. @paper Figure 2 */
export const vote = variable((_n: Server): Name => nobody);
/** The log in memory, including the prefix that a snapshot has replaced. @paper Figure 2 */
export const log = variable((_n: Server): Entry => empty);
/** The entry at `commitIndex`. @paper Figure 2 */
export const commit = variable((_n: Server): Entry => empty);
/** The server is a candidate. @paper §5.2 */
export const campaigns = variable((_n: Server): boolean => false);
/** The server is a leader. @paper §5.2 */
export const leads = variable((_n: Server): boolean => false);

/** The term that survives a crash. @paper Figure 2 */
export const diskTerm = variable((_n: Server): Term => zero);
/** The vote that survives a crash. @paper Figure 2 */
export const diskVote = variable((_n: Server): Name => nobody);
/** The log that survives a crash. @paper Figure 2 */
export const diskLog = variable((_n: Server): Entry => empty);

/** A granted vote that waits for the disk. `claim` is the log that the candidate named in its request. */
export const heldVote = variable((_n: Server, _t: Term, _candidate: Name, _claim: Entry): boolean => false);
/** A vote that was sent. It is never removed, so it may arrive late, twice or never. */
export const sentVote = variable((_n: Server, _t: Term, _candidate: Name, _claim: Entry): boolean => false);
/** A successful AppendEntries response that waits for the disk. */
export const heldAck = variable((_n: Server, _e: Entry): boolean => false);
/** Such a response that was sent. Like a vote, it is never removed. */
export const sentAck = variable((_n: Server, _e: Entry): boolean => false);
/** A leader has appended the entry, so a request may carry it at any later time. @paper §5.3 */
export const created = variable((e: Entry): boolean => e === empty);
/** A leader has advanced its `commitIndex` to exactly this entry. @paper §5.3 */
export const committed = variable((e: Entry): boolean => e === empty);

/** A leader has received the read. @thesis §6.4 */
export const begun = variable((_r: Read): boolean => false);
/** The entry that must be applied before the read is served. @thesis §6.4 */
export const readIndex = variable((_r: Read): Entry => empty);
/** The server was still in the leader's term after the read began. @thesis §6.4 */
export const confirmed = variable((_r: Read, _n: Server): boolean => false);

/** History, which no condition reads: the server has won the election of this term. */
export const hasLed = variable((_n: Server, _t: Term): boolean => false);
/** History: this has been the whole log of a leader of this term. */
export const leaderHad = variable((_t: Term, _e: Entry): boolean => false);
/** History: some server has applied the entry. */
export const applied = variable((_e: Entry): boolean => false);
/** History: the entry had been applied when the read began. */
export const appliedBefore = variable((_r: Read, _e: Entry): boolean => false);
/** History: the client has received a response. */
export const served = variable((_r: Read): boolean => false);

/** One log is a prefix of the other. */
export const inLine = (a: Entry, b: Entry): boolean => has(a, b) || has(b, a);
/** Log `a` is at least as up-to-date as log `b`. @paper §5.4.1 */
export const isUpToDate = (a: Entry, b: Entry): boolean =>
  termOf(a) > termOf(b) || (termOf(a) === termOf(b) && indexOf(a) >= indexOf(b));
/** A joint configuration needs separate majorities of the old and the new voters. @paper §6 */
export const isQuorum = (q: Group, e: Entry): boolean =>
  isMajority(q, voters(e)) && isMajority(q, oldVoters(e));
/** Going from one log to the other drops only entries that the log of a later leader lacks. @paper §5.3 */
const mayReplace = (from: Entry, to: Entry, leaderLog: Entry): boolean =>
  entries.every((x) => !has(from, x) || has(to, x) || (termOf(x) < termOf(leaderLog) && !has(leaderLog, x)));

/**
 * Any action may happen at any time, with any arguments that meet its conditions. `n` is the server that
 * acts. Read `!a || b` as "a implies b".
 */
export const actions = {
  /** The server sees a later term, and becomes a follower. @paper §5.1 */
  adoptTerm(n: Server, t: Term) {
    need('the term of a server only increases', t > term(n));
    term.set(n, t);
    vote.set(n, nobody);
    campaigns.set(n, false);
    leads.set(n, false);
  },
  /** The server starts an election. Its own vote counts once it is granted and sent. @paper §5.2 */
  campaign(n: Server, t: Term) {
    need('a candidate begins a new term', t > term(n));
    term.set(n, t);
    vote.set(n, nameOf(n));
    campaigns.set(n, true);
    leads.set(n, false);
  },
  /** A candidate or leader may become a follower at any time. */
  stepDown(n: Server) {
    campaigns.set(n, false);
    leads.set(n, false);
  },
  /** The server grants a RequestVote request that names the log `claim`. @paper §5.2 @paper §5.4.1 */
  grantVote(n: Server, candidate: Name, claim: Entry) {
    need('a vote names a candidate', candidate !== nobody);
    need('a server votes once per term', vote(n) === nobody || vote(n) === candidate);
    need('a server votes only for a log that is up-to-date', isUpToDate(claim, log(n)));
    vote.set(n, candidate);
    heldVote.set(n, term(n), candidate, claim, true);
  },
  /** The response leaves once a crash can no longer lead to a second vote. @paper Figure 2 */
  sendVote(n: Server, t: Term, candidate: Name, claim: Entry) {
    need('a server sends only a vote that it has granted', heldVote(n, t, candidate, claim));
    need(
      'a vote is sent only when it is durable',
      t < diskTerm(n) || (t === diskTerm(n) && diskVote(n) === candidate),
    );
    sentVote.set(n, t, candidate, claim, true);
  },
  /** A candidate becomes leader with the votes of `q`. @paper §5.2 */
  win(n: Server, q: Group) {
    need('only a candidate wins an election', campaigns(n));
    need('a new leader has only entries of earlier terms', termOf(log(n)) < term(n));
    need('the term of a leader is durable', diskTerm(n) === term(n));
    need('a leader is elected by a quorum', isQuorum(q, log(n)));
    need(
      'a quorum has voted for the new leader and its log in this term',
      servers.every(
        (v) =>
          !isIn(v, q) || entries.some((k) => sentVote(v, term(n), nameOf(n), k) && isUpToDate(log(n), k)),
      ),
    );
    campaigns.set(n, false);
    leads.set(n, true);
    hasLed.set(n, term(n), true);
    leaderHad.set(term(n), log(n), true);
  },
  /** A leader appends `e`. If that changes the voters, `z` has committed the previous change. @paper §6 */
  append(n: Server, e: Entry, z: Entry) {
    need('only a leader creates entries, in its own term', leads(n) && termOf(e) === term(n));
    need(
      'a leader only appends',
      has(e, log(n)) && entries.every((x) => !has(e, x) || x === e || has(log(n), x)),
    );
    const keepsVoters = voters(e) === voters(log(n)) && oldVoters(e) === oldVoters(log(n));
    need(
      'the voters change only through a joint configuration',
      keepsVoters || oldVoters(e) === voters(log(n)),
    );
    need(
      'the voters change only when the last change is committed',
      keepsVoters ||
        (committed(z) &&
          has(log(n), z) &&
          entries.every((x) => !has(log(n), x) || !has(x, z) || voters(x) === voters(log(n)))),
    );
    created.set(e, true);
    leaderHad.set(term(n), e, true);
    log.set(n, e);
  },
  /** Entries or a snapshot make `e` the log. `leaderLog` justifies a truncation. @paper §5.3 @paper §7 */
  copy(n: Server, e: Entry, leaderLog: Entry) {
    need('a leader keeps its log', !leads(n));
    need('a log comes from a leader', created(e) && created(leaderLog));
    need('a server drops only entries that a later leader lacks', mayReplace(log(n), e, leaderLog));
    log.set(n, e);
  },
  /** A follower, or the leader itself, reports that it has an entry of the current term. @paper §5.3 */
  acknowledge(n: Server, e: Entry) {
    need(
      'a server acknowledges only entries of its log, in their term',
      has(log(n), e) && termOf(e) === term(n),
    );
    heldAck.set(n, e, true);
  },
  /** The acknowledgement leaves once a crash can no longer lose the entry. @thesis §10.2.1 */
  sendAck(n: Server, e: Entry) {
    need('a server sends only an acknowledgement that it has prepared', heldAck(n, e));
    need(
      'an acknowledgement is sent only when its entry and term are durable',
      has(diskLog(n), e) && termOf(e) <= diskTerm(n),
    );
    sentAck.set(n, e, true);
  },
  /** A leader commits `e`, and with it all earlier entries, because `q` has stored it. @paper §5.4.2 */
  decide(n: Server, e: Entry, q: Group) {
    need('only a leader commits', leads(n));
    need('a leader counts replicas only of an entry of its own term', termOf(e) === term(n));
    need(
      'a leader commits only beyond what is already committed',
      entries.every((z) => !committed(z) || !has(z, e) || !has(log(n), z)),
    );
    need('a commit needs a quorum', isQuorum(q, log(n)));
    need(
      'the quorum has acknowledged the entry',
      servers.every((v) => !isIn(v, q) || sentAck(v, e)),
    );
    committed.set(e, true);
    commit.set(n, e);
  },
  /** The server hears that `z` is committed, and advances its `commitIndex` to `e`. @paper §5.3 */
  learn(n: Server, e: Entry, z: Entry) {
    need('the commit index never decreases', has(e, commit(n)));
    need('a server learns only what a leader has committed', committed(z) && has(z, e));
    commit.set(n, e);
  },
  /** The server applies an entry, or restores a snapshot that ends with it. @paper §5.3 */
  apply(n: Server, e: Entry) {
    need('a server applies only committed entries', has(commit(n), e));
    applied.set(e, true);
  },
  /** A write of term and vote completes. The memory may have moved on since it began. */
  saveBallot(n: Server, t: Term, candidate: Name) {
    need(
      'term and vote never regress on the disk',
      t > diskTerm(n) || (t === diskTerm(n) && (diskVote(n) === nobody || diskVote(n) === candidate)),
    );
    need(
      'the disk is not ahead of the memory',
      t < term(n) || (t === term(n) && (candidate === nobody || candidate === vote(n))),
    );
    diskTerm.set(n, t);
    diskVote.set(n, candidate);
  },
  /** A write of entries or of a snapshot completes. `leaderLog` justifies a truncation. */
  saveLog(n: Server, e: Entry, leaderLog: Entry) {
    need('a log on a disk comes from a leader', created(e) && created(leaderLog));
    need('a disk drops only entries that a later leader lacks', mayReplace(diskLog(n), e, leaderLog));
    diskLog.set(n, e);
  },
  /** The server crashes, and keeps only what is on its disk. @paper Figure 2 */
  restart(n: Server) {
    term.set(n, diskTerm(n));
    vote.set(n, diskVote(n));
    log.set(n, diskLog(n));
    commit.set(n, empty);
    campaigns.set(n, false);
    leads.set(n, false);
    heldVote.reset(n);
    heldAck.reset(n);
  },
  /** A leader receives a read, and chooses `e` as its read index. @thesis §6.4 */
  beginRead(n: Server, r: Read, e: Entry) {
    need('only a leader begins a read, at an index in its log', leads(n) && has(log(n), e));
    need('a read begins only once', !begun(r));
    need('a read waits for the commit index', has(e, commit(n)));
    need('a read waits for an entry of this term', termOf(e) === term(n));
    begun.set(r, true);
    readIndex.set(r, e);
    entries.forEach((x) => {
      appliedBefore.set(r, x, applied(x));
    });
  },
  /** The server responds to a heartbeat of the leader that began the read. @thesis §6.4 */
  confirmRead(n: Server, r: Read) {
    need(
      'a server confirms a read after it began, in its term',
      begun(r) && term(n) === termOf(readIndex(r)),
    );
    confirmed.set(r, n, true);
  },
  /** The leader responds from a state that includes the read index. @thesis §6.4 */
  serveRead(n: Server, r: Read, q: Group) {
    need('the leader that began a read serves it', leads(n) && term(n) === termOf(readIndex(r)));
    need('a read needs a quorum', isQuorum(q, log(n)));
    need(
      'the quorum has confirmed the read',
      servers.every((v) => !isIn(v, q) || confirmed(r, v)),
    );
    served.set(r, true);
  },
};

/** What the solver proves of every reachable state. The first five are from the paper. @paper Figure 3 */
export const guarantees = {
  /** At most one leader is elected in a term. */
  'Election Safety': () =>
    terms.every((t) => servers.every((n) => servers.every((m) => !hasLed(n, t) || !hasLed(m, t) || n === m))),
  /** The log of a leader is always recorded, and extends every log that was recorded in its term. */
  'Leader Append-Only': () =>
    servers.every(
      (n) =>
        !leads(n) ||
        (leaderHad(term(n), log(n)) && entries.every((e) => !leaderHad(term(n), e) || has(log(n), e))),
    ),
  /** Index and term identify an entry of any log, and with it all earlier entries. */
  'Log Matching': () =>
    servers.every((n) => entries.every((e) => !(has(log(n), e) || has(diskLog(n), e)) || created(e))) &&
    entries.every((a) =>
      entries.every(
        (b) => !created(a) || !created(b) || termOf(a) !== termOf(b) || indexOf(a) !== indexOf(b) || a === b,
      ),
    ),
  /** A leader has every entry that was committed in its own or an earlier term. */
  'Leader Completeness': () =>
    servers.every((n) =>
      entries.every((z) => !leads(n) || !committed(z) || termOf(z) > term(n) || has(log(n), z)),
    ),
  /** All applied entries belong to one log, so no two of them have the same index. */
  'State Machine Safety': () =>
    entries.every((a) => entries.every((b) => !applied(a) || !applied(b) || inLine(a, b))),
  /** An applied entry stays on the disks of a quorum, of its own or a later configuration. */
  'Durability of applied entries': () =>
    entries.every(
      (a) =>
        !applied(a) ||
        a === empty ||
        entries.some(
          (e) =>
            created(e) &&
            has(e, a) &&
            groups.some((q) => isQuorum(q, e) && servers.every((v) => !isIn(v, q) || has(diskLog(v), a))),
        ),
    ),
  /** A read sees all that any server had applied when it began. @thesis §6.4 */
  'Freshness of ReadIndex reads': () =>
    reads.every((r) => entries.every((a) => !served(r) || !appliedBefore(r, a) || has(readIndex(r), a))),
};

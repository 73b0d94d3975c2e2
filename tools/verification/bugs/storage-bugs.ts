/** Bugs in writes to the disk. */

import { type KnownBug, NEEDS_LASTING_FAULT } from './known-bug.ts';

const effects = 'runtime/raft/effects/ordered-effects.ts';

export const storageBugs: readonly KnownBug[] = [
  {
    id: 'leads-without-disk',
    name: 'a leader keeps leadership although its disk has stalled',
    why: 'It sends heartbeats, but it cannot commit any request.',
    simulation: { mode: 'cluster', firstSeed: 137 },
    hiddenFromSearch: NEEDS_LASTING_FAULT,
    path: 'spec/machines/leader.ts',
    from: "and(['ownDiskLags', 'fasterServerIsReady'])",
    to: "and(['ownDiskLags', 'fasterServerIsReady', 'transferIsUnderWay'])",
  },
  {
    id: 'failed-write-ignored',
    name: 'a failed write counts as durable',
    why: 'Acknowledged entries may be on no disk.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    needsSimulator: true,
    path: effects,
    from: '      (cause: unknown) => this.#failWrite(ordered, cause),\n',
    to: '      () => this.#endWriteLater(saved),\n',
  },
  {
    id: 'continues-after-failed-write',
    name: 'a server continues after a failed write',
    why: 'Term and vote in memory differ from those on the disk.',
    needsSimulator: true,
    path: effects,
    from: '    if (this.#stopped) return;\n    this.stop();\n    this.#handlers.onStorageFailure(cause);\n',
    to: '    if (this.#stopped || cause === null) return;\n    this.#writing = false;\n    this.#held = [];\n',
  },
  {
    id: 'missing-vote-read-as-term-0',
    name: 'a server starts in term 0 instead of the term on its disk',
    why: 'It can vote again in terms in which it has already voted.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/boot.ts',
    from: '    currentTerm,\n    votedFor,\n',
    to: '    currentTerm: 0 as Term,\n    votedFor: null,\n',
  },
  {
    id: 'messages-ignore-vote-write',
    name: 'messages do not wait if only term and vote are written',
    why: 'A vote is sent before it is durable.',
    needsSimulator: true,
    path: 'runtime/raft/effects/ordered-saves.ts',
    from: 'if (termAndVote !== null || (logStart?.keepsRest === false && index > 0)) return true;',
    to: 'if (logStart?.keepsRest === false && index > 0) return true;',
  },
  {
    id: 'messages-ignore-running-write',
    name: 'messages do not wait for a write that is already in progress',
    why: 'Data saved before the message is durable only after this write.',
    needsSimulator: true,
    path: effects,
    from: '    else if (this.#writing && isNeededFor(this.#writing, index)) this.#held.push({ to, message });\n',
    to: '',
  },
];

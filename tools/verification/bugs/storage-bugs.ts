/** B29, and B99 to B103: writes to the disk. */

import type { KnownBug } from './known-bug.ts';

const effects = 'runtime/raft/effects/ordered-effects.ts';

export const storageBugs: readonly KnownBug[] = [
  {
    id: 'B29',
    injectAs: 'leads-without-disk',
    name: 'a leader keeps leadership although its disk has stalled',
    why: 'It sends heartbeats, but it cannot commit any request.',
    path: 'spec/machines/leader.ts',
    from: "and(['ownDiskLags', 'fasterServerIsReady'])",
    to: "and(['ownDiskLags', 'fasterServerIsReady', 'transferIsUnderWay'])",
  },
  {
    id: 'B99',
    injectAs: 'failed-write-ignored',
    name: 'a failed write counts as durable',
    why: 'Acknowledged entries may be on no disk.',
    path: effects,
    from: '      (cause: unknown) => this.#failWrite(ordered, cause),\n',
    to: '      () => this.#endWriteLater(saved),\n',
  },
  {
    id: 'B100',
    name: 'a server continues after a failed write',
    why: 'Term and vote in memory differ from those on the disk.',
    path: effects,
    from: '    if (this.#stopped) return;\n    this.stop();\n    this.#handlers.onStorageFailure(cause);\n',
    to: '    if (this.#stopped || cause === null) return;\n    this.#writing = false;\n    this.#held = [];\n',
  },
  {
    id: 'B101',
    injectAs: 'missing-vote-read-as-term-0',
    name: 'a server starts in term 0 instead of the term on its disk',
    why: 'It can vote again in terms in which it has already voted.',
    path: 'spec/boot.ts',
    from: '    currentTerm,\n    votedFor,\n',
    to: '    currentTerm: 0 as Term,\n    votedFor: null,\n',
  },
  {
    id: 'B103a',
    name: 'messages do not wait if only term and vote are written',
    why: 'A vote is sent before it is durable.',
    path: 'runtime/raft/effects/ordered-saves.ts',
    from: 'if (termAndVote !== null || (logStart?.keepsRest === false && index > 0)) return true;',
    to: 'if (logStart?.keepsRest === false && index > 0) return true;',
  },
  {
    id: 'B103b',
    name: 'messages do not wait for a write that is already in progress',
    why: 'Data saved before the message is durable only after this write.',
    path: effects,
    from: '    else if (this.#writing && isNeededFor(this.#writing, index)) this.#held.push({ to, message });\n',
    to: '',
  },
];

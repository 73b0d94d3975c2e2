/** B29, and B99 to B103: writes to the disk. */

import type { KnownBug } from './known-bug.ts';

const effects = 'runtime/raft/effects/ordered-effects.ts';

export const storageBugs: readonly KnownBug[] = [
  {
    id: 'B29',
    injectAs: 'leads-without-disk',
    name: 'a leader does not step down although its disk has stalled',
    why: 'It sends heartbeats, but it cannot commit any request.',
    path: 'spec/machines/leader.ts',
    from: "guard: not(and(['quorumIsActive', 'ownDiskKeepsUp'])),",
    to: "guard: not('quorumIsActive'),",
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
    why: 'A vote is sent before it is durable, unless entries are written with it.',
    changes: [
      {
        path: effects,
        from: '    if (!this.#saves.isEmpty) this.#saves.hold(to, message);\n',
        to: '    if (this.#saves.holdsEntries) this.#saves.hold(to, message);\n',
      },
      {
        path: 'runtime/raft/effects/ordered-saves.ts',
        from: '  saveTermAndVote(currentTerm',
        to: '  get holdsEntries(): boolean {\n    return this.#draft.entries.length > 0;\n  }\n\n  saveTermAndVote(currentTerm',
      },
    ],
  },
  {
    id: 'B103b',
    name: 'messages do not wait for a write that is already in progress',
    why: 'Data saved before the message is durable only after this write.',
    path: effects,
    from: '    else if (this.#writing) this.#held.push({ to, message });\n',
    to: '',
  },
];

/**
 * An edit of the specification: a client wants the latest entries, so a server asks another one for the end
 * of its committed log. The request, the response, the event and a field of the state are new.
 */

type Edit = readonly [path: string, text: string, replacement: string];

const before = (path: string, text: string, added: string): Edit => [path, text, `${added}${text}`];

/** Texts of files, and what replaces them. */
export const commitQueryEdits: readonly Edit[] = [
  before(
    'spec/state.ts',
    '  /** True while the disk has no room for entries. */\n',
    `  /** The number of CommitQuery requests that this server has answered. */
  answeredQueries: number;
`,
  ),
  before('spec/boot.ts', '    diskIsFull: false,\n', '    answeredQueries: 0,\n'),
  [
    'spec/messages.ts',
    'import type { LogEntry, LogIndex, NodeId, SnapshotMetadata, Term }',
    'import type { LogEntry, LogIndex, LogPosition, NodeId, SnapshotMetadata, Term }',
  ],
  before(
    'spec/messages.ts',
    "/** The messages that the server's chart handles. */\n",
    `/** Asks another server for the end of its committed log. @paper §5.3 */
export interface CommitQueryRequest {
  readonly type: 'CommitQueryRequest';
  readonly from: NodeId;
  readonly term: Term;
  readonly reason: 'client' | 'operator';
}

/** The answer to CommitQuery. @paper §5.3 */
export interface CommitQueryResponse {
  readonly type: 'CommitQueryResponse';
  readonly from: NodeId;
  readonly term: Term;
  /** Null if nothing is committed. */
  readonly committed: LogPosition | null;
}

`,
  ),
  [
    'spec/messages.ts',
    '  | TimeoutNowRequest;',
    '  | TimeoutNowRequest\n  | CommitQueryRequest\n  | CommitQueryResponse;',
  ],
  before(
    'spec/events.ts',
    'export type ServerEvent =\n',
    `/** A client wants the latest entries. @paper §5.3 */
export interface FreshnessRequested {
  readonly type: 'FreshnessRequested';
  readonly reason: 'client' | 'operator';
  /** Null for the leader. */
  readonly source: NodeId | null;
}

`,
  ),
  ['spec/events.ts', '  | FollowerTimeout;', '  | FollowerTimeout\n  | FreshnessRequested;'],
  before(
    'spec/machines/server-setup.ts',
    "import type { ServerState } from '../state.ts';\n",
    `import {
  answerCommitQuery,
  learnCommitted,
  logHoldsCommitted,
  sendCommitQuery,
  sourceIsKnown,
} from '../rules/commit-query.ts';
`,
  ),
  [
    'spec/machines/server-setup.ts',
    '    preferredServerIsReady,\n  }),',
    '    preferredServerIsReady,\n    sourceIsKnown,\n    logHoldsCommitted,\n  }),',
  ],
  [
    'spec/machines/server-setup.ts',
    '        acknowledgeSnapshot,\n      },',
    '        acknowledgeSnapshot,\n        sendCommitQuery,\n        answerCommitQuery,\n        learnCommitted,\n      },',
  ],
  before(
    'spec/machines/server.machine.ts',
    "    HeartbeatRequested: ignore('Only a leader",
    `    FreshnessRequested: [
      /** The server asks for the end of the committed log. @paper §5.3 */
      { guard: 'sourceIsKnown', actions: 'sendCommitQuery' },
      ignore('The server knows no other server to ask.'),
    ],
    CommitQueryRequest: [
      /** Both servers are in the same term. @paper §5.3 */
      { guard: 'termIsCurrent', actions: 'answerCommitQuery' },
      ignore('The request is from another term.'),
    ],
    CommitQueryResponse: [
      /** The server has all of these entries, so they are committed here, too. @paper §5.3 */
      { guard: 'logHoldsCommitted', actions: 'learnCommitted' },
      ignore('The server lacks committed entries.'),
    ],
`,
  ),
];

/** A new file. */
export const commitQueryRules = {
  'spec/rules/commit-query.ts': `/** A server asks another one what is committed. @paper §5.3 */

import type { Effects } from '../effects.ts';
import type { FreshnessRequested } from '../events.ts';
import type { CommitQueryRequest, CommitQueryResponse } from '../messages.ts';
import type { ServerState } from '../state.ts';
import { termAt } from './log.ts';

/** @paper §5.3 */
export function sourceIsKnown(state: ServerState, event: FreshnessRequested): boolean {
  const source = event.source ?? state.leaderId;
  return source !== null && source !== state.id;
}

/** @paper §5.3 */
export function sendCommitQuery(state: ServerState, event: FreshnessRequested, effects: Effects): void {
  const source = event.source ?? state.leaderId;
  if (source === null) return;
  const { reason } = event;
  effects.send(source, { type: 'CommitQueryRequest', from: state.id, term: state.currentTerm, reason });
}

/** @paper §5.3 */
export function answerCommitQuery(state: ServerState, event: CommitQueryRequest, effects: Effects): void {
  const { id: from, currentTerm: term, commitIndex: index } = state;
  const committed = index === 0 ? null : { index, term: termAt(state, index) };
  effects.send(event.from, { type: 'CommitQueryResponse', from, term, committed });
  state.answeredQueries += 1;
}

/** @paper §5.3 */
export function logHoldsCommitted(state: ServerState, { committed }: CommitQueryResponse): boolean {
  return committed !== null && termAt(state, committed.index) === committed.term;
}

/** @paper §5.3 */
export function learnCommitted(state: ServerState, { committed }: CommitQueryResponse): void {
  if (committed !== null && committed.index > state.commitIndex) state.commitIndex = committed.index;
}
`,
};

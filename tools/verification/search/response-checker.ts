/** Checks the responses to clients against what is committed. */

import type {
  Answer,
  Configuration,
  LogEntry,
  MemberChange,
  ServerEvent,
  ServerMessage,
} from '../../../generated/vocabulary.ts';

/** An event of one or more clients. Their tokens are event.token, event.token + 1 and so on. */
export interface ClientRequest {
  readonly event: Extract<Exclude<ServerEvent, ServerMessage>, { readonly token: number }>;
  readonly count: number;
  /** The highest index whose effect a client may have seen when the request arrived. @thesis §6.4 */
  readonly mustSee: number;
}

/** Only this many of the most recently rejected commands are tracked. */
const KNOWN_REFUSALS = 6;

export class ResponseChecker {
  /** Rejected commands. They must never commit, because their clients may retry them. */
  #refused: readonly Uint8Array[] = [];

  copy(): ResponseChecker {
    const copy = new ResponseChecker();
    copy.#refused = this.#refused;
    return copy;
  }

  /**
   * Returns an error message if the response is wrong. `entryAt` returns undefined if the entry is not known.
   */
  checkResponse(
    answer: Answer,
    { event }: ClientRequest,
    entryAt: (index: number) => LogEntry | undefined,
  ): string | null {
    const { outcome, token, count } = answer;
    if (outcome !== 'done' && outcome !== 'refused') return null;
    if (event.type === 'ReconfigurationRequested' && 'index' in answer) {
      const configuration = entryAt(answer.index)?.configuration ?? null;
      return configuration && missingChange(event.changes, configuration);
    }
    if (event.type !== 'ClientProposal') return null;
    for (let position = 0; position < count; position += 1) {
      const command = event.commands[token + position - event.token];
      if (command === undefined) continue;
      if (outcome === 'refused') this.#refused = [...this.#refused.slice(1 - KNOWN_REFUSALS), command];
      const entry = 'index' in answer ? entryAt(answer.index + position) : undefined;
      if (entry !== undefined && entry.command !== command)
        return `It tells a client that its command is entry ${entry.index}, which is another one.`;
    }
    return null;
  }

  /**
   * Returns an error message if the entry's command was rejected, or is already among the `earlier` committed
   * entries.
   */
  checkCommitted(entry: LogEntry, earlier: readonly LogEntry[]): string | null {
    const { command, index } = entry;
    if (command.length === 0) return null;
    if (this.#refused.includes(command))
      return `Entry ${index} is committed, but a client was told that this command has no effect.`;
    const first = earlier.find((one) => one.command === command);
    return first === undefined ? null : `One command is committed twice, at ${first.index} and ${index}.`;
  }
}

/**
 * Returns an error message if the configuration lacks the last change requested for some server. @paper §6
 */
function missingChange(
  changes: readonly MemberChange[],
  { voters, learners, addresses }: Configuration,
): string | null {
  const last = new Map(changes.map((change) => [change.id, change]));
  for (const { kind, id, address } of last.values()) {
    const isMember = voters.includes(id) || learners.includes(id);
    const needsVote = kind === 'addVoter' || kind === 'promote';
    const isDone = kind === 'remove' ? !isMember : isMember && (voters.includes(id) || !needsVote);
    const hasAddress = kind !== 'update' || addresses.some((one) => one.id === id && one.address === address);
    if (!isDone || !hasAddress)
      return `It tells a client that the members are changed, but not ${id}, which was to get "${kind}".`;
  }
  return null;
}

/** Checks the responses to clients against what is committed. */

import type { Answer, Configuration, LogEntry, MemberChange } from '../../../generated/vocabulary.ts';

/** The commands of one proposal. Their tokens are token, token + 1 and so on. */
interface Proposal {
  readonly token: number;
  readonly commands: readonly Uint8Array[];
}

interface ChangeRequest {
  readonly token: number;
  readonly changes: readonly MemberChange[];
}

/** Only this many of the most recent requests are tracked. */
const KNOWN_PROPOSALS = 6;

export class ResponseChecker {
  #proposals: readonly Proposal[] = [];
  #changes: readonly ChangeRequest[] = [];
  /** Rejected commands. They must never commit, because their clients may retry them. */
  #refused: readonly Uint8Array[] = [];

  copy(): ResponseChecker {
    const copy = new ResponseChecker();
    copy.#proposals = this.#proposals;
    copy.#changes = this.#changes;
    copy.#refused = this.#refused;
    return copy;
  }

  propose(token: number, commands: readonly Uint8Array[]): void {
    this.#proposals = [...this.#proposals.slice(1 - KNOWN_PROPOSALS), { token, commands }];
  }

  requestChange(token: number, changes: readonly MemberChange[]): void {
    this.#changes = [...this.#changes.slice(1 - KNOWN_PROPOSALS), { token, changes }];
  }

  /**
   * Returns an error message if the response is wrong. `entryAt` returns undefined if the entry is not known.
   */
  checkResponse(answer: Answer, entryAt: (index: number) => LogEntry | undefined): string | null {
    const { outcome, token, count } = answer;
    if (outcome !== 'done' && outcome !== 'refused') return null;
    const request = this.#changes.find((one) => one.token === token);
    if (request !== undefined && 'index' in answer) {
      const configuration = entryAt(answer.index)?.configuration ?? null;
      return configuration && missingChange(request.changes, configuration);
    }
    for (let position = 0; position < count; position += 1) {
      const command = this.#commandOf(token + position);
      if (command === undefined) continue;
      if (outcome === 'refused') this.#refused = [...this.#refused.slice(1 - KNOWN_PROPOSALS), command];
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

  #commandOf(token: number): Uint8Array | undefined {
    const proposal = this.#proposals.find(
      (one) => one.token <= token && token < one.token + one.commands.length,
    );
    return proposal?.commands[token - proposal.token];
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

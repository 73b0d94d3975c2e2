/** A request waits for its own entries, and its response says what became of them. */

import { contains, type EntryNode, formatNode } from './entry-tree.ts';
import type { ClientRequest, History, RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';

export const trueResponses: Guarantee = {
  name: 'true responses',
  meaning: 'An acknowledged request has taken effect once, and a rejected one never takes effect.',
  lemmas: [
    {
      id: 'I56',
      name: 'a request waits for its own entries',
      meaning:
        'A pending proposal or change waits for its own entries. A server that no longer leads keeps it only ' +
        'if they are committed.',
      paper: '§6, §8',
      checkHistory: requestsWaitForOwnEntries,
    },
    {
      id: 'I57',
      name: 'responses are unique and true',
      meaning:
        'A request is appended and answered at most once. It is done only if it is committed and applied, ' +
        'and rejected only if it is in no log.',
      paper: '§8',
      checkHistory: responsesAreTrue,
    },
  ],
};

function requestsWaitForOwnEntries(step: RecordedStep, { committed }: History): string | null {
  const { state, log, isLeader } = step;
  const { requests } = step.own;
  const isSafe = (node: EntryNode | undefined) =>
    node !== undefined && contains(log, node) && (isLeader || contains(committed, node));
  for (const { token, index, count } of state.pendingProposals)
    for (let offset = 0; offset < count; offset += 1) {
      const node = requests.get(token + offset)?.entries[0];
      if (node?.index !== index + offset)
        return `A proposal waits for index ${index + offset}, another entry.`;
      if (!isSafe(node)) return `A proposal waits for index ${node.index}, which another leader may replace.`;
      if (node.index <= state.lastApplied)
        return `A proposal waits for index ${node.index}, which is applied.`;
    }
  if (state.pendingChange === null) return null;
  const { token, index } = state.pendingChange;
  const first = requests.get(token)?.entries[0];
  const last = first && (lastOfChange(first, log) ?? first);
  return last?.index === index && isSafe(last)
    ? null
    : `A change waits for index ${index}, not for its own end.`;
}

/** The configuration in this log that completes a change; undefined while it is joint. */
function lastOfChange(first: EntryNode, log: EntryNode): EntryNode | undefined {
  if (!contains(log, first)) return undefined;
  return log.path.slice(first.index).find(({ configuration }) => configuration?.oldVoters.length === 0);
}

function responsesAreTrue(step: RecordedStep, history: History): string | null {
  const { answers, created } = step;
  if (answers.length === 0 && created.length === 0) return null;
  const contradiction = firstOf(history.requests, contradictionIn);
  if (contradiction !== null) return contradiction;
  for (const answer of answers)
    for (let offset = 0; offset < answer.count; offset += 1) {
      const request = step.own.requests.get(answer.token + offset);
      if (request === undefined) return 'It responds to a request that it has not received.';
      if (answer.outcome === 'done' && !isDone(request, answer.index + offset, step, history))
        return `It acknowledges a ${request.event.type} at index ${answer.index + offset}, which is not done.`;
    }
  return null;
}

function contradictionIn({ event, entries, outcomes }: ClientRequest): string | null {
  if (outcomes.length > 1) return `It responds twice to one ${event.type}: ${outcomes.join(', ')}.`;
  if (entries.length > 1) return `It appends one command twice: ${entries.map(formatNode).join(', ')}.`;
  const entry = entries[0]?.entry;
  if (event.type === 'ClientProposal' && entry?.command.length && entry.kind !== 'command')
    return `It appends a command as a ${entry.kind} entry, which no state machine executes.`;
  return outcomes[0] === 'refused' && entries[0] !== undefined
    ? `It rejects a ${event.type} that may take effect as ${formatNode(entries[0])}.`
    : null;
}

function isDone(request: ClientRequest, index: number, step: RecordedStep, history: History): boolean {
  const {
    event,
    entries: [first],
  } = request;
  const { committed, terms } = history;
  if (event.type === 'TransferRequested')
    return terms.some(({ leader, nominees }) => leader === step.id && nominees.size > 0);
  if (first === undefined) return false;
  // A snapshot skips entries, so their results are unknown.
  if (event.type === 'ClientProposal')
    return committed.path[index] === first && index <= step.own.reportedIndex;
  if (event.type !== 'ReconfigurationRequested') return false;
  const hasVersion = event.version === undefined || first.entry?.command === event.version;
  return hasVersion && lastOfChange(first, committed)?.index === index && index <= step.state.lastApplied;
}

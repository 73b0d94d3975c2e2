/** Compares the questions that "Why?" offers, and its answers, with the truth. */

import type { Answer as Response } from '../../../../spec/effects.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import type { Answer, Question } from '../../../../tools/inspect/why/questions/question.ts';
import { type Claim, check, checkText, type Position, type TrueStep, type Truth } from './truth.ts';

interface Claims {
  readonly sentences: readonly Claim[];
  /** For the row of one server. */
  readonly row: (id: string, counts: boolean) => readonly Claim[];
}

export function checkAnswer(truth: Truth, question: Question, { text, more, servers }: Answer): void {
  const subject = JSON.stringify(question);
  const { sentences, row } = claimsAbout(truth, question);
  checkText(subject, `${text} ${more}`, sentences);
  for (const one of servers) checkText(`${subject}, ${one.server}`, one.text, row(one.server, one.counts));
}

/** A question claims that its subject has not happened. */
export function checkOffered(truth: Truth, question: Question): void {
  const isOpen = () => {
    if (question.kind === 'entry') return !truth.isCommitted(question);
    if (question.kind === 'noLeader') return truth.inRole('leader').length === 0;
    if (question.kind === 'candidate') return candidatesIn(truth).includes(question.server);
    return requestAt(truth, question.arrivedIn).status === 'waiting';
  };
  check(isOpen(), `the question ${JSON.stringify(question)}`);
}

function claimsAbout(truth: Truth, question: Question): Claims {
  if (question.kind === 'entry') return aboutEntry(truth, question);
  if (question.kind === 'client') return aboutClient(truth, question.server, question.arrivedIn);
  return aboutElection(truth, question.kind === 'candidate' ? question.server : candidatesIn(truth)[0]);
}

/** Explanations of the protocol, which claim nothing about this run. */
const general = (...patterns: readonly RegExp[]) => patterns.map((pattern): Claim => [pattern, () => true]);

const obstacles = (truth: Truth, id: string): readonly Claim[] => [
  [/is down/, () => !truth.running.includes(id)],
  [/is paused/, () => truth.running.includes(id) && !truth.awake.includes(id)],
  [/is cut off from (\w+)/, (other) => truth.isCut(id, other) || truth.isCut(other, id)],
];

const isShare =
  ({ ids }: Truth, counts: (id: string) => boolean) =>
  (count: string, all: string) =>
    Number(count) === ids.filter(counts).length && Number(all) === ids.length;

const needed = ({ majority }: Truth): Claim => [/; (\d) are needed\./, (count) => Number(count) === majority];

function aboutEntry(truth: Truth, entry: Position): Claims {
  const { index } = entry;
  const leaders = truth.inRole('leader');
  const leader = leaders.find((id) => truth.has(id, entry)) ?? '';
  const isOpen = !truth.isCommitted(entry) && !truth.isLost(entry);
  const knows = (id: string) => truth.running.includes(id) && truth.state(id).commitIndex >= index;
  const isCounted = (id: string) => {
    const { followers, durableIndex } = truth.state(leader);
    return (id === leader ? durableIndex : (followers.get(id as NodeId)?.matchIndex ?? 0)) >= index;
  };
  const holders = (one: Position) => isShare(truth, (id) => truth.hasDurably(id, one));
  const later = (term: string) =>
    truth.state(leader).log.find((one) => one.term === Number(term)) as Position;
  const lastIndexOf = (id: string) => truth.state(id).logStart.index + truth.state(id).log.length;
  const sentences: readonly Claim[] = [
    [/It is committed: (\w+) knows it\./, (id) => truth.isCommitted(entry) && knows(id)],
    [
      /It is committed, but no running server knows that\./,
      () => truth.isCommitted(entry) && !truth.ids.some(knows),
    ],
    [
      /Another entry is committed at index \d+, so this one never will be\./,
      () => truth.isLost(entry) && index <= truth.committed.length,
    ],
    [
      /An entry of a later term is committed before it, so this one never will be\./,
      () => truth.isLost(entry),
    ],
    [/Only a leader commits entries, and there is no leader now\./, () => isOpen && leaders.length === 0],
    [/(\w+) leads, but does not have it\./, (id) => isOpen && leaders.includes(id) && leader === ''],
    [/(\w+) has another entry at index \d+, which can replace this one\./, (id) => lastIndexOf(id) >= index],
    [/(\d) of (\d) servers ha(?:s|ve) it/, (count, all) => isOpen && holders(entry)(count, all)],
    needed(truth),
    [/, but \w+ knows only of (\d) of (\d)\./, isShare(truth, isCounted)],
    [
      /, but it is from term (\d+): (\w+) commits only entries of its own term (\d+) by counting replicas\./,
      (old, id, own) =>
        Number(old) === entry.term && id === leader && Number(own) === truth.state(id).currentTerm,
    ],
    [
      /The later entry \S+ is from term (\d+), and (\d) of (\d) servers ha(?:s|ve) it\./,
      (term, count, all) => holders(later(term))(count, all),
    ],
    [
      /(\w+) leads the newer term (\d+), and will replace the entry when it reaches \w+\./,
      (id, term) =>
        leaders.includes(id) && truth.state(id).currentTerm === Number(term) && !truth.has(id, entry),
    ],
    ...general(
      /Only a leader that has an entry can[^.]*\./,
      /The leader replaces it[^.]*\./,
      /A majority commits it[^.]*\./,
    ),
  ];
  const row = (id: string, counts: boolean): readonly Claim[] => {
    const isWriting = !counts && truth.has(id, entry) && !truth.hasDurably(id, entry);
    return [
      [/has it$/, () => counts && truth.hasDurably(id, entry) && isCounted(id)],
      [
        /has it, but \w+ does not know that yet/,
        () => counts && truth.hasDurably(id, entry) && !isCounted(id),
      ],
      [/is still writing it to its disk/, () => isWriting && truth.running.includes(id)],
      [/went down while it was writing it/, () => isWriting && !truth.running.includes(id)],
      [/does not have it(?: yet|: it)/, () => !counts && !truth.has(id, entry)],
      ...obstacles(truth, id),
    ];
  };
  return { sentences, row };
}

const candidatesIn = (truth: Truth) =>
  truth.running
    .filter((id) => /^(preC|c)andidate/.test(truth.state(id).role))
    .sort((one, other) => truth.state(other).currentTerm - truth.state(one).currentTerm);

function aboutElection(truth: Truth, candidate: string | undefined): Claims {
  const votesOf = (id: string): ReadonlySet<string> => truth.state(id).votesGranted;
  const roleOf = (id: string) => (truth.running.includes(id) ? truth.state(id).role.split('.')[0] : 'down');
  const isQuiet = truth.inRole('leader').length + candidatesIn(truth).length === 0;
  const sentences: readonly Claim[] = [
    [
      /(\w+) leads term (\d+) now\./,
      (id, term) => roleOf(id) === 'leader' && truth.state(id).currentTerm === Number(term),
    ],
    [/(\w+) asks for no votes now: it is (\w+)\./, (id, role) => roleOf(id) === role],
    [
      /(\w+) has (\d) of (\d) (pre-|)votes/,
      (id, count, all, pre) =>
        roleOf(id) === (pre === '' ? 'candidate' : 'preCandidate') &&
        isShare(truth, (voter) => votesOf(id).has(voter))(count, all),
    ],
    needed(truth),
    [
      /Only (\d) of (\d) servers can vote; a leader needs \d votes\./,
      isShare(truth, (id) => truth.awake.includes(id)),
    ],
    [/No server asks for votes now\./, () => isQuiet],
    [/Its own vote counts when it is on its disk\./, () => !votesOf(candidate ?? '').has(candidate ?? '')],
    ...general(/One does when[^.]*\./, /\w+ asks first whether[^.]*\./, /If \w+ gets no majority[^.]*\./),
  ];
  const row = (id: string, counts: boolean): readonly Claim[] => [
    ...obstacles(truth, id),
    [/waits for its election timer/, () => isQuiet && truth.awake.includes(id)],
    ...(candidate === undefined ? [] : aboutVote(truth, candidate, id, counts)),
  ];
  return { sentences, row };
}

function aboutVote(truth: Truth, candidate: string, voter: string, counts: boolean): readonly Claim[] {
  const { role, currentTerm, votesGranted, log, logStart } = truth.state(candidate);
  const isPreVote = role.startsWith('preCandidate');
  const [type, term] = isPreVote ? ['PreVoteRequest', currentTerm + 1] : ['RequestVoteRequest', currentTerm];
  const isRequest = (message: unknown) => {
    const fields = message as { readonly type: string; readonly term: number; readonly from: string } | null;
    return fields?.type === type && fields.term === term && fields.from === candidate;
  };
  const sent = truth.steps.findLastIndex(({ calls }) =>
    calls.some(({ given }) => given[0] === voter && isRequest(given[1])),
  );
  const step = truth.steps.slice(sent).findLast(({ server, event }) => server === voter && isRequest(event));
  const isGranted = step?.calls.some(
    ({ given }) => (given[1] as { voteGranted?: boolean } | null)?.voteGranted,
  );
  const then = (step as TrueStep | undefined)?.after ?? truth.state(voter);
  const [own, other] = [log.at(-1) ?? logStart, then.log.at(-1) ?? then.logStart];
  const isCounted = votesGranted.has(voter as NodeId);
  const verb = isPreVote ? 'would vote' : 'votes';
  return [
    [/votes for itself/, () => voter === candidate && counts && isCounted],
    [/is still writing its vote to its disk/, () => voter === candidate && !counts && !isCounted],
    [/(votes|would vote) for it$/, (said) => said === verb && counts && isCounted],
    [
      /(votes|would vote) for it, but the response has not arrived/,
      (said) => said === verb && isGranted === true && !isCounted,
    ],
    [/did not get the request|has not received the request yet/, () => step === undefined && !counts],
    [/refuses its (pre-|)vote:/, (pre) => isGranted === false && isPreVote === (pre !== '')],
    [/no longer leads: term \d+ is newer/, () => step?.states[0]?.role.startsWith('leader') === true],
    [/term \d+ is over/, () => then.currentTerm > term],
    [/term \d+ has already begun/, () => then.currentTerm === term],
    [/\w+'s log is older/, () => (own.term - other.term || own.index - other.index) < 0],
    [
      /it has voted for (\w+)/,
      (id) => then.currentTerm === term && then.votedFor === (id === 'itself' ? voter : id),
    ],
    [
      /it hears (a leader|\w+)/,
      (id) => then.role.startsWith('follower.hearing') && id === (then.leaderId ?? 'a leader'),
    ],
    [/it leads/, () => then.role.startsWith('leader')],
  ];
}

/** What has become of the last request of the step at this moment. */
function requestAt({ steps, running }: Truth, moment: number) {
  const arrival = steps.find((step) => step.moment === moment) as TrueStep;
  const { token: first, commands = [0] } = arrival.event as { token: number; commands?: readonly unknown[] };
  const token = first + commands.length - 1;
  const later = steps.filter((step) => step.server === arrival.server && step.moment >= moment);
  const responses = later.flatMap(({ calls }) =>
    calls.flatMap(({ type, given }) => (type === 'answer' ? (given[0] as Response) : [])),
  );
  const hasCrashed = later.some(({ event }) => event === null) || !running.includes(arrival.server);
  const isAnswered = responses.some((one) => one.token <= token && token < one.token + one.count);
  return { arrival, token, status: isAnswered ? 'answered' : hasCrashed ? 'abandoned' : 'waiting' };
}

function aboutClient(truth: Truth, server: string, arrivedIn: number): Claims {
  const { arrival, token, status } = requestAt(truth, arrivedIn);
  const state = truth.state(server);
  const isWaiting = status === 'waiting';
  const ending: readonly Claim[] = [
    [/\w+ has responded to the client\./, () => status === 'answered'],
    [/\w+ went down before it responded, so the client must try[^.]*\./, () => status === 'abandoned'],
    [/\w+ is paused\./, () => isWaiting && !truth.awake.includes(server)],
  ];
  const saved = arrival.calls.find(({ type }) => type === 'saveEntries')?.given[0] as Position[] | undefined;
  const entry = saved?.at(-1);
  if (entry !== undefined) {
    const { sentences, row } = aboutEntry(truth, entry);
    const own: readonly Claim[] = [
      [
        /\S+ is committed\. \w+ responds when its state machine has applied it\./,
        () => isWaiting && truth.isCommitted(entry) && state.lastApplied < entry.index,
      ],
      [
        /\w+ responds when it learns that \S+ is committed\./,
        () => isWaiting && state.commitIndex < entry.index,
      ],
      [/\w+ responds when \S+ is committed\./, () => isWaiting && !truth.isCommitted(entry)],
    ];
    return { sentences: [...ending, ...own, ...sentences], row };
  }
  const { round = 0, readIndex = 0 } = state.pendingReads.find((read) => read.token === token) ?? {};
  const confirms = (id: string) =>
    (id === server ? state.readRound : (state.followers.get(id as NodeId)?.confirmedRound ?? 0)) >= round;
  const sentences: readonly Claim[] = [
    ...ending,
    [
      /\w+ must first apply its log up to entry (\d+)\./,
      (index) => isWaiting && Number(index) === readIndex && state.lastApplied < readIndex,
    ],
    [
      /\w+ responds when a majority has confirmed[^:]*:/,
      () => isWaiting && truth.ids.filter(confirms).length < truth.majority,
    ],
    [/(\d) of (\d) servers ha(?:s|ve)/, isShare(truth, confirms)],
    needed(truth),
    ...general(/Another server could lead[^.]*\./),
  ];
  const row = (id: string, counts: boolean): readonly Claim[] => [
    [/confirms it/, () => counts && confirms(id)],
    [/has not confirmed it yet/, () => !counts && !confirms(id)],
    [/first waits for an earlier read to be confirmed/, () => id === server && state.readRound < round],
    ...obstacles(truth, id),
  ];
  return { sentences, row };
}

/** Parses and checks the `expect` command. */

import { formatSnapshot } from '../../trace/format-message.ts';
import { formatLog } from './format-transcript.ts';
import type { ScenarioServer } from './scenario-server.ts';

/** One expected field value of a server, as written in the script. */
export interface Expectation {
  readonly field: string;
  readonly of: string | null;
  readonly value: string;
}

const scalars = [
  'term',
  'vote',
  'commit',
  'applied',
  'durable',
  'log',
  'disk',
  'leaderId',
  'snapshot',
  'machine',
  'voters',
  'oldVoters',
  'learners',
  'futureVoters',
];
const roles = ['follower', 'preCandidate', 'candidate', 'leader', 'halted', 'down'];

/** The fields of a leader's progress for a follower. */
const ofFollower: readonly string[] = ['next', 'match', 'progress', 'inFlight'];

/** Returns null on a syntax error. */
export function readExpectations(words: readonly string[]): readonly Expectation[] | null {
  const expectations: Expectation[] = [];
  for (let index = 0; index < words.length; index += 1) {
    const [field = '', second, third] = words.slice(index, index + 3);
    if (roles.includes(field.split('.')[0] as string))
      expectations.push({ field: 'role', of: null, value: field });
    else if (scalars.includes(field) && second !== undefined) {
      expectations.push({ field, of: null, value: second });
      index += 1;
    } else if (ofFollower.includes(field) && second !== undefined && third !== undefined) {
      expectations.push({ field, of: second, value: third });
      index += 2;
    } else return null;
  }
  return expectations.length > 0 ? expectations : null;
}

/** Throws if the expectation does not hold. */
export function compare(one: ScenarioServer, expectation: Expectation): void {
  const { field, of, value } = expectation;
  const actual = revised(one, expectation).value;
  const name = of === null ? field : `${field} of ${of}`;
  if (actual !== value) throw new Error(`Expected ${one.id} to have ${name} ${value}; it has ${actual}.`);
}

/** Returns the expectation unchanged if it holds, and otherwise with the server's actual value. */
export function revised(one: ScenarioServer, expectation: Expectation): Expectation {
  const { field, of, value } = expectation;
  const actual = actualValue(one, field, of);
  const isState = field === 'role' || field === 'progress';
  const holds = actual === value || (isState && actual.startsWith(`${value}.`));
  return holds ? expectation : { field, of, value: actual };
}

function actualValue(one: ScenarioServer, field: string, of: string | null): string {
  const { server, disk, running, machine } = one;
  const progress = [...server.followers].find(([id]) => id === of)?.[1];
  const values: Readonly<Record<string, string | number | null | undefined>> = {
    role: running ? server.role : 'down',
    term: server.currentTerm,
    vote: server.votedFor,
    leaderId: server.leaderId,
    commit: server.commitIndex,
    applied: server.lastApplied,
    durable: server.durableIndex,
    log: formatLog(server),
    disk: formatLog(disk),
    snapshot: server.snapshot === null ? null : formatSnapshot(server.snapshot),
    machine: machine.join(',') || null,
    voters: server.configuration.voters.join(',') || null,
    oldVoters: server.configuration.oldVoters.join(',') || null,
    learners: server.configuration.learners.join(',') || null,
    futureVoters: server.configuration.futureVoters.join(',') || null,
    next: progress?.nextIndex,
    match: progress?.matchIndex,
    progress: progress?.role,
    inFlight: progress?.inFlight.length,
  };
  return String(values[field] ?? 'none');
}

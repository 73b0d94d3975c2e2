/** Compares the causes of a step, and the reasons for its untaken transitions, with the truth. */

import { isDeepStrictEqual } from 'node:util';
import type { Branch } from '../../../../generated/branch.ts';
import { branches } from '../../../../generated/server/branches.ts';
import type { Server } from '../../../../generated/server/role.ts';
import { serverMachine } from '../../../../spec/machines/server.machine.ts';
import type { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { attemptsIn, branchText } from '../../../../tools/inspect/why/attempts.ts';
import type { Explanation } from '../../../../tools/inspect/why/explain.ts';
import type { Explainer } from '../../../../tools/inspect/why/explainer.ts';
import { pathTo } from '../../../../tools/inspect/why/path.ts';
import { timerKey, timerKeyOf } from '../../../../tools/lib/chart/child-and-timer-names.ts';
import { branchesTaken, type EffectCall } from '../../../../tools/lib/chart/effect-call.ts';
import { check, checkText, type TrueStep, type Truth } from './truth.ts';

type Guards = Readonly<Record<string, (given: { context: unknown; event: unknown }) => boolean>>;
const guards = serverMachine.implementations.guards as unknown as Guards;

export function checkTransitions(step: TrueStep, explainer: Explainer): void {
  const { event, moment, states, after, calls } = step;
  if (event === null) return;
  const taken = branchesTaken(calls).map((number) => branches[number] as Branch);
  const trigger = event.type === 'Timeout' ? `after ${event.timer}` : event.type;
  // The states in which the step tried the branches for an event, or the eventless ones.
  const triedIn = ({ on }: Branch) => {
    const some = states.filter((_, at) => taken[at]?.on === on);
    return on === 'always' || some.length === 0 ? [...some, after] : some;
  };
  const holdIn = (facts: string, context: Server | undefined) =>
    facts
      .split(', ')
      .every(
        (fact) => guards[fact.split(' ')[0] as string]?.({ context, event }) === fact.endsWith(' holds'),
      );
  const isActive = ({ state }: Branch, { role }: Server) =>
    state === '' || `${role}.`.startsWith(`${state}.`);
  for (const branch of branches) {
    const answer = explainer.whyNot(moment, branch.number);
    const subject = `${step.server} at ${moment}, ${branch.state} ${branch.on} ${branchText(branch)}`;
    const text = typeof answer === 'string' ? answer : answer.text;
    check(taken.includes(branch) === (text === 'It was taken.'), `${subject}: ${text}`);
    checkText(subject, text, [
      [/It was taken\./, () => true],
      [/Its guard is false: (.*)\./, (facts) => holdIn(facts, triedIn(branch).at(-1))],
      [
        /It is tried only before “(.*)”, when its guard is false: (.*)\./,
        (name, facts) => taken.some((one, at) => branchText(one) === name && holdIn(facts, states[at])),
      ],
      [
        /“(.*)” in .* comes before it and was taken\./,
        (name) => taken.some((one) => one.on === branch.on && branchText(one) === name),
      ],
      [/It handles (.*), but the event was (.*)\./, (on, was) => on !== was && was === trigger],
      [
        /It belongs to \S+, but the chart was in .*\./,
        () => !triedIn(branch).some((state) => isActive(branch, state)),
      ],
    ]);
  }
  for (const { branch, child, isTaken } of attemptsIn(explainer.explanationOf(moment) as Explanation))
    check(child !== '' || isTaken === taken.includes(branch), `"Why?" at ${moment} on ${branchText(branch)}`);
}

export function checkCauses(truth: Truth, step: TrueStep, explainer: Explainer): void {
  const { event, moment } = step;
  const [cause] = explainer.causesOf(moment);
  const found = truth.steps.find((one) => one.moment === cause?.moment);
  const subject = `the cause of ${event?.type} at ${moment} is ${JSON.stringify(cause)}`;
  const earlier = truth.steps.filter((one) => one.server === step.server && one.moment < moment);
  const lastWith = (fits: (call: EffectCall) => boolean) => earlier.findLast(({ calls }) => calls.some(fits));
  const timer = event === null ? undefined : timerKeyOf(event);
  if (timer !== undefined) {
    check(
      found === lastWith(({ type, given }) => type === 'startTimer' && timerKey(given) === timer),
      subject,
    );
  } else if (event !== null && 'from' in event) {
    // Equal messages cannot be told apart. The sender leaves the data of a chunk to the runtime.
    const isEqual = (sent: unknown) =>
      isDeepStrictEqual({ ...(sent as object), data: null }, { ...event, data: null });
    const isSent = found?.calls.some(({ given }) => given[0] === step.server && isEqual(given[1]));
    check(isSent === true && (cause?.moment ?? moment) < moment, subject);
  } else if (event?.type === 'EntriesSaved') {
    const since =
      earlier.findLast((one) => (one.event?.type ?? 'EntriesSaved') === 'EntriesSaved')?.moment ?? 0;
    check(
      found?.calls.some(({ type }) => type.startsWith('save')) === true && found.moment >= since,
      subject,
    );
  } else if (event?.type === 'SnapshotSaved')
    check(found === lastWith(({ type }) => type === 'takeSnapshot' || type === 'saveSnapshot'), subject);
  else if (event?.type === 'EntriesApplied')
    check(found === lastWith(({ type }) => type === 'apply'), subject);
  else check(cause?.kind === 'request', subject);
}

/** A fault that is blamed for a timeout must still keep the server from hearing its last leader. */
export function checkFault(truth: Truth, timeline: Timeline, explainer: Explainer, now: number): void {
  const step = truth.steps.at(-1) as TrueStep;
  // A later command may have ended the fault.
  const later = Array.from({ length: now - step.moment }, (_, at) => timeline.moment(now - at)?.note?.kind);
  if (step.event?.type !== 'Timeout' || later.includes('command')) return;
  const [, blamed] = pathTo(timeline, explainer, step.moment);
  if (blamed === undefined) return;
  const { server } = step;
  const leader = truth.steps.findLast(
    (one) => one.server === server && (one.after.leaderId ?? server) !== server,
  )?.after.leaderId as string;
  const { note = null, actor = null } = timeline.moment(blamed) ?? {};
  const lasts = {
    down: actor === leader && !truth.running.includes(leader),
    pause: actor === leader && truth.running.includes(leader) && !truth.awake.includes(leader),
    partition: truth.isCut(leader, server),
  };
  check(lasts[note?.kind as keyof typeof lasts], `${server} times out because of ${JSON.stringify(note)}`);
}

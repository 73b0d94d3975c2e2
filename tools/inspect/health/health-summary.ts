/** The summary at the top of the Health view. */

import { eventsIn, type HealthEvent } from './events.ts';
import { STALE_MS } from './health-timelines.ts';
import type { Help, Verdict } from './health-verdict.ts';
import { etcdctl, problemsOf, spareMembers } from './problems.ts';
import { type HealthSample, LIMITS, type MemberSample } from './sample.ts';
import { clockTime, duration } from './time-words.ts';
import { counted } from './words.ts';

const RECENT_MS = 10 * 60_000;
/** Events and failed writes within this time of an election are attributed to it. */
const NEAR_MS = 10_000;
/** The window over which a learner's catch-up rate is measured. */
const SPEED_MS = 30_000;

export function verdictOn(samples: readonly HealthSample[], nowMs: number): Verdict {
  const last = samples.at(-1);
  if (last === undefined) return unknown('Waiting for the first response from the servers.', '');
  if (nowMs - last.timeMs > STALE_MS) {
    const age = duration(nowMs - last.timeMs);
    const then = problemsOf(samples)[0]?.headline ?? 'The cluster was healthy.';
    return {
      ...unknown(
        `This data is ${age} old.`,
        `At ${clockTime(last.timeMs)}: ${then} What has happened since is unknown.`,
      ),
      help: {
        clientsSee: 'Unknown. The servers of npm start stop with their inspector; others do not need it.',
        toDo: `The inspector sends no data. Check that its process is still running.${last.groups === undefined ? ' Meanwhile, query the cluster directly:' : ''}`,
        command: last.groups === undefined ? etcdctl(last, 'endpoint status --cluster -w table') : null,
        began: [],
      },
    };
  }
  return problemsOf(samples)[0] ?? well(samples, last);
}

/** All problems after the first one, in one line each. */
export function otherProblems(samples: readonly HealthSample[]): readonly string[] {
  return problemsOf(samples)
    .slice(1)
    .map(({ headline, more }) => `${headline} ${more}`.trim());
}

function well(samples: readonly HealthSample[], last: HealthSample): Verdict {
  const learner = last.members.find(({ isLearner }) => isLearner);
  const change = eventsIn(samples).find(
    ({ text, timeMs }) => text.startsWith(`${last.leader} leads`) && last.timeMs - timeMs < RECENT_MS,
  );
  const calm = { severity: 'well', help: null, sinceMs: null } as const;
  const fields = Object.keys(LIMITS) as (keyof typeof LIMITS)[];
  const isHigh = last.members.some((member) => fields.some((field) => (member[field] ?? 0) > LIMITS[field]));
  const high = isHigh ? ' The highlighted values below matter only if they persist.' : '';
  if (last.groups !== undefined) {
    const { count, leaderless } = last.groups;
    const more = `${counted(count - leaderless)} of ${counted(count)} groups have a leader.${high}`;
    return { ...calm, headline: 'The cluster is healthy.', more };
  }
  if (change !== undefined && learner === undefined) {
    return {
      ...calm,
      headline: 'The cluster is healthy again.',
      more: `The leader changed ${duration(last.timeMs - change.timeMs)} ago: ${last.leader} leads now.${high}`,
      help: afterChange(samples, change),
    };
  }
  if (learner !== undefined)
    return { ...calm, headline: 'The cluster is healthy.', ...aboutLearner(samples, learner, last) };
  const spare = spareMembers(last);
  const reserve = spare < 1 ? '' : ` The cluster tolerates ${spare} ${spare === 1 ? 'failure' : 'failures'}.`;
  return {
    ...calm,
    headline: 'The cluster is healthy.',
    more: `${last.leader} leads.${reserve}${high}`,
  };
}

/** The impact of a leader change on clients. */
function afterChange(samples: readonly HealthSample[], change: HealthEvent): Help {
  const isNear = ({ timeMs }: { readonly timeMs: number }) => Math.abs(timeMs - change.timeMs) <= NEAR_MS;
  const near = samples.filter(isNear);
  const failed = near.reduce(
    (sum, { timeMs, failedWrites }, at) =>
      sum + (failedWrites * (timeMs - (near[at - 1]?.timeMs ?? timeMs))) / 1000,
    0,
  );
  const waited = `At ${clockTime(change.timeMs)}, writes waited for the election (${change.effect})`;
  const failures = failed < 0.5 ? '.' : `, and ${counted(failed)} failed; these may have taken effect.`;
  const events = eventsIn(samples);
  const stop = events.find((event) => isNear(event) && event.text.includes('the leader, stopped'));
  return {
    clientsSee: `Nothing now. ${waited}${failures}`,
    toDo:
      stop === undefined
        ? 'Nothing: all members are up. If the leader changes often, compare disk latency, network latency and CPU usage below.'
        : `Nothing: all members are up again. The log of ${stop.text.split(', the leader')[0]} may say why it stopped.`,
    command: null,
    began: events.filter(isNear).slice(0, 3),
  };
}

function aboutLearner(
  samples: readonly HealthSample[],
  { name, id, learned, role }: MemberSample,
  last: HealthSample,
): Pick<Verdict, 'more' | 'help'> {
  const hasAll = learned === 1;
  const share = learned === null ? '' : `: ${Math.floor(100 * learned)} %`;
  const leftMs = learned === null ? null : timeLeft(samples, name, learned);
  const progress = `${name} is catching up${share}${leftMs === null ? '' : `, about ${duration(leftMs)} left`}.`;
  const stopped =
    (learned ?? 0) === 0 ? `${name} was added, and has not started yet.` : `${name}, a learner, is down.`;
  return {
    more: role === 'down' ? stopped : hasAll ? `${name} has caught up, and does not vote yet.` : progress,
    help: {
      clientsSee: `Nothing. ${name} is a learner: a new member that receives the log but does not vote yet.`,
      toDo:
        role === 'down'
          ? `Start ${name}. On its first start, pass --initial-cluster-state existing.`
          : `Promote ${name}${hasAll ? ':' : ' when it has caught up. Until then, the command is rejected:'}`,
      command: role === 'down' ? null : etcdctl(last, `member promote ${id}`),
      began: eventsIn(samples).filter(({ text }) => text.startsWith(`${name} was added`)),
    },
  };
}

/** Estimates how long a learner needs to catch up. Null if it has made no measurable progress. */
function timeLeft(samples: readonly HealthSample[], name: string, learned: number): number | null {
  const lastMs = samples.at(-1)?.timeMs ?? 0;
  const earlier = samples.find(({ timeMs }) => lastMs - timeMs <= SPEED_MS);
  const before = earlier?.members.find((member) => member.name === name)?.learned ?? learned;
  if (earlier === undefined || before >= learned) return null;
  return ((1 - learned) * (lastMs - earlier.timeMs)) / (learned - before);
}

function unknown(headline: string, more: string): Verdict {
  return { severity: 'unknown', headline, more, help: null, sinceMs: null };
}

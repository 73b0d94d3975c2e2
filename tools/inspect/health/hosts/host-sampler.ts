/** Turns each poll of the hosts into a sample. */

import { estimateP99Ms } from '../../../../runtime/base/histogram.ts';
import type { HostHealth } from '../../../../runtime/node/metrics/host-health.ts';
import type { NoResponse } from '../../../lib/members/ask-server.ts';
import { metricsIn } from '../../../lib/members/metrics-text.ts';
import { bucketsOf, increase } from '../metric-changes.ts';
import { DOWN_MS, type HealthSample, LEADERLESS_MS, type MemberSample, NO_CONNECTION } from '../sample.ts';
import { DOWN_POLLS, resourcesOf } from '../sampler.ts';
import { inOrder } from '../words.ts';
import { adviceFor } from './advice.ts';
import { rowsOf } from './group-rows.ts';
import { type Group, groupsOf, spareOf } from './groups.ts';
import { keysOf, labelOf } from './keys.ts';

interface HostResponse {
  readonly url: string;
  readonly timeMs: number;
  readonly health: HostHealth;
}

/** Since when, and for how many consecutive polls, a condition has held. */
interface Streak {
  readonly sinceMs: number;
  readonly polls: number;
}

/** The maximum number of leaderless groups that are listed by name. */
const MAX_NAMES = 1000;

export class HostSampler {
  /** The last response of each host, by host name. */
  readonly #last = new Map<string, HostResponse>();
  #silent: ReadonlyMap<string, Streak> = new Map();
  #leaderless: ReadonlyMap<string, Streak> = new Map();
  #commitIndexes: ReadonlyMap<string, number> = new Map();
  #beforeMs = 0;

  /** `answers` is keyed by URL. */
  take(timeMs: number, answers: ReadonlyMap<string, HostHealth | NoResponse>): HealthSample {
    const before = new Map(this.#last);
    for (const [url, health] of answers)
      if ('id' in health) this.#last.set(health.id, { url, timeMs, health });
    const all = [...this.#last.values()];
    const fresh = all.filter((answered) => answered.timeMs === timeMs).map(({ health }) => health);
    const old = all.filter((answered) => answered.timeMs !== timeMs).map(({ health }) => health);
    const reached = fresh.flatMap(({ id, hosts }) => [{ id, isReachable: true }, ...hosts]);
    const running = new Set(reached.filter(({ isReachable }) => isReachable).map(({ id }) => id));
    const groups = groupsOf({ fresh, old, running });
    const removed = new Set(all.flatMap(({ health }) => health.removed));
    const known = inOrder([...running, ...this.#last.keys(), ...groups.flatMap(({ hosts }) => hosts)]);
    const names = known.filter((name) => !removed.has(name));
    this.#silent = streaks(
      this.#silent,
      names.filter((name) => !running.has(name)),
      timeMs,
    );
    const members = names.map((name) => ({
      ...this.#valuesOf(name, timeMs, before.get(name)),
      ...this.#stateOf(name, timeMs, answers),
      leads: {
        led: groups.filter(({ leader }) => leader === name).length,
        of: groups.filter(({ hosts }) => hosts.includes(name)).length,
      },
    }));
    return {
      timeMs,
      term: 0,
      leader: null,
      failedWrites: 0,
      answerMs: null,
      isStoreFull: false,
      doneWrites: this.#writesIn(groups, timeMs),
      members,
      resources: resourcesOf(fresh.map(({ id, metrics }) => [id, metricsIn(metrics)])),
      groups: this.#summaryOf(groups, running, timeMs),
    };
  }

  #summaryOf(groups: readonly Group[], running: ReadonlySet<string>, timeMs: number) {
    const without = groups.filter(({ leader }) => leader === null);
    this.#leaderless = streaks(
      this.#leaderless,
      without.map(({ name }) => name),
      timeMs,
    );
    const sinceOf = ({ name }: Group) => this.#leaderless.get(name)?.sinceMs ?? timeMs;
    const failing = without.filter((group) => timeMs - sinceOf(group) >= LEADERLESS_MS);
    const times = timeSpanOf(failing.map(sinceOf));
    const closed = groups.filter(({ missing }) => missing.some((host) => running.has(host)));
    return {
      count: groups.length,
      leaderless: without.length,
      withoutSpare: groups.filter((group) => group.missing.length > 0 && spareOf(group) === 0).length,
      waitingRequests: without.reduce((sum, { openRequests }) => sum + openRequests, 0),
      underReplicated: groups.filter(
        ({ hosts, missing, part }) => hosts.length - missing.length < (part?.copies ?? 0),
      ).length,
      notOpen: closed.length,
      details: {
        rows: rowsOf(groups, new Set(failing)),
        notOpenOn: inOrder(closed.flatMap(({ missing }) => missing.filter((host) => running.has(host)))),
        failure:
          times === null
            ? null
            : {
                ...times,
                count: failing.length,
                clientsSee: keysOf(failing, groups.length),
                toDo: adviceFor(failing, running),
                names: inOrder(failing.map(labelOf)).slice(0, MAX_NAMES),
              },
      },
    };
  }

  /** Committed entries per second, summed over all groups. */
  #writesIn(groups: readonly Group[], timeMs: number): number {
    const before = this.#commitIndexes;
    // After a restart, a host briefly reports a lower commit index.
    const indexOf = ({ name, commitIndex }: Group) => Math.max(commitIndex, before.get(name) ?? 0);
    const entries = groups.reduce(
      (sum, group) => sum + indexOf(group) - (before.get(group.name) || indexOf(group)),
      0,
    );
    const seconds = (timeMs - this.#beforeMs) / 1000;
    this.#commitIndexes = new Map(groups.map((group) => [group.name, indexOf(group)]));
    this.#beforeMs = timeMs;
    return entries / seconds;
  }

  /** A host counts as running if it responds, or if another host is connected to it. */
  #stateOf(name: string, timeMs: number, answers: ReadonlyMap<string, HostHealth | NoResponse>) {
    const silent = this.#silent.get(name);
    const answer = answers.get(this.#last.get(name)?.url ?? '');
    const reason = answer !== undefined && 'reason' in answer ? answer.reason : NO_CONNECTION;
    if (silent === undefined) return { role: 'host', reason: null } as const;
    const isDown = silent.polls >= DOWN_POLLS && timeMs - silent.sinceMs >= DOWN_MS - LEADERLESS_MS;
    return { role: isDown ? 'down' : 'host', reason } as const;
  }

  #valuesOf(
    name: string,
    timeMs: number,
    before: HostResponse | undefined,
  ): Omit<MemberSample, 'role' | 'reason'> {
    const last = this.#last.get(name);
    const health = last?.timeMs === timeMs ? last.health : null;
    const readings = health &&
      before && { before: metricsIn(before.health.metrics), after: metricsIn(health.metrics) };
    const seconds = (timeMs - (before?.timeMs ?? 0)) / 1000;
    return {
      name,
      id: name,
      address: last === undefined ? '' : new URL(last.url).host,
      isLearner: false,
      term: 0,
      behindMs: null,
      learned: null,
      networkMs: null,
      certificateEndsMs: null,
      diskMs: readings ? estimateP99Ms(bucketsOf(readings, 'etcd_disk_wal_fsync_duration_seconds')) : null,
      processor: readings ? increase(readings, 'process_cpu_seconds_total') / seconds : null,
      isDiskFull: health?.isDiskFull === true,
    };
  }
}

function streaks(before: ReadonlyMap<string, Streak>, names: readonly string[], timeMs: number) {
  return new Map(
    names.map((name) => {
      const { sinceMs = timeMs, polls = 0 } = before.get(name) ?? {};
      return [name, { sinceMs, polls: polls + 1 }];
    }),
  );
}

/** The earliest and the latest time. Null if there are none. */
function timeSpanOf(timesMs: readonly number[]) {
  const sorted = timesMs.toSorted((one, other) => one - other);
  return sorted.length === 0 ? null : { firstMs: sorted[0] as number, lastMs: sorted.at(-1) as number };
}

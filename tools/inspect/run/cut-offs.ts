/** The periods in which servers were cut off from others. */

import { isCut } from '../protocol/cut-links.ts';
import type { Partition } from '../protocol/inspection.ts';
import type { CutOff } from './what-happened.ts';

type OpenCutOff = { -readonly [Name in keyof CutOff]: CutOff[Name] };

export class CutOffs {
  #all: OpenCutOff[] = [];
  /** The ongoing periods, by server. */
  readonly #open = new Map<string, OpenCutOff>();

  /** Sorted by start. */
  get all(): readonly CutOff[] {
    return this.#all;
  }

  /**
   * Records the links that are cut from `moment` on. Returns the servers that became isolated or reconnected.
   */
  follow(servers: readonly string[], partition: Partition, moment: number) {
    const [begun, ended]: [string[], string[]] = [[], []];
    for (const server of servers) {
      const isApart = isOnSmallerSide(server, servers, partition);
      const open = this.#open.get(server);
      if (isApart === (open !== undefined)) continue;
      if (open !== undefined) {
        open.until = moment;
        this.#open.delete(server);
        ended.push(server);
        continue;
      }
      const cutOff: OpenCutOff = { server, since: moment, until: null };
      this.#all.push(cutOff);
      this.#open.set(server, cutOff);
      begun.push(server);
    }
    return { begun, ended };
  }

  forgetBefore(moment: number): void {
    this.#all = this.#all.filter(({ until }) => until === null || until > moment);
  }
}

/** True if the server and the peers that it is connected to in both directions are not a majority. */
function isOnSmallerSide(server: string, servers: readonly string[], partition: Partition): boolean {
  const others = servers.filter((other) => other !== server);
  const reached = others.filter(
    (other) => !isCut(partition, server, other) && !isCut(partition, other, server),
  );
  return 2 * (reached.length + 1) <= servers.length;
}

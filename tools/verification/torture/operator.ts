/** Transfers leadership, adds and removes a member, and takes backups, through etcd's API. */

import { appendFile, rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Gateway } from './gateway.ts';

interface Member {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
}

/** The delay between retries, so that they do not overload the servers. */
const RETRY_MS = 100;

export class Operator {
  readonly #endpoints: readonly string[];
  readonly #gateway: Gateway;

  constructor(endpoints: readonly string[], gateway: Gateway) {
    this.#gateway = gateway;
    this.#endpoints = endpoints;
  }

  /**
   * Asks the leader to transfer leadership to the server with this name. Does nothing if the leader does not
   * respond.
   */
  async transferLeadership(leaderEndpoint: string, name: string): Promise<void> {
    const members = await this.#members(leaderEndpoint);
    const target = members?.find((member) => member.name === name);
    if (target !== undefined)
      await this.#gateway.call(leaderEndpoint, 'maintenance/transfer-leadership', { targetID: target.ID });
  }

  /** Adds a member. Resolves with true when a server lists it, or with false if `signal` aborts. */
  add(peerUrl: string, signal: AbortSignal): Promise<boolean> {
    return this.#until(signal, async (endpoint) => {
      const members = await this.#members(endpoint);
      if (members === null) return false;
      if (members.some(({ peerURLs }) => peerURLs.includes(peerUrl))) return true;
      await this.#gateway.call(endpoint, 'cluster/member/add', { peerURLs: [peerUrl] });
      return false;
    });
  }

  /**
   * Removes a member. Resolves with true when a server no longer lists it, or with false if `signal` aborts.
   */
  remove(peerUrl: string, signal: AbortSignal): Promise<boolean> {
    return this.#until(signal, async (endpoint) => {
      const members = await this.#members(endpoint);
      if (members === null) return false;
      const member = members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
      if (member === undefined) return true;
      await this.#gateway.call(endpoint, 'cluster/member/remove', { ID: member.ID });
      return false;
    });
  }

  /** Downloads a snapshot from a server. Returns true if the stream ended without an error. */
  async backUp(endpoint: string, path: string): Promise<boolean> {
    await rm(path, { force: true });
    try {
      for await (const { blob = '' } of this.#gateway.stream<{ blob?: string }>(
        endpoint,
        'maintenance/snapshot',
        {},
      ))
        await appendFile(path, blob, 'base64');
      return true;
    } catch {
      return false;
    }
  }

  /** Tries one server after the other, because some may be down, cut off or without a leader. */
  async #until(signal: AbortSignal, isDone: (endpoint: string) => Promise<boolean>): Promise<boolean> {
    for (let attempt = 0; !signal.aborted; attempt += 1) {
      if (await isDone(this.#endpoints[attempt % this.#endpoints.length] as string)) return true;
      await pause(RETRY_MS);
    }
    return false;
  }

  /** The members of the committed configuration. Null if there is no response. */
  async #members(endpoint: string): Promise<readonly Member[] | null> {
    const outcome = await this.#gateway.call<{ members?: Member[] }>(endpoint, 'cluster/member/list', {
      linearizable: true,
    });
    return outcome.kind === 'ok' ? (outcome.answer.members ?? null) : null;
  }
}

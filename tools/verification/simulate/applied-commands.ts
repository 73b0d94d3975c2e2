/** The sequence of applied commands and their responses, which must be the same on every server. */

import { bytesOf } from '../../../runtime/store/byte-string.ts';
import { decodeCommand } from '../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { TookEffect } from './exactly-once.ts';
import { type Applied, ExactlyOnce } from './exactly-once.ts';
import { StoreLeaseCheck } from './store-leases/lease-check.ts';
import type { World } from './world.ts';

/** The value of a key, and the revision at which it was written. */
interface Version {
  readonly revision: number;
  readonly value: string | null;
}

export class AppliedCommands {
  readonly #world: World;
  readonly #sequence: Pick<Applied, 'command' | 'answer'>[] = [];
  /** Null if clients have no sessions. */
  readonly #calls: ExactlyOnce | null;
  /** Null if no client holds store leases. */
  readonly leases: StoreLeaseCheck | null;
  readonly #versions = new Map<string, Version[]>();
  /** Every value that was ever put. Clients put each value only once. */
  readonly #values = new Set<string>();
  /** The values of refused puts. They must never be applied. */
  readonly #refused = new Set<string>();
  /** Snapshot hashes, keyed by the number of commands applied. All servers must produce the same hash. */
  readonly #snapshots = new Map<number, number>();

  constructor(world: World) {
    this.#world = world;
    const { sessions, storeLeases } = world.plan;
    this.#calls = sessions === undefined ? null : new ExactlyOnce(sessions.maxSessions);
    this.leases = storeLeases === undefined ? null : new StoreLeaseCheck(world);
  }

  get count(): number {
    return this.#sequence.length;
  }

  /**
   * Called when a server has applied a command. `position` is the number of commands that it had applied
   * before.
   */
  record(server: string, position: number, applied: Applied): void {
    const { command, answer } = applied;
    const known = this.#sequence[position];
    if (position === this.#sequence.length) return this.#extend(server, applied);
    if (known === undefined) return this.#failBeyond(server, position + 1);
    if (Buffer.compare(known.command, command) !== 0)
      this.#world.fail(
        'commands differ',
        server,
        `Its command ${position + 1} differs from that of other servers.`,
      );
    else if (Buffer.compare(known.answer, answer) !== 0)
      this.#world.fail(
        'answers differ',
        server,
        `Its answer to command ${position + 1} differs from those of other servers.`,
      );
  }

  /**
   * Called when a server has taken or restored a snapshot after `position` commands. `sum` is the snapshot's
   * hash.
   */
  recordSnapshot(server: string, position: number, sum: number): void {
    if (position > this.#sequence.length) return this.#failBeyond(server, position);
    const known = this.#snapshots.get(position);
    this.#snapshots.set(position, sum);
    if (known !== undefined && known !== sum)
      this.#world.fail(
        'snapshots differ',
        server,
        `Its state after ${position} commands differs from that of other servers.`,
      );
  }

  /** Called when a put was rejected with the outcome `refused`, so that it must never be applied. */
  refuse(server: string, value: string): void {
    this.#refused.add(value);
    if (this.#values.has(value)) this.#failRefused(server, value);
  }

  /** The value of a key at a revision of the store; null if the key did not exist. */
  valueAt(key: string, revision: number): string | null {
    let value: string | null = null;
    for (const version of this.#versions.get(key) ?? [])
      if (version.revision <= revision) value = version.value;
    return value;
  }

  #extend(server: string, applied: Applied): void {
    const { command, answer, effect } = applied;
    this.#sequence.push({ command: command.slice(), answer: answer.slice() });
    const violation = this.#calls?.check(applied) ?? null;
    if (violation !== null) this.#world.fail('I17', server, violation);
    if (effect !== null) this.#change(server, effect);
  }

  #change(server: string, effect: TookEffect): void {
    const request = decodeCommand(effect.request);
    const response = decodeResult(effect.answer);
    if (request?.kind === 'compact') return;
    if (request !== undefined && response !== undefined && this.leases?.take(request, response) === true)
      return;
    if (request === undefined || response === undefined || response.kind === 'refused')
      return this.#world.fail(
        'malformed command',
        server,
        `Command ${this.#sequence.length} cannot be decoded.`,
      );
    if (request.kind !== 'put' && request.kind !== 'deleteRange')
      return this.#world.fail('malformed command', server, `Clients here do not ask for a ${request.kind}.`);
    const value = request.kind === 'put' ? textOf(request.value) : null;
    const versions = this.#versions.get(request.key) ?? [];
    this.#versions.set(request.key, versions);
    versions.push({ revision: response.revision, value });
    if (value === null) return;
    if (this.#values.has(value)) this.#world.fail('I17', server, `The put of ${value} took effect twice.`);
    this.#values.add(value);
    if (this.#refused.has(value)) this.#failRefused(server, value);
  }

  #failBeyond(server: string, position: number): void {
    const { count } = this;
    this.#world.fail(
      'commands differ',
      server,
      `It has applied ${position} commands, but all servers together have only ${count}.`,
    );
  }

  #failRefused(server: string, value: string): void {
    this.#world.fail('refused took effect', server, `The put of ${value} was refused, and was applied.`);
  }
}

const decoder = new TextDecoder();
export const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);
export const valueBytes = (text: string): Uint8Array => bytesOf(text as Parameters<typeof bytesOf>[0]);

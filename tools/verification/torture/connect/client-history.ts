/** Collects the reports of the clients, and checks them. */

import type { LedgerEntry, Receipt } from './ledger.ts';

/** A span in which `isHeld()` was true. A later report for the same token extends it. */
interface Holding {
  readonly kind: 'held';
  readonly name: string;
  readonly token: number;
  readonly mode: 'shared' | 'exclusive';
  readonly fromMs: number;
  readonly untilMs: number;
}

export type ClientReport =
  | Holding
  | { readonly kind: 'acknowledged'; readonly command: string; readonly receipt: Receipt }
  | { readonly kind: 'refused'; readonly command: string }
  | { readonly kind: 'failed'; readonly error: string }
  /** Every watched key holds a counter that only increases. */
  | { readonly kind: 'watched'; readonly client: string; readonly key: string; readonly value: number }
  /** The client has stopped writing, as it was asked to. */
  | { readonly kind: 'finished'; readonly client: string };

export class ClientHistory {
  readonly finished = new Set<string>();
  readonly #violate: (message: string) => void;
  /** By token and start, so that two holders of one token are both kept. */
  readonly #holdings = new Map<string, Holding>();
  readonly #receipts = new Map<string, Receipt>();
  readonly #refused = new Set<string>();
  /** How often each stalling command has started to run. */
  readonly #stalls = new Map<string, number>();
  readonly #watched = new Map<string, number>();
  readonly #errors: Record<string, number> = {};
  #watchEvents = 0;
  /** The highest token of a leader's job, in this cluster and in the one from which it was restored. */
  readonly #leaderTokens = { own: 0, old: 0 };

  constructor(violate: (message: string) => void) {
    this.#violate = violate;
  }

  get counts() {
    return {
      locks: this.#holdings.size,
      acknowledged: this.#receipts.size,
      refused: this.#refused.size,
      stalled: this.#stalls.size,
      watchEvents: this.#watchEvents,
      errors: { ...this.#errors },
    };
  }

  add(report: ClientReport): void {
    if (report.kind === 'held') this.#holdings.set(`${report.token} ${report.fromMs}`, report);
    else if (report.kind === 'acknowledged') this.#receipts.set(report.command, report.receipt);
    else if (report.kind === 'refused') this.#refused.add(report.command);
    else if (report.kind === 'failed') this.#errors[report.error] = (this.#errors[report.error] ?? 0) + 1;
    else if (report.kind === 'finished') this.finished.add(report.client);
    else this.#addWatched(report.client, report.key, report.value);
  }

  /** Call this whenever a member starts to run a command that stalls it. */
  addStall(command: string): void {
    const runs = (this.#stalls.get(command) ?? 0) + 1;
    this.#stalls.set(command, runs);
    if (runs > 2) this.#violate(`The stalling command ${command} ran ${runs} times.`);
  }

  addLeaderToken(token: number): void {
    const { own, old } = this.#leaderTokens;
    if (token <= old) this.#violate(`A restored leader got the token ${token}, and an old one ${old}.`);
    this.#leaderTokens.own = Math.max(own, token);
  }

  /**
   * Call this when a backup begins. Call the result when the restored cluster has started, with the counters
   * that it has. The history then continues without the commands that followed the backup.
   */
  beginBackup(): (restored: Readonly<Record<'commands' | 'updates', number>>) => void {
    const acknowledged = new Set(this.#receipts.keys());
    const watched = [...this.#watched];
    return (restored) => {
      for (const [command, { position }] of this.#receipts)
        if (position > restored.commands && !acknowledged.has(command)) this.#receipts.delete(command);
      for (const [key, count] of Object.entries(restored))
        if (watched.some(([name, value]) => name.endsWith(` ${key}`) && value > count))
          this.#violate(`The backup has ${count} ${key}, but a client had seen more before it began.`);
    };
  }

  /** Call this when all processes of the old cluster have ended. */
  leaveCluster(): void {
    this.finished.clear();
    this.#leaderTokens.old = this.#leaderTokens.own;
  }

  /** Whether the watches of all finished clients have reached this value. */
  haveWatched(key: string, value: number): boolean {
    return [...this.finished].every((client) => (this.#watched.get(`${client} ${key}`) ?? 0) >= value);
  }

  /** In the order of their tokens, each holder must begin after all that conflict with it have ended. */
  checkLocks(): void {
    const byToken = [...this.#holdings.values()].sort((one, other) => one.token - other.token);
    /** For each lock and mode, the holder so far that has ended last. */
    const latest = new Map<string, Holding>();
    for (const [at, next] of byToken.entries()) {
      const { name, token, mode, fromMs, untilMs } = next;
      if (byToken[at - 1]?.token === token) this.#violate(`Two holders of "${name}" had the token ${token}.`);
      for (const other of mode === 'shared' ? ['exclusive'] : ['exclusive', 'shared']) {
        const before = latest.get(`${other} ${name}`);
        if (before === undefined || before.untilMs < fromMs) continue;
        this.#violate(
          untilMs < before.fromMs
            ? `"${name}" was held with the token ${before.token} after the token ${token}.`
            : `"${name}" had two holders at once, with the tokens ${before.token} and ${token}.`,
        );
      }
      if (untilMs > (latest.get(`${mode} ${name}`)?.untilMs ?? 0)) latest.set(`${mode} ${name}`, next);
    }
  }

  /** `entries` is the final state of the ledger on one member. */
  checkCommands(entries: ReadonlyMap<string, LedgerEntry>): void {
    for (const [command, { count }] of entries) {
      if (count > 1) this.#violate(`The command ${command} was applied ${count} times.`);
      if (this.#refused.has(command)) this.#violate(`The command ${command} was refused, but applied.`);
    }
    for (const [command, { position, value }] of this.#receipts) {
      const entry = entries.get(command);
      if (entry === undefined) this.#violate(`The command ${command} was acknowledged, but is lost.`);
      else if (entry.count === 1 && entry.position !== position)
        this.#violate(`The command ${command} returned ${position}, but was applied as ${entry.position}.`);
      else if (entry.count === 1 && entry.value !== value)
        this.#violate(`The command ${command} returned "${value}", but has stored "${entry.value}".`);
    }
  }

  #addWatched(client: string, key: string, value: number): void {
    const before = this.#watched.get(`${client} ${key}`) ?? 0;
    if (value <= before) this.#violate(`A watch of ${client} went from ${before} to ${value} for "${key}".`);
    this.#watched.set(`${client} ${key}`, value);
    this.#watchEvents += 1;
  }
}

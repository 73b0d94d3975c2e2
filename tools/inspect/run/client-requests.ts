/** Tracks client requests from their arrival to their response. */

import type { ClientNote } from '../protocol/inspection.ts';
import { firstFrom } from '../timeline/sorted.ts';
import type { ArrivedRequest, StepResponse } from '../timeline/step-facts.ts';
import { commandText, isServerCommand } from './entry-text.ts';
import type { ClientRequest, LoggedEntry, OwnRequest } from './what-happened.ts';

type OpenRequest = { -readonly [Name in keyof ClientRequest]: ClientRequest[Name] };

const none: readonly ClientRequest[] = [];

export class ClientRequests {
  #all: OpenRequest[] = [];
  /** The pending requests, by server and token. */
  readonly #open = new Map<string, Map<number, OpenRequest>>();
  #own: OwnRequest[] = [];

  /** The requests of the inspector's client, in the order in which it sent them. */
  get own(): readonly OwnRequest[] {
    return this.#own;
  }

  follow(note: ClientNote, moment: number): void {
    if (!note.isResponse) return void this.#own.push({ sent: note, sentIn: moment, response: null });
    const request = this.#own.findLast(({ sent }) => sent.id === note.id && sent.verb === note.verb);
    if (request !== undefined) request.response = { text: note.text, moment };
  }

  /** In the order of their arrival. */
  get all(): readonly ClientRequest[] {
    return this.#all;
  }

  /**
   * Records the requests that arrived in one step. `appended` are the entries that the server appended in
   * that step: one for each request, or none.
   */
  arrive(
    server: string,
    arrived: readonly ArrivedRequest[],
    appended: readonly LoggedEntry[],
    moment: number,
  ): readonly ClientRequest[] {
    if (arrived.length === 0) return none;
    const open = this.#open.get(server) ?? new Map<number, OpenRequest>();
    this.#open.set(server, open);
    return arrived.flatMap(({ token, kind, base64, text }, position) => {
      if (kind === 'put' && isServerCommand(base64)) return [];
      const entry = kind === 'read' ? undefined : appended[position];
      const request: OpenRequest = {
        server,
        kind,
        text: kind === 'put' ? commandText(base64) : text,
        arrivedIn: moment,
        respondedIn: null,
        outcome: null,
        index: entry?.index ?? null,
        term: entry?.term ?? null,
      };
      // A trace does not tell the reads of clients from those of the server itself, as after each start.
      if (kind !== 'read' || this.#isReading(server)) this.#all.push(request);
      open.set(token, request);
      return [request];
    });
  }

  #isReading(server: string): boolean {
    const { sent, response } = this.#own.at(-1) ?? {};
    return sent?.verb === 'read' && sent.server === server && response === null;
  }

  respond(server: string, responses: readonly StepResponse[], moment: number): readonly ClientRequest[] {
    const open = this.#open.get(server);
    if (responses.length === 0 || open === undefined) return none;
    const completed: ClientRequest[] = [];
    for (const { token, count, outcome, index = null } of responses)
      for (let each = token; each < token + count; each += 1) {
        const request = open.get(each);
        if (request === undefined) continue;
        open.delete(each);
        request.respondedIn = moment;
        request.outcome = outcome === 'readable' ? 'done' : outcome;
        if (outcome === 'readable') request.index = index;
        completed.push(request);
      }
    return completed;
  }

  /** The server is down, or steps of it are missing, so the outcome of its pending requests is unknown. */
  abandon(server: string, moment: number): void {
    for (const request of this.#open.get(server)?.values() ?? []) {
      request.respondedIn = moment;
      request.outcome = 'unknown';
    }
    this.#open.delete(server);
  }

  forgetBefore(moment: number): void {
    this.#own = this.#own.filter(({ sentIn }) => sentIn >= moment);
    this.#all = this.#all.slice(firstFrom(this.#all, moment, ({ arrivedIn }) => arrivedIn));
    for (const open of this.#open.values())
      for (const [token, { arrivedIn }] of open) if (arrivedIn < moment) open.delete(token);
  }
}

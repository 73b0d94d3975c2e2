/** The user's client in a simulation. It gets each response from the server that it has asked. */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import type { Command } from '../../verification/scenario/script.ts';
import { clientNote, readResponse, type SentRequest } from '../controls/client-notes.ts';
import type { ClientNote } from '../protocol/inspection.ts';
import { factsOf, type StepResponse } from '../timeline/step-facts.ts';

export class SimulatedClient {
  /** The id of a request is its token. */
  #pending: readonly SentRequest[] = [];

  /** Called with the step in which a server takes a command of the user. */
  send(command: Command, line: StepLine): readonly ClientNote[] {
    if (command.verb !== 'propose' && command.verb !== 'read') return [];
    const { server } = command;
    const sent = (factsOf(line)?.requests ?? []).map(
      ({ token: id }, position): SentRequest =>
        command.verb === 'read'
          ? { id, server, verb: 'read', argument: command.key ?? '' }
          : { id, server, verb: 'put', argument: command.commands[position] as string },
    );
    this.#pending = [...this.#pending, ...sent];
    return sent.map((request) => clientNote(request, null));
  }

  /** Called after each step, before the server's state machine applies more than `machine`. */
  receive(server: string, line: StepLine, machine: readonly string[]): readonly ClientNote[] {
    return (factsOf(line)?.responses ?? []).flatMap((response) => {
      const { token, count } = response;
      const answered = this.#take(
        (one) => one.server === server && one.id >= token && one.id < token + count,
      );
      return answered.map((request) => clientNote(request, responseText(request, response, machine)));
    });
  }

  /** Called when a server crashes. */
  disconnect(server: string): readonly ClientNote[] {
    const lost = this.#take((one) => one.server === server);
    return lost.map((request) => clientNote(request, 'error: connection lost, outcome unknown'));
  }

  #take(isEnded: (request: SentRequest) => boolean): readonly SentRequest[] {
    const ended = this.#pending.filter(isEnded);
    this.#pending = this.#pending.filter((request) => !ended.includes(request));
    return ended;
  }
}

function responseText(request: SentRequest, response: StepResponse, machine: readonly string[]): string {
  const { outcome, reason, leaderId } = response;
  if (outcome === 'done') return 'done';
  if (outcome === 'readable') return readResponse(valueIn(machine, request.argument));
  if (outcome === 'unknown') return 'error: outcome unknown';
  if (reason !== 'notLeader') return `error: refused (${reason})`;
  return `error: not the leader; ${leaderId == null ? 'it knows none' : `ask ${leaderId}`}`;
}

/** The state machine is the list of applied commands. Without a key, a read returns the last of them. */
function valueIn(machine: readonly string[], key: string): string | null {
  if (key === '') return machine.at(-1) ?? null;
  const put = machine.findLast((command) => command.includes('=') && command.split('=', 1)[0] === key);
  return put?.slice(key.length + 1) ?? null;
}

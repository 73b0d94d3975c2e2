/** Controls a live cluster: kills and pauses its processes, cuts its links, sends it requests. */

import type { ProcessFaults } from '../../../runtime/server/command-line/start/local-cluster.ts';
import { isCut, partitionNote } from '../protocol/cut-links.ts';
import type { ClusterNote, Partition } from '../protocol/inspection.ts';
import { clientNote, readResponse, type SentRequest } from './client-notes.ts';
import { type LiveCommand, parseLiveCommand } from './live-command.ts';
import {
  type ControlledServer,
  linksCutBy,
  put,
  read,
  requestFault,
  UnreachableServerError,
} from './server-requests.ts';

export interface LiveControlsOptions {
  /** The servers whose traces are currently being streamed. */
  servers(): readonly ControlledServer[];
  /** Null if this process did not start the servers. */
  readonly processes: ProcessFaults | null;
  /** Called when a server's process has been sent SIGKILL. */
  readonly onKill?: (name: string) => void;
  /** Sends a note to every connected browser. */
  readonly notify: (note: ClusterNote['note']) => void;
}

type ServerCommand = Extract<LiveCommand, { readonly server: string }>;
type ClientCommand = Extract<LiveCommand, { readonly key: string }>;

const NOT_STARTED_HERE =
  'this inspector has not started it. Send the signal yourself (kill -9, -STOP, -CONT), or start the cluster with ' +
  '`raftchart start --allow-faults`';

const processVerbs = { crash: 'kill', restart: 'start', pause: 'pause', resume: 'resume' } as const;

export class LiveControls {
  readonly #options: LiveControlsOptions;
  #cuts: Partition = { sides: [], cuts: [] };
  /** The paused servers. They are sent no requests, which would hang until they resume. */
  readonly #paused = new Set<string>();
  #sendingCuts: Promise<unknown> = Promise.resolve();
  #requests = 0;

  constructor(options: LiveControlsOptions) {
    this.#options = options;
  }

  get isAnyPaused(): boolean {
    return this.#paused.size > 0;
  }

  /** Resolves when the command has completed. Rejects with the reason if it fails. */
  async perform(text: string): Promise<void> {
    const command = parseLiveCommand(text);
    this.#checkServersExist(command);
    this.#options.notify({ kind: 'command', text: text.trim() });
    if ('key' in command) return this.#request(command);
    if ('server' in command) return this.#commandServer(command);
    this.#cuts = partitionAfter(this.#cuts, command);
    // Even if one server refuses, the others cut the links.
    const notify = () => this.#options.notify(partitionNote(this.#cuts));
    await this.#sendCutsToAll(this.#options.servers()).finally(notify);
  }

  /**
   * Adopts the links that the servers cut now, because another inspector may have changed them. Then sends
   * them to each server that reports none, as after a restart. Until it has them, its peers enforce the cuts.
   */
  async refreshCuts(): Promise<void> {
    const sending = this.#sendingCuts;
    await sending;
    const servers = this.#options.servers();
    const reports = await Promise.all(servers.map(linksCutBy));
    if (sending !== this.#sendingCuts) return;
    this.#adopt(servers, reports);
    const { sides, cuts } = this.#cuts;
    const untold = servers.filter((_, at) => reports[at] === null);
    // A server that refuses is asked again at the next call.
    if (untold.length > 0 && sides.length + cuts.length > 0)
      await this.#sendCutsToAll(untold).catch(() => {});
  }

  #adopt(servers: readonly ControlledServer[], reports: readonly (readonly string[] | null)[]): void {
    const links = servers.flatMap(({ name: from }, sender) =>
      servers.map(({ name: to }, receiver) => {
        const [link, wasCut] = [`${from}->${to}`, isCut(this.#cuts, from, to)];
        const ends = [reports[sender], reports[receiver]].filter((report) => report != null);
        return { link, wasCut, isCutNow: ends.length === 0 ? wasCut : ends.flat().includes(link) };
      }),
    );
    if (links.every(({ wasCut, isCutNow }) => wasCut === isCutNow)) return;
    this.#cuts = { sides: [], cuts: links.filter(({ isCutNow }) => isCutNow).map(({ link }) => link) };
    this.#options.notify(partitionNote(this.#cuts));
  }

  /** Serializes the updates, so that an older one cannot overwrite a newer one. */
  #sendCutsToAll(servers: readonly ControlledServer[]): Promise<unknown> {
    const sent = this.#sendingCuts.then(() => Promise.all(servers.map((server) => this.#sendCuts(server))));
    this.#sendingCuts = sent.catch(() => {});
    return sent;
  }

  async #commandServer(command: Exclude<ServerCommand, ClientCommand>): Promise<void> {
    const { verb, server: name } = command;
    if (verb === 'crash' || verb === 'restart' || verb === 'pause' || verb === 'resume')
      return this.#signal(verb, name);
    const server = this.#awakeServer(name);
    try {
      if (verb === 'transfer') await requestFault(server, { order: verb, to: command.target });
      else await requestFault(server, { order: verb });
    } catch (thrown) {
      throw new Error(`${verb} ${name}: ${(thrown as Error).message}`, { cause: thrown });
    }
  }

  async #signal(verb: keyof typeof processVerbs, name: string): Promise<void> {
    const { processes, notify } = this.#options;
    if (processes === null) throw new Error(`Cannot ${processVerbs[verb]} ${name}: ${NOT_STARTED_HERE}.`);
    const wasPaused = this.#paused.delete(name);
    processes[processVerbs[verb]](name);
    if (verb === 'crash') this.#options.onKill?.(name);
    if (verb === 'pause') {
      this.#paused.add(name);
      notify({ kind: 'pause', server: name, text: `${name} is paused.` });
    }
    if (verb !== 'resume' || !wasPaused) return;
    notify({ kind: 'resume', server: name, text: `${name} is resumed.` });
    await this.#sendCutsToAll([this.#serverNamed(name)]);
  }

  /**
   * Tells a server which of its links are cut. Both ends of a link enforce a cut, so that it stays in effect
   * when one of them restarts.
   */
  async #sendCuts(server: ControlledServer): Promise<void> {
    const { name } = server;
    if (this.#paused.has(name)) return;
    const others = this.#options.servers().flatMap((other) => (other.name === name ? [] : [other.name]));
    const to = others.filter((other) => isCut(this.#cuts, name, other));
    const from = others.filter((other) => isCut(this.#cuts, other, name));
    try {
      await requestFault(server, { order: 'cut', to, from });
    } catch (thrown) {
      // A server that is down gets the cuts when it is back.
      if (!(thrown instanceof UnreachableServerError))
        throw new Error(`${name}: ${(thrown as Error).message}`);
    }
  }

  /** Sends a put or a read, and tells every browser the server's response or error. */
  async #request(command: ClientCommand): Promise<void> {
    const { server: name, key } = command;
    const isPut = command.verb === 'propose';
    this.#requests += 1;
    const request: SentRequest = {
      id: this.#requests,
      server: name,
      verb: isPut ? 'put' : 'read',
      argument: isPut ? `${key}=${command.value}` : key,
    };
    const report = (response: string | null) => this.#options.notify(clientNote(request, response));
    report(null);
    try {
      const server = this.#awakeServer(name);
      if (isPut) await put(server, key, command.value);
      report(isPut ? 'done' : readResponse(await read(server, key)));
    } catch (thrown) {
      report(`error: ${(thrown as Error).message}`);
      throw thrown;
    }
  }

  #awakeServer(name: string): ControlledServer {
    if (this.#paused.has(name)) throw new Error(`${name} is paused and cannot respond. Resume it first.`);
    return this.#serverNamed(name);
  }

  #serverNamed(name: string): ControlledServer {
    const found = this.#options.servers().find((server) => server.name === name);
    if (found !== undefined) return found;
    const known = this.#options.servers().map((server) => server.name);
    if (known.length === 0)
      throw new Error(
        `Cannot control ${name}: the inspector connects to servers only while it is open in a browser. Open it first.`,
      );
    throw new Error(`There is no server ${name}. Choose one of: ${known.join(', ')}.`);
  }

  #checkServersExist(command: LiveCommand): void {
    const named =
      'server' in command ? [command.server] : 'from' in command ? [command.from, command.to] : [];
    const sides = 'sides' in command ? command.sides.flat() : [];
    for (const name of [...named, ...sides]) this.#serverNamed(name);
  }
}

/** The cut links after a command that changes them. */
function partitionAfter({ sides, cuts }: Partition, command: Exclude<LiveCommand, ServerCommand>): Partition {
  if (command.verb === 'heal') return { sides: [], cuts: [] };
  if (command.verb === 'partition') return { sides: command.sides, cuts };
  const link = `${command.from}->${command.to}`;
  if (command.verb === 'mend') return { sides, cuts: cuts.filter((other) => other !== link) };
  return { sides, cuts: [...new Set([...cuts, link])] };
}

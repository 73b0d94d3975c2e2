/** Members with client ports, and clients, on the virtual clock. The test controls each connection. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { toJson } from '../../../../runtime/node/base/json.ts';
import { type ClientLimits, defaultClientLimits } from '../../../../runtime/node/client-port/client-calls.ts';
import { ClientPort } from '../../../../runtime/node/client-port/client-port.ts';
import { MemberAddresses } from '../../../../runtime/node/client-port/member-addresses.ts';
import {
  type Connection,
  type ConnectionEvents,
  type Frame,
  FrameStream,
  type Hello,
  type OpenConnection,
  PROTOCOL_VERSION,
} from '../../../../runtime/node/clients/protocol.ts';
import { RaftClient, type RaftClientDependencies } from '../../../../runtime/node/clients/raft-client.ts';
import type { History } from '../../../../runtime/node/cluster/history.ts';
import type { RaftNodeOptions } from '../../../../runtime/raft/raft-node-options.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { NodeCluster } from '../../raft/node-cluster.ts';

export const counter = defineMachine({
  name: 'counter',
  state: { counts: map<number>() },
  commands: {
    add({ counts }, amount: number) {
      const count = (counts.get('count') ?? 0) + amount;
      counts.set('count', count);
      if (count < 0) throw new Error('below zero');
      return count;
    },
  },
  queries: { count: ({ counts }) => counts.get('count') ?? 0 },
});

export interface Line {
  readonly client: string;
  readonly member: string;
  readonly direction: 'request' | 'response';
}

export interface PortSettings {
  readonly secrets?: readonly string[];
  readonly maxConnections?: number;
  readonly limits?: Partial<ClientLimits>;
  /** Default: that with the id 'test'. */
  readonly history?: History | 'awaited' | null;
  /** The address that a member advertises. Default: none. */
  readonly advertise?: (id: string) => string;
}

/** One direction of a connection. Like TCP, it keeps the order, and delays bytes instead of losing them. */
interface Pipe extends Line {
  readonly queue: (() => void)[];
  isPaused: boolean;
}

const MEMBERS = ['n1', 'n2', 'n3'];
const STEP_MS = 20;

export const historyOf = (id: string): History => ({
  id,
  origin: 'founded',
  beganMs: 0,
  founders: '',
  ancestors: [],
});

export class ClientCluster extends NodeCluster {
  readonly ports = new Map<string, ClientPort>();
  /** Decides which bytes do not arrive for now. Default: none. */
  isHeld: (line: Line) => boolean = () => false;
  readonly #settings: PortSettings;
  readonly #pipes = new Set<Pipe>();
  readonly #random = new SeededRandom(1, 'clients');

  private constructor(settings: PortSettings, options: Partial<RaftNodeOptions>) {
    super(MEMBERS.length, { machines: [counter], ...options });
    this.#settings = settings;
  }

  /** n1 is the leader. */
  static async open(settings: PortSettings = {}, options: Partial<RaftNodeOptions> = {}) {
    const cluster = new ClientCluster(settings, options);
    onTestFinished(() => cluster.stop());
    for (const id of MEMBERS) await cluster.startMember(id);
    await cluster.elect('n1');
    return cluster;
  }

  async startMember(id: string, settings = this.#settings): Promise<void> {
    await this.startNode(id);
    this.openPort(id, settings);
  }

  /** Replaces the member's port. */
  openPort(
    id: string,
    { secrets, maxConnections = 100, limits, history = historyOf('test'), advertise }: PortSettings,
  ): void {
    this.ports.get(id)?.close();
    const port = new ClientPort({
      history: () => (history === 'awaited' ? null : history),
      awaitsHistory: () => history === 'awaited',
      clock: this.clock,
      node: this.node(id),
      tables: null,
      cluster: 'test',
      addresses: advertise ? new MemberAddresses(this.node(id), () => advertise(id)) : { refresh: () => [] },
      secrets: secrets ?? null,
      maxConnections,
      limits: { ...defaultClientLimits, ...limits },
    });
    this.ports.set(id, port);
  }

  port(id: string): ClientPort {
    return this.ports.get(id) as ClientPort;
  }

  async kill(id: string): Promise<void> {
    this.port(id).close();
    this.ports.delete(id);
    await this.node(id).stop();
  }

  connect(id = 'client', options: Partial<RaftClientDependencies> & { members?: string[] } = {}): RaftClient {
    const endpoints = new Map((options.members ?? MEMBERS).map((member) => [member, this.dial(id, member)]));
    const random = () => this.#random.fraction();
    const defaults = {
      clock: this.clock,
      random,
      secret: undefined,
      requestTimeoutMs: 5000,
      onProblem: () => {},
    };
    const dialler = (address: string) => this.dial(id, address);
    return new RaftClient({ ...defaults, id, credential: id, endpoints, dialler, ...options });
  }

  /** A connection that sends only what the test says. With `hello`, it first sends that. */
  raw(member: string, hello: Partial<Hello> | null = {}) {
    const seen = { frames: [] as Frame[], isClosed: false };
    let connection!: Connection;
    const open: OpenConnection = (events) => {
      connection = this.dial('raw', member)(events);
      return connection;
    };
    const stream = new FrameStream(open, this.clock, {
      onFrame: (frame) => seen.frames.push(frame),
      onClose: () => {
        seen.isClosed = true;
      },
    });
    stream.limitPayloads(2 ** 30);
    if (hello !== null)
      stream.send('hello', 0, toJson({ protocol: PROTOCOL_VERSION, credential: 'raw', ...hello }));
    return Object.assign(seen, { stream, write: (bytes: Uint8Array) => connection.write(bytes, () => {}) });
  }

  dial(client: string, member: string): OpenConnection {
    return (clientEvents) => {
      const requests: Pipe = { client, member, direction: 'request', queue: [], isPaused: false };
      const responses: Pipe = { client, member, direction: 'response', queue: [], isPaused: false };
      this.#pipes.add(requests).add(responses);
      let memberEvents: ConnectionEvents | undefined;
      const port = this.ports.get(member);
      port?.accept((events) => {
        memberEvents = events;
        return this.#end(responses, requests, () => clientEvents);
      });
      responses.queue.unshift(() =>
        port ? clientEvents.onOpen() : clientEvents.onClose('connection refused'),
      );
      return this.#end(requests, responses, () => memberEvents);
    };
  }

  /** Lets time pass. */
  async wait(ms: number): Promise<void> {
    await this.#drain();
    for (let waitedMs = 0; waitedMs < ms; waitedMs += STEP_MS) {
      this.clock.advance(STEP_MS);
      await this.#drain();
    }
  }

  /** Lets time pass until the promise has settled. */
  async until<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const onSettled = () => {
      isSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.#drain();
    for (const endMs = this.clock.nowMs() + 60_000; !isSettled; await this.wait(STEP_MS))
      if (this.clock.nowMs() > endMs) throw new Error('The call has not ended within a simulated minute.');
    return await promise;
  }

  /** Runs everything that needs no time to pass. */
  async #drain(): Promise<void> {
    for (let idleRounds = 0; idleRounds < 2; idleRounds += 1) {
      await nextTurn();
      await this.settle();
      for (const pipe of this.#pipes)
        while (pipe.queue.length > 0 && !pipe.isPaused && !this.isHeld(pipe)) {
          pipe.queue.shift()?.();
          idleRounds = -1;
        }
    }
  }

  #end(outgoing: Pipe, incoming: Pipe, other: () => ConnectionEvents | undefined): Connection {
    return {
      write: (bytes, onWritten) =>
        void outgoing.queue.push(() => {
          other()?.onData(bytes);
          onWritten();
        }),
      setPaused: (isPaused) => {
        incoming.isPaused = isPaused;
      },
      close: () => {
        this.#pipes.delete(incoming);
        outgoing.queue.push(() => other()?.onClose('connection closed'));
      },
    };
  }
}

/** Collects what an iterator yields. `ended` settles when it does. */
export function collect<Item>(items: AsyncIterable<Item>): { items: Item[]; ended: Promise<void> } {
  const collected: Item[] = [];
  const run = async () => {
    for await (const item of items) collected.push(item);
  };
  const ended = run();
  ended.catch(() => undefined);
  return { items: collected, ended };
}

/** A job that runs until its signal is aborted. */
export const untilAborted = ({ signal }: { readonly signal: AbortSignal }) =>
  new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));

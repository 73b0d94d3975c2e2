/** The transport of one incarnation of a server. */

import type { NodeId, PeerMessage } from '../../../generated/vocabulary.ts';
import type { Transport, TransportEvents } from '../../../runtime/raft/transport/transport.ts';
import type { Life } from './life.ts';
import type { Port, SimulatedNetwork } from './simulated-network.ts';

/** Called when the server sends a message, even if the network loses it. */
type OnSend = (to: NodeId, message: PeerMessage) => void;

export class SimulatedTransport implements Transport {
  /** Null before the start, and after the stop. */
  events: TransportEvents | null = null;
  readonly hasExpressConnection: boolean;
  readonly #network: SimulatedNetwork;
  readonly #port: Port;
  readonly #life: Life;
  readonly #onSend: OnSend;
  #taken: { readonly to: NodeId; readonly message: PeerMessage }[] = [];

  constructor(network: SimulatedNetwork, port: Port, life: Life, onSend: OnSend) {
    this.hasExpressConnection = network.hasExpressConnection;
    this.#network = network;
    this.#port = port;
    this.#life = life;
    this.#onSend = onSend;
  }

  start(events: TransportEvents): Promise<void> {
    if (!this.#life.survives()) return new Promise(() => undefined);
    this.events = events;
    this.#network.refresh();
    return Promise.resolve();
  }

  /**
   * Ignores the peers, so all servers can reach each other. The protocol must reject the messages of a
   * removed server.
   */
  setPeers(): void {}

  send(to: NodeId, message: PeerMessage): void {
    if (this.#life.isAlive) this.#onSend(to, message);
    if (this.events !== null && this.#network.isReachable(this.#port, to)) this.#taken.push({ to, message });
  }

  /** Hands the queued messages to the network. The server may crash between any two of them. */
  flush(): void {
    if (this.#taken.length === 0) return;
    const packets = this.#taken;
    this.#taken = [];
    for (const { to, message } of packets) {
      if (!this.#life.survives()) return;
      this.#network.carry(this.#port, to, message);
    }
  }

  isReachable(peer: NodeId): boolean {
    return this.events !== null && this.#network.isReachable(this.#port, peer);
  }

  stop(): Promise<void> {
    this.events = null;
    if (this.#life.isAlive) this.#network.refresh();
    return Promise.resolve();
  }
}

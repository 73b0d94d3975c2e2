/** The machine of the operator and of the clients, which are no members. It never fails. */

import { askCluster } from '../../../../runtime/node/clients/admin-client.ts';
import type { AdminRequest } from '../../../../runtime/node/clients/admin-protocol.ts';
import { connectIn } from '../../../../runtime/node/clients/connect.ts';
import type { RaftClient } from '../../../../runtime/node/clients/raft-client.ts';
import type { Life } from '../life.ts';
import type { World } from '../world.ts';
import { Program } from './calling-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import { SimulatedMachine } from './simulated-machine.ts';
import type { SimulatedWires } from './simulated-wires.ts';

export const PORTS = { peers: 2380, clients: 2400 };
export const ADMIN_SECRET = 'operator';

export class ClientProgram extends Program<RaftClient> {
  readonly #endpoints: readonly string[];

  /** Create it after the machines of the members. */
  constructor(world: World<HostsPlan>, wires: SimulatedWires) {
    const addresses = world.random.fork('endpoints').sample([...wires.ends.keys()]);
    const endpoints = addresses.map((address) => `${address}:${PORTS.clients}`);
    const machine = new SimulatedMachine(addresses.length, world, wires);
    const environment = machine.boot();
    const id = 'client';
    super({ id, world, environment, life: machine.life as Life }, connectIn(environment, { id, endpoints }));
    this.#endpoints = endpoints;
  }

  /** A further client. */
  connect(id: string, requestTimeoutMs: number, endpoints = this.#endpoints): RaftClient {
    return connectIn(this.environment, { id, endpoints, requestTimeoutMs });
  }

  /** Runs a command of `raftchart admin`. */
  admin<Result>(request: AdminRequest): Promise<Result> {
    const { environment } = this;
    return askCluster({ environment, endpoints: this.#endpoints, secret: ADMIN_SECRET }, request);
  }
}

/** Starts durable actors with a timer and a promise. Every member works on them, and all must finish. */

import { fromPromise, setup } from 'xstate';
import { type Actors, openActorsIn } from '../../../../runtime/actors/actors.ts';
import type { HostProgram } from '../hosts/host-program.ts';
import type { Workload } from '../hosts/workload.ts';

const MAX_THINK_TICKS = 1000;

const errand = setup({ actors: { work: fromPromise(async () => undefined) } }).createMachine({
  id: 'errand',
  initial: 'waiting',
  states: {
    waiting: { after: { 200: 'working' } },
    working: { invoke: { src: 'work', onDone: 'done' } },
    done: { type: 'final' },
  },
});

export class ActorClients {
  readonly #opened = new WeakMap<HostProgram, Actors<typeof errand>>();
  /** By id, whether the start was acknowledged. */
  readonly #started = new Map<string, boolean>();

  constructor(workload: Workload) {
    workload.repeat('actors', MAX_THINK_TICKS, async (program, random) => {
      const id = `${random.next()}`;
      const outcome = await program.call('start an actor', () => this.#actorsOn(program).start(id));
      if (outcome !== 'refused') this.#started.set(id, outcome !== 'unknown');
    });
  }

  /** Resolves when all actors have finished. One whose start has an unknown outcome need not exist. */
  finish(program: HostProgram): Promise<unknown> {
    const finish = async ([id, isAcknowledged]: [string, boolean]) => {
      const actors = this.#actorsOn(program);
      if (isAcknowledged || (await actors.getSnapshot(id)))
        await actors.waitFor(id, ({ status }) => status === 'done');
    };
    return program.call('wait for the actors', async () => {
      // Those of the old cluster go on too. Until then, they may have problems that it has stored. The
      // finished ones are being deleted, because the restore comes a day later.
      if (program.world.plan.isRestored)
        for await (const { id, status } of this.#actorsOn(program).list())
          if (status === 'active') this.#started.set(id, true);
      await Promise.all([...this.#started].map(finish));
    });
  }

  #actorsOn(program: HostProgram): Actors<typeof errand> {
    const known = this.#opened.get(program);
    if (known !== undefined) return known;
    const actors = openActorsIn(program.environment, program.member, errand, {});
    this.#opened.set(program, actors);
    actors.work({ leaseMs: 2000, onError: (error) => program.checkReported(error) });
    return actors;
  }
}

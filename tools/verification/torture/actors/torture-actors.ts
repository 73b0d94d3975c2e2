/** Runs sagas as durable actors, while members and workers are killed, paused and cut off. */

import { readFileSync, writeFileSync } from 'node:fs';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { SAGA_WORKER } from '../../../build/built-program.ts';
import type { Outcome } from '../../workload/store.ts';
import { ClientLoops } from '../client-loops.ts';
import { drive, type Run, type RunOptions, type TortureTest } from '../driver.ts';
import { eventually, poll, RETRY_TIMEOUT_MS, reportedTo } from '../eventually.ts';
import { type WorkerProcess, workerFaults } from '../worker-process.ts';
import type { SagaCalls, SagaWorkerOptions } from './saga-worker.ts';

export interface TortureActorsOptions extends RunOptions {
  /** Four times as many sagas run at once. */
  readonly clientCount: number;
  readonly ignoresConflicts?: boolean;
}

type SagaWorker = WorkerProcess<SagaWorkerOptions, SagaCalls>;

const MEMBERS = ['n1', 'n2', 'n3'];
const CLIENTS = ['client 1', 'client 2'];
const VOTES = ['ann', 'bob', 'eve'];
const EFFECTS_PER_SAGA = 3;

export const tortureActors = (options: TortureActorsOptions) =>
  drive(options, async (run) => {
    const peers = await run.openNetwork(MEMBERS);
    const firstPort = await freePortRun(MEMBERS.length);
    const endpoints = MEMBERS.map((_, at) => `127.0.0.1:${firstPort + at}`);
    const { ignoresConflicts = false } = options;
    const workers = [...MEMBERS, ...CLIENTS].map((id, at): SagaWorker => {
      const listen = endpoints[at];
      const member = listen === undefined ? null : { id, peers, dataDir: run.path(id), clients: { listen } };
      const own = { member, endpoints, effectsPath: run.path('effects.txt'), ignoresConflicts };
      return run.addWorker(id, { path: SAGA_WORKER, options: own });
    });
    return new ActorsTest(run, workers, 4 * options.clientCount);
  });

class ActorsTest implements TortureTest<unknown> {
  readonly #run: Run;
  /** The members come first. Each process is a worker. */
  readonly #workers: readonly SagaWorker[];
  readonly #sagasAtOnce: number;
  readonly #loops = new ClientLoops();
  #started = 0;
  #finished = 0;

  constructor(run: Run, workers: readonly SagaWorker[], sagasAtOnce: number) {
    this.#run = run;
    this.#workers = workers;
    this.#sagasAtOnce = sagasAtOnce;
  }

  async start(): Promise<void> {
    writeFileSync(this.#run.path('effects.txt'), '');
    await this.#run.step('Starting members and clients', async () => {
      await Promise.all(this.#workers.map((worker) => worker.start()));
      await this.#call('the start of the ledger', (worker) => worker.call('count'));
    });
    this.#run.defer(() => this.#loops.stop());
    this.#loops.start(this.#sagasAtOnce, async () => {
      await this.#runSaga(`saga-${this.#started++}`).catch(reportedTo(this.#run.violate));
      return 0;
    });
  }

  injectFaults(): Promise<unknown> {
    const { kill, shutDown, pause, cut } = workerFaults;
    const series = (name: string, targets: readonly SagaWorker[]) => {
      const random = this.#run.random.fork(name);
      const describeProgress = () => `${this.#finished} sagas`;
      return {
        random,
        maxPauseMs: 5000,
        maxFaultMs: 4000,
        pickTarget: () => random.pick(targets),
        describeProgress,
      };
    };
    const ofMembers = { 'kill member': kill, 'pause member': pause, 'cut member': cut };
    const ofClients = { 'kill client': kill, 'pause client': pause, 'drain client': shutDown };
    const hasProgress = () => this.#finished >= this.#sagasAtOnce;
    return Promise.all([
      this.#run.injectFaults(
        { ...series('members', this.#workers.slice(0, 3)), faults: ofMembers },
        hasProgress,
      ),
      this.#run.injectFaults({ ...series('clients', this.#workers.slice(3)), faults: ofClients }),
    ]);
  }

  async checkCluster(): Promise<void> {
    await this.#run.step('Finishing the sagas', () => this.#loops.stop());
    await this.#run.step('Comparing the ledger with the sagas', async () => {
      const isIdle = await poll(RETRY_TIMEOUT_MS, async () => {
        const { tasks, messages } = await this.#call('metrics', (worker) => worker.call('stored'));
        return tasks + messages === 0;
      });
      if (!isIdle) this.#run.violate('Tasks or messages are left after all sagas have finished.');
      const count = await this.#call('a read of the ledger', (worker) => worker.call('count'));
      if (count !== this.#finished)
        this.#run.violate(`The ledger has ${count} of ${this.#finished} messages.`);
    });
  }

  conclude() {
    const runs = readFileSync(this.#run.path('effects.txt'), 'utf8').split('\n').slice(0, -1);
    const pairs = [...new Set(runs)].map((line) => line.split(' '));
    const [effects, keys] = [0, 1].map((column) => new Set(pairs.map((pair) => pair[column])).size);
    if (effects !== pairs.length || keys !== pairs.length)
      this.#run.violate(`${effects} effects have ${keys} keys, in ${pairs.length} combinations.`);
    if (this.#run.violations.length === 0 && effects !== EFFECTS_PER_SAGA * this.#finished)
      this.#run.violate(`${this.#finished} sagas have had ${effects} effects.`);
    return { sagas: this.#finished, effects, runs: runs.length };
  }

  async #runSaga(id: string): Promise<void> {
    const sleepMs = this.#run.random.below(1500);
    const send = (type: string, key: string) =>
      this.#call(`${type} of ${id}`, (one) => one.call('send', id, type, key));
    await this.#call(`the start of ${id}`, (worker) => worker.call('start', { id, sleepMs }));
    // The votes race through different processes, and one of them is sent twice.
    await Promise.all([...VOTES, 'ann'].map((key) => send('vote', key)));
    await send('go', 'go');
    const { votes, sleptMs } = await this.#call(`the end of ${id}`, (worker) => worker.call('result', id));
    if (votes !== VOTES.length) this.#run.violate(`${id} has counted ${votes} of ${VOTES.length} votes.`);
    if (sleptMs < sleepMs) this.#run.violate(`The timer of ${id} fired after ${sleptMs} of ${sleepMs} ms.`);
    this.#finished += 1;
  }

  /** Retries through any process, until one succeeds. After a violation, the processes are gone. */
  #call<Result>(what: string, call: (worker: SagaWorker) => Promise<Outcome<Result>>): Promise<Result> {
    return eventually(what, () =>
      this.#run.until(() => true).then(() => call(this.#run.random.pick(this.#workers))),
    );
  }
}

export const describeActors = ({ sagas, effects, runs }: ReturnType<ActorsTest['conclude']>) => [
  `${sagas} sagas finished; their ${effects} effects ran ${runs} times`,
];

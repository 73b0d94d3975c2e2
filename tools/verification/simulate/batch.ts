/** Runs many seeds on several processes. The number of processes does not change the results. */

import { type ChildProcess, fork } from 'node:child_process';
import { runTasks } from '../../lib/worker-pool.ts';
import { simulatedBug } from '../bugs/all-bugs.ts';
import type { EditedHostSimulator, EditedSimulator } from '../bugs/edited-simulator.ts';
import type { KnownBug } from '../bugs/known-bug.ts';
import type { Settings } from './command-line.ts';
import { simulateHosts } from './hosts/host-simulation.ts';
import { drawHostsPlan } from './hosts/hosts-plan.ts';
import { drawPlan } from './plan.ts';
import { simulate } from './simulation.ts';
import type { Failure, TraceSink } from './world.ts';

/** One run of one seed. */
export interface Task {
  readonly seed: number;
  /** The name of an injected bug, or null. */
  readonly injectedBug: string | null;
}

/** The result of a run. Processes send it to each other, so it is plain data. */
export interface SeedResult extends Task {
  readonly failure: Failure | null;
  readonly ticks: number;
  readonly steps: number;
  readonly commands: number;
  readonly operations: number;
  readonly digest: number;
  readonly branchCounts: readonly number[];
  /** CPU time of this run, including JIT compilation and garbage collection. */
  readonly processorSeconds: number;
}

const edited = new Map<string, Promise<object>>();

/** The simulator with an injected bug, or the unmodified one for null. */
export async function simulatorWith(injectedBug: string | null): Promise<typeof simulate> {
  if (injectedBug === null) return simulate;
  return ((await editedOnce(injectedBug, 'editSimulator')) as EditedSimulator).simulate;
}

async function hostSimulatorWith(injectedBug: string | null): Promise<typeof simulateHosts> {
  if (injectedBug === null) return simulateHosts;
  return ((await editedOnce(injectedBug, 'editHostSimulator')) as EditedHostSimulator).simulateHosts;
}

type Edit = 'editSimulator' | 'editHostSimulator';

function editedOnce(name: string, edit: Edit): Promise<object> {
  const bug = simulatedBug(name);
  const known = edited.get(`${edit} ${name}`) ?? editedSimulator(bug, edit);
  edited.set(`${edit} ${name}`, known);
  return known;
}

/** Imports the generator and the bundler lazily, because they are slow to load. */
async function editedSimulator(bug: KnownBug, edit: Edit): Promise<object> {
  const { register } = await import('tsx/esm/api');
  // The TypeScript loader is needed because the generator imports the edited charts.
  const unregister = register();
  const simulator = await (await import('../bugs/edited-simulator.ts'))[edit](bug);
  await unregister();
  return simulator;
}

type TaskSettings = Pick<Settings, 'ticks' | 'limits'> & Partial<Pick<Settings, 'tracedGroup'>>;

/**
 * Loads the simulator, and returns a function that runs the seed. The two are separate so that loading an
 * edited simulator does not count toward the measured CPU time.
 */
async function prepared({ seed, injectedBug }: Task, settings: TaskSettings, trace: TraceSink) {
  const { ticks, limits, tracedGroup = null } = settings;
  const { hosts, deploys, histories, life, slow, onDisk } = limits;
  if (hosts === undefined && !deploys && !histories && !life && !slow && !onDisk) {
    const run = await simulatorWith(injectedBug);
    return () => run(drawPlan(seed, ticks, limits), { trace });
  }
  const run = await hostSimulatorWith(injectedBug);
  return () => run(drawHostsPlan(seed, ticks, limits), { trace, tracedGroup });
}

export async function runTask(
  task: Task,
  settings: TaskSettings,
  trace: TraceSink = null,
): Promise<SeedResult> {
  const { injectedBug } = task;
  const run = await prepared(task, settings, trace);
  const before = process.cpuUsage();
  const outcome = await run();
  const { user, system } = process.cpuUsage(before);
  const { history, branchCounts, ...rest } = outcome;
  return {
    ...rest,
    injectedBug,
    operations: history.length,
    branchCounts: [...branchCounts],
    processorSeconds: (user + system) / 1_000_000,
  };
}

/** The results are in the order of the tasks. `onResult` gets the number of results so far. */
export async function runBatch(
  tasks: readonly Task[],
  settings: Settings,
  onResult: (done: number) => void,
): Promise<readonly SeedResult[]> {
  const workers = Math.min(settings.workers, Math.ceil(tasks.length / 4));
  if (workers > 1) return runTasks(tasks, { workers, startWorker: () => startWorker(settings), onResult });
  const results: SeedResult[] = [];
  for (const task of tasks) {
    results.push(await runTask(task, settings));
    onResult(results.length);
  }
  return results;
}

/**
 * Most objects of a run live for a few ticks. With a large young generation, the garbage collector copies few
 * of them.
 */
const largeYoungGeneration = '--max-semi-space-size=32';
/**
 * Limits V8's inlining. In batches of about a hundred seeds, inlining into long functions costs more time
 * than it saves, and longer batches gain nothing from it either.
 */
const lessInlining = '--max-inlined-bytecode-size-cumulative=200';
/**
 * Makes V8 collect type feedback from a function's first call, because even functions that run once per seed
 * run a thousand times in a batch.
 */
const watched = '--no-lazy-feedback-allocation';
/**
 * A seed creates thousands of errors whose stacks are not needed. Only workers get this flag, so a replay of
 * a single seed still has stack traces.
 */
const noStackTraces = '--stack-trace-limit=0';

function startWorker({ given }: Settings): ChildProcess {
  const execArgv = [...process.execArgv, largeYoungGeneration, lessInlining, watched, noStackTraces];
  return fork(process.argv[1] as string, [...given, '--worker'], { execArgv });
}

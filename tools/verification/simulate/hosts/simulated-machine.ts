/** One machine: an address, a disk and two clocks. Each process on it gets an `Environment`. */

import type { Environment } from '../../../../runtime/node/system/environment.ts';
import type { SocketOwner } from '../../../../runtime/node/testing/memory-sockets.ts';
import { DEFAULT_LIMITS } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { Life } from '../life.ts';
import { PausableProcess } from '../pausable-process.ts';
import { ClockFault, SimulatedClock } from '../simulated-clock.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import { backupFilesOn, SimulatedDrive, SimulatedFiles } from './simulated-files.ts';
import type { SimulatedWires, WireEnd } from './simulated-wires.ts';

/** How far the wall clock of a healthy machine may be off. */
const MAX_SKEW_MS = 500;

export class SimulatedMachine extends PausableProcess implements WireEnd {
  readonly number: number;
  readonly address: string;
  readonly clockFault: ClockFault;
  readonly drive = new SimulatedDrive();
  hasPower = true;
  /** What the wall clock is ahead. */
  skewMs: number;
  /** Null while no process runs. */
  life: Life | null = null;
  readonly #world: World<HostsPlan>;
  readonly #wires: SimulatedWires;
  #lives = 0;
  #release: () => void = () => undefined;

  constructor(number: number, world: World<HostsPlan>, wires: SimulatedWires) {
    super(world.timeline);
    const random = world.random.fork(`machine/${number}`);
    this.number = number;
    this.address = `127.0.0.${number + 1}`;
    this.clockFault = new ClockFault(1 + world.plan.faultRates.mostDrift * random.pick([-1, 1]));
    this.skewMs = random.between(-MAX_SKEW_MS, MAX_SKEW_MS);
    this.#world = world;
    this.#wires = wires;
    wires.ends.set(this.address, this);
  }

  /** Starts a process. */
  boot(): Environment {
    const world = this.#world;
    const life = new Life(++this.#lives, this, () => this.crash());
    const random = world.random.fork(`machine/${this.number}/${life.number}`);
    const clock = this.#clockOf(
      life,
      new SimulatedClock(world, life, this.clockFault, random.fork('timers')),
      random.fork('jitter'),
    );
    const block = (ticks: number) => this.block(ticks);
    const files = new SimulatedFiles({ world, life, block, drive: this.drive, random: random.fork('files') });
    const owner: SocketOwner = { host: this.address, defer: clock.defer, survives: () => life.survives() };
    const randomBytes = (count: number) =>
      Buffer.from(Array.from({ length: count }, () => random.below(256)));
    this.life = life;
    this.hasPower = true;
    this.#release = () => {
      files.end(this.hasPower);
      this.#wires.sockets.end(owner, this.hasPower);
    };
    return {
      clock,
      backgroundClock: clock,
      random: () => random.fraction(),
      randomBytes,
      randomUUID: () => randomBytes(16).toString('hex'),
      network: this.#wires.sockets.networkOf(owner),
      files,
      backupFiles: backupFilesOn(files),
      // A machine runs one process at a time.
      lockDirectory: () => ({ release: () => undefined }),
      printError: () => undefined,
      // The simulated addresses are loopback ones, but stand for a network.
      limits: { log: world.plan.logLimits, transport: { maxLoopbackBackoffMs: DEFAULT_LIMITS.maxBackoffMs } },
    };
  }

  /** Kills the process immediately, even between two effects of one step. */
  crash(): void {
    if (this.life === null) return;
    this.life.isAlive = false;
    this.#release();
    this.life = null;
    this.dropBacklog();
    this.resumeNow();
  }

  /** Call this from a task of the process that takes so long. Its clock shows that at once. */
  block(ticks: number): void {
    const { tick } = this.#world.timeline;
    if (this.life === null || ticks === 0) return;
    this.life.busyUntilTick = Math.max(this.life.busyUntilTick, tick) + ticks;
    this.pause(this.life.busyUntilTick - tick);
  }

  /** A process that blocks goes on doing so, because its clock is already at the end of that. */
  override resumeNow(): void {
    super.resumeNow();
    this.pause(Math.max(0, (this.life?.busyUntilTick ?? 0) - this.#world.timeline.tick));
  }

  #clockOf(life: Life, clock: SimulatedClock, random: SeededRandom): Environment['clock'] {
    const { timeline, plan } = this.#world;
    const blockedMs = () => Math.max(0, life.busyUntilTick - timeline.tick) * this.clockFault.rate;
    return {
      nowMs: () => clock.nowMs(),
      unixMs: () => plan.startUnixMs + timeline.tick + this.skewMs,
      // With exact timers, a heartbeat could coincide with every check whether its group is idle.
      startTimer: (delayMs, fire) =>
        clock.startTimer(blockedMs() + delayMs + Number(random.chance(0.1)), fire),
      defer: (task) => clock.defer(task),
    };
  }
}

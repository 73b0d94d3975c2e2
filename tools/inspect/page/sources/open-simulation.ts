/** Opens simulations: clusters of the generated core in the browser, with a simulated network and disks. */

import { Playground } from '../../playground/playground.ts';
import type { TracedMoment } from '../../protocol/inspection.ts';
import { Timeline } from '../../timeline/timeline.ts';
import type { Source } from '../view-state.ts';
import { editedSpec, isPlaying, prefersReducedMotion, source } from '../view-state.ts';
import { showSource } from './source.ts';

/** `make` creates a playground that sends its moments to `onMoment`. */
export function openSimulation(
  about: Partial<Source>,
  make: (onMoment: (message: TracedMoment) => void, timeline: Timeline) => Playground,
): void {
  const timeline = new Timeline();
  const playground = make((message) => timeline.take(message), timeline);
  // A fork remembers its tour, so that the user can return to it.
  const tour = about.isFork === true ? source.value?.tour : undefined;
  showSource({ kind: 'simulation', playground, tour, ...about }, timeline);
}

/** Opens a cluster that waits for more commands. Throws ScenarioError. */
export function simulate(commands: readonly string[]): void {
  const spec = editedSpec.value;
  openSimulation({ spec }, (onMoment) => {
    const playground = new (spec?.Playground ?? Playground)({ onMoment });
    for (const command of commands) playground.perform(command);
    return playground;
  });
}

/** The run begins shortly before the first election, so that something happens at once. */
const BEFORE_ELECTION_MS = 12;
/** Enough for an election and two puts. */
const MAX_EVENTS = 400;

/**
 * Opens a self-running cluster with a client. For users who prefer reduced motion, it is paused at a moment
 * with a leader and committed values.
 */
export function openRunningCluster(): void {
  const isStill = prefersReducedMotion();
  const spec = editedSpec.value;
  openSimulation({ spec }, (onMoment) => {
    const playground = new (spec?.Playground ?? Playground)({ onMoment, hasClient: true });
    playground.perform('cluster n1 n2 n3 n4 n5');
    // With reduced motion, runs ahead to a step in which the leader applies a value and responds to the
    // client, because that step has an instructive explanation.
    const isReady = () => playground.servers.some(({ machine }) => machine.length >= 2);
    for (let count = 0; isStill && count < MAX_EVENTS && !isReady(); count += 1) playground.next();
    const { upcoming, nowMs } = playground;
    if (!isStill && upcoming !== null) playground.advance(upcoming.atMs - nowMs - BEFORE_ELECTION_MS);
    return playground;
  });
  isPlaying.value = !isStill;
}

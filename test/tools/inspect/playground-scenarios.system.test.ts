import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { describe, expect, test } from 'vitest';
import type { Playground } from '../../../tools/inspect/playground/playground.ts';
import { readTour } from '../../../tools/inspect/playground/tours.ts';
import type { TracedMoment, TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { ClusterCheck } from '../../../tools/trace/cluster-check.ts';
import { TraceValidator } from '../../../tools/trace/trace-validator.ts';
import { leadersIn, played } from './recorded-playground.ts';

const folder = new URL('../../spec/scenarios/', import.meta.url);
const scenarios = readdirSync(folder).filter((name) => name.endsWith('.scenario.txt'));
const textOf = (name: string) => readFileSync(new URL(name, folder), 'utf8');

/** The playground lists them when it refuses a timer that does not run. */
function runningTimersOf(playground: Playground, id: string): readonly string[] {
  try {
    playground.perform(`timeout ${id} probeRetry/none`);
    return [];
  } catch (cause) {
    const [, names = ''] = /running, but (.*)\.$/.exec(String(cause)) ?? [];
    return names === '' ? [] : names.split(', ').sort();
  }
}

/** Without sentences, and without the lines that are only for tours. */
const commandsAndTraces = (text: string) =>
  text
    .split('\n')
    .filter((line) => line !== '' && !/^(#|point|task|hint|because) ?/.test(line))
    .join('\n');

describe('scenarios in a playground', () => {
  test.each(scenarios)('a scenario plays to its end, and its script is the file again: %s', (name) => {
    const text = textOf(name);
    const { title, steps, task } = readTour(name, text);
    const { playground } = played([]);

    playground.addStory(title);
    for (const { caption, commands } of steps) {
      if (caption !== '') playground.addStory(caption);
      for (const command of commands) playground.perform(command);
    }
    expect(playground.holds(task?.conditions ?? [() => false])).toBe(false);
    for (const command of task?.solution ?? []) playground.perform(command);

    // The trace would also have a violation.
    expect(commandsAndTraces(playground.script())).toBe(commandsAndTraces(text));
    expect(playground.holds(task?.conditions ?? [])).toBe(true);
    expect(playground.script()).toContain(`# ${title}\n`);
  });

  test.each(scenarios)('the timers that the chart has started run, and no others: %s', (name) => {
    const { steps } = readTour(name, textOf(name));

    const { playground } = played(steps.flatMap(({ commands }) => commands));

    for (const { id, timers } of playground.servers.filter(({ isRunning }) => isRunning)) {
      const names = timers.map(({ timer }) => timer).sort();
      expect(runningTimersOf(playground, id)).toEqual(names);
    }
  });
});

describe('the moments of a playground', () => {
  /** The lines in the moments, by server. */
  function linesIn(moments: readonly TracedMoment[]): ReadonlyMap<string, readonly TraceLine[]> {
    const traces = new Map<string, TraceLine[]>();
    for (const one of moments) {
      if (one.type === '@raftchart.note') continue;
      traces.set(one.server, [...(traces.get(one.server) ?? []), ...one.lines]);
    }
    return traces;
  }

  test('contain a valid trace of each server, with crashes and snapshots', () => {
    const { playground, moments } = played(['cluster n1 n2 n3 compacting 3 keeping 1 pieces 10']);
    for (let round = 0; round < 12; round += 1) {
      playground.advance(400);
      const [leader] = leadersIn(playground);
      if (leader !== undefined) playground.perform(`propose ${leader} "${round}"`);
      if (round % 4 === 1) playground.perform(`crash n${1 + (round % 3)} losing unsynced`);
      if (round % 4 === 3) playground.perform(`restart n${1 + ((round - 2) % 3)}`);
    }
    const cluster = new ClusterCheck();

    const steps = [...linesIn(moments)].map(([server, lines]) => {
      const validator = new TraceValidator(server, cluster);
      for (const [position, line] of lines.entries()) validator.take(line, position + 1);
      return validator.figures.steps;
    });

    expect(Math.min(...steps.slice(0, 3))).toBeGreaterThan(100);
    expect(playground.commands.some((one) => one.startsWith('snapshotted'))).toBe(true);
    expect(playground.violations).toEqual([]);
  });

  test('need only code that runs in a browser', async () => {
    const entry = fileURLToPath(new URL('../../../tools/inspect/playground/playground.ts', import.meta.url));

    const { errors, metafile } = await build({
      entryPoints: [entry],
      bundle: true,
      write: false,
      platform: 'browser',
      format: 'esm',
      metafile: true,
      logLevel: 'silent',
    });

    expect(errors).toEqual([]);
    expect(Object.keys(metafile.inputs).filter((path) => path.startsWith('runtime/node/'))).toEqual([]);
  });
});

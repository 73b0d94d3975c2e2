import { expect, it } from 'vitest';
import { judgeSimulation } from '../../../../tools/verification/verify/safety/judge-simulation.ts';

const failure = (id: string) => ({
  id,
  seed: 3,
  atTick: 50,
  server: 'n1',
  seen: `It breaks ${id}.`,
  replay: 'npm …',
});

const outcomeOf = (output: string) => ({ name: 'simulation', isPassed: false, seconds: 1, output });

const outcome = (...ids: string[]) => outcomeOf(JSON.stringify({ failures: ids.map(failure), shrunk: null }));

it('a request that stays open is a difference, not a violation', () => {
  const { violation, brokenRules } = judgeSimulation(outcome('I19'));

  expect(violation).toBeNull();
  expect(brokenRules).toEqual(['Every request is answered when nothing fails any more.']);
});

it('a violation is reported with the command that replays it', () => {
  const { violation } = judgeSimulation(outcome('I19', 'I1'));

  expect(violation?.[0]).toBe('In a simulated cluster, after 50 ms on n1: It breaks I1.');
  expect(violation?.join('\n')).toContain('npm …');
});

it('a simulator that fails without naming a failure does not pass', () => {
  expect(judgeSimulation(outcome()).violation).not.toBeNull();
});

it('a simulator that crashes counts as a violation', () => {
  expect(judgeSimulation(outcomeOf('TypeError: x\n')).violation).toEqual(['TypeError: x']);
});

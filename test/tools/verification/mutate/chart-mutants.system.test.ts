import { expect, test } from 'vitest';
import { Source } from '../../../../tools/verification/bugs/syntax.ts';
import { chartMutants } from '../../../../tools/verification/mutate/chart/chart-mutants.ts';
import { distinct } from '../../../../tools/verification/mutate/mutant.ts';

const path = 'spec/machines/door.machine.ts';
const chart = `const closed = door.createStateConfig({
  entry: ['lock', 'ring'],
  on: {
    Knock: [
      /** A visitor with a key. */
      { guard: and(['hasKey', not('isLate')]), target: 'open' },
      { actions: 'ring' },
    ],
  },
});

export const doorMachine = door.createMachine({
  id: 'door',
  initial: 'closed',
  states: { closed, open: { after: { draught: { target: 'closed', reenter: true } } } },
  on: { Alarm: { guard: 'isLate', actions: 'ring' } },
});
`;

const source = new Source(path, chart);
const mutants = distinct(chartMutants([source]), { [path]: chart });
const textOf = (id: string) => mutants.find((mutant) => mutant.id === `chart: ${id}`)?.texts[path];

test('a chart has mutants of its guards, targets, actions, branches and initial state', () => {
  expect(mutants.map(({ id }) => id.replace('chart: ', ''))).toEqual([
    "closed on Knock if hasKey and not(isLate): guard 'hasKey' dropped",
    "closed on Knock if hasKey and not(isLate): guard 'hasKey' negated",
    "closed on Knock if hasKey and not(isLate): guard not('isLate') dropped",
    "closed on Knock if hasKey and not(isLate): guard not('isLate') negated",
    'closed on Knock if hasKey and not(isLate): whole guard dropped',
    'closed on Knock if hasKey and not(isLate): target open becomes closed',
    'closed on Knock if hasKey and not(isLate): target open dropped',
    'closed on Knock if hasKey and not(isLate): branch dropped',
    'closed on Knock if hasKey and not(isLate): tried after the next branch',
    "closed on Knock: actions 'ring' dropped",
    "closed on Knock: actions 'ring' doubled",
    'closed on Knock: enters closed anew',
    'closed on Knock: branch dropped',
    "door on Alarm if isLate: guard 'isLate' dropped",
    "door on Alarm if isLate: guard 'isLate' negated",
    "door on Alarm if isLate: actions 'ring' dropped",
    "door on Alarm if isLate: actions 'ring' doubled",
    'door on Alarm if isLate: enters the machine anew',
    'door on Alarm if isLate: transition dropped',
    'door on Alarm if isLate: not in closed',
    'open after draught: target closed becomes open',
    'open after draught: target closed dropped',
    'open after draught: reenter dropped',
    'open after draught: transition dropped',
    "closed: entry 'lock' dropped",
    "closed: entry 'lock' doubled",
    "closed: entry 'lock' and 'ring' swapped",
    "closed: entry 'ring' dropped",
    "closed: entry 'ring' doubled",
    'door: starts in open',
  ]);
});

test('a mutant changes only the part of the text that its id names', () => {
  expect(textOf("closed on Knock if hasKey and not(isLate): guard not('isLate') dropped")).toBe(
    chart.replace("and(['hasKey', not('isLate')])", "'hasKey'"),
  );
  expect(textOf('open after draught: reenter dropped')).toBe(chart.replace(', reenter: true', ''));
  expect(textOf('closed on Knock if hasKey and not(isLate): target open becomes closed')).toBe(
    chart.replace("target: 'open'", "target: '#door.closed'"),
  );
});

test('an additional branch without actions switches off an inherited transition in one role', () => {
  expect(textOf('door on Alarm if isLate: not in closed')).toBe(
    chart.replace('on: {\n    Knock', "on: { Alarm: { guard: 'isLate' },\n    Knock"),
  );
});

test('a chart in several files has the same mutants as in a single file', () => {
  const at = chart.indexOf('export const');
  const rest = new Source('spec/machines/rest.ts', chart.slice(at));
  const parts = [new Source(path, chart.slice(0, at)), rest];

  const ids = [...chartMutants(parts)].map(({ id }) => id);
  const shadowed = [...chartMutants(parts)].find(({ id }) => id.endsWith('not in closed'));

  expect(ids).toEqual(expect.arrayContaining(mutants.map(({ id }) => id)));
  expect(shadowed).toMatchObject({
    path,
    texts: { [path]: expect.stringContaining("Alarm: { guard: 'isLate' }") },
  });
});

test('a mutant has the line of its change, and the rules of its transition', () => {
  const mutant = mutants.find(({ id }) =>
    id.endsWith("Knock if hasKey and not(isLate): guard 'hasKey' dropped"),
  );

  expect(mutant).toMatchObject({ line: 6, span: [6, 6], rules: ['hasKey', 'isLate', 'open'] });
});

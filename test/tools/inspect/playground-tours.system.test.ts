import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { guidedTours, tourTitles } from '../../../tools/inspect/playground/tour-titles.ts';
import { readTour } from '../../../tools/inspect/playground/tours.ts';
import { readTours } from './read-tours.ts';

const folder = new URL('../../spec/scenarios/', import.meta.url);
const texts = Object.fromEntries(
  readdirSync(folder)
    .filter((name) => name.endsWith('.scenario.txt'))
    .map((name) => [`../../../test/spec/scenarios/${name}`, readFileSync(new URL(name, folder), 'utf8')]),
);

describe('tours', () => {
  test('a tour has the title of its scenario and a step for each sentence', () => {
    const script = [
      '# A title',
      '',
      '# One sentence',
      '# goes on.',
      'cluster n1',
      '    n1: down => follower.silent',
      'elect n1',
      '',
      '# Another one.',
      'settle',
      '',
    ].join('\n');

    const tour = readTour('some/where/a-story.scenario.txt', script);

    expect(tour).toEqual({
      name: 'a-story',
      title: 'A title',
      steps: [
        {
          caption: 'One sentence goes on.',
          commands: ['cluster n1', 'elect n1'],
          targets: [],
          shownAfter: null,
        },
        { caption: 'Another one.', commands: ['settle'], targets: [], shownAfter: null },
      ],
      task: null,
    });
  });

  test('a scenario without comments is one step without a sentence', () => {
    const tour = readTour('bare.scenario.txt', 'cluster n1\nsettle\n');

    expect(tour).toEqual({
      name: 'bare',
      title: 'bare',
      steps: [{ caption: '', commands: ['cluster n1', 'settle'], targets: [], shownAfter: null }],
      task: null,
    });
  });

  test('a step points at parts of the page, notes are not told, and the last step is a task', () => {
    const script = [
      '# A title',
      '',
      'cluster n1 n2',
      '# A note.',
      'settle',
      '',
      ...[
        '# n1 leads.',
        'point at the election of n1, n1->n2, entry 1 of n2, the chart',
        'elect n1',
        'settle',
        '',
      ],
      '# It sends heartbeats.',
      'heartbeat n1',
      'point at n1',
      'settle',
      '',
      ...[
        '# Make n2 the leader.',
        'task n2 leads',
        'hint while n2 is down: Start it.',
        'hint Try it.',
        'because It is so.',
        'elect n2',
        'settle',
      ],
    ].join('\n');

    const { steps, task } = readTour('a.scenario.txt', script);

    expect(steps).toEqual([
      { caption: '', commands: ['cluster n1 n2', 'settle'], targets: [], shownAfter: null },
      {
        caption: 'n1 leads.',
        commands: ['elect n1', 'settle'],
        targets: [
          { kind: 'election', server: 'n1' },
          { kind: 'link', from: 'n1', to: 'n2' },
          { kind: 'entry', server: 'n2', index: 1 },
          { kind: 'chart' },
        ],
        shownAfter: null,
      },
      {
        caption: 'It sends heartbeats.',
        commands: ['heartbeat n1', 'settle'],
        targets: [{ kind: 'server', server: 'n1' }],
        shownAfter: 1,
      },
    ]);
    expect(task).toMatchObject({
      caption: 'Make n2 the leader.',
      because: 'It is so.',
      hints: [{ text: 'Start it.' }, { text: 'Try it.', conditions: [] }],
      solution: ['elect n2', 'settle'],
    });
  });

  test('an invalid scenario is refused with its position', () => {
    expect(() => readTour('a.scenario.txt', '# A title\nelekt n1')).toThrow('a.scenario.txt:2: No command');
  });

  test('all scenarios are tours, and the guided ones come first, in the order of the paper', () => {
    const tours = readTours(texts);

    expect(tours).toHaveLength(Object.keys(texts).length);
    expect(tours.slice(0, guidedTours.length).map(({ name }) => name)).toEqual(guidedTours);
  });

  test.each(guidedTours)('a guided tour has short sentences, a citation and a task: %s', (name) => {
    const tour = readTours(texts).find((one) => one.name === name);

    expect(tour?.title).toBe(tourTitles[name]);
    const captions = tour?.steps.map(({ caption }) => caption) ?? [];
    const told = captions.filter((caption) => caption !== '');
    expect(captions[0]).toBe('');
    expect(told).toEqual(captions.slice(1));
    expect(told.length).toBeGreaterThan(3);
    expect(told.length).toBeLessThan(9);
    for (const caption of [...told, tour?.task?.caption ?? '']) {
      expect(caption.length).toBeLessThan(140);
      expect(caption.match(/[.?!](?= |$)/g)).toHaveLength(1);
    }
    expect([tour?.title, ...told].join(' ')).toMatch(/§|Figure/);
    // The last hint always applies.
    expect(tour?.task?.hints.at(-1)).toMatchObject({ conditions: [] });
    expect(tour?.task?.because).not.toBe('');
  });
});

import { describe, expect, test } from 'vitest';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { situationAt } from '../../../tools/inspect/playground/situation.ts';
import { nextSuggestion, readingMs, suggestionFor } from '../../../tools/inspect/playground/suggestion.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';

const nothing = { isNewLeader: false, isMinority: false };
const ledTwice = { isNewLeader: true, isMinority: false };
const everything = { isNewLeader: true, isMinority: true };

function situationAfter(commands: readonly string[]) {
  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (one) => timeline.take(one) });
  for (const command of ['cluster n1 n2 n3 n4 n5', ...commands]) playground.perform(command);
  const run = new RunHistory(timeline);
  run.update();
  return situationAt(timeline, run, timeline.last);
}

/** What the page says after these commands. */
const saidAfter = (commands: readonly string[], seen = nothing, isPlaying = true) =>
  suggestionFor(situationAfter(commands), seen, isPlaying);

const elected = ['elect n1', 'settle'];
const replaced = [...elected, 'crash n1', 'elect n2', 'settle'];

describe('the sentences of the opening page', () => {
  test.each([
    ['before the first election', [], nothing, 'keep the same log. A majority of them elects a leader.'],
    ['with a leader', elected, nothing, 'n1 leads, because a majority has voted for it. Kill it'],
    [
      'after a crash',
      [...elected, 'crash n1'],
      nothing,
      'n1 has stopped. Without its heartbeats, the others elect a new leader.',
    ],
    ['after a pause', [...elected, 'pause n1'], nothing, 'n1 has stopped'],
    [
      'with a new leader',
      replaced,
      ledTwice,
      'n2 leads now, because a majority has voted for it. Kill n3 and n4,',
    ],
    ['with one server too many', [...replaced, 'crash n3'], ledTwice, 'Kill n4,'],
    [
      'with a leader of a minority',
      [...replaced, 'crash n3', 'crash n4'],
      ledTwice,
      'n2 reaches only n5: two of five are not a majority, so it cannot commit. No other server reaches a majority either.',
    ],
    [
      'with a leader that is cut off',
      [...elected, 'partition n1 | n2 n3 n4 n5'],
      nothing,
      'n1 reaches no other server, so it cannot commit. The others elect a new leader.',
    ],
    [
      'without a majority',
      [...replaced, 'crash n3', 'crash n2'],
      everything,
      'Two of five servers are not a majority: they can neither elect a leader nor commit. Start or resume n1.',
    ],
    [
      'without any server',
      [...replaced, 'crash n3', 'crash n2', 'crash n4', 'crash n5'],
      everything,
      'No server is running. Start or resume n1.',
    ],
    [
      'with a majority again',
      [...replaced, 'crash n3', 'crash n2', 'restart n1'],
      everything,
      'Three of five servers are a majority, and can elect a leader again.',
    ],
  ])('are true %s', (_, commands, seen, text) => {
    expect(saidAfter(commands, seen).text).toContain(text);
  });

  test('name the server on which the user should act', () => {
    expect(saidAfter(elected).server).toBe('n1');
    expect(saidAfter(replaced, ledTwice).server).toBe('n3');
    expect(saidAfter([...replaced, 'crash n3', 'crash n2'], everything).server).toBe('n1');
  });

  test('ask the last question when the others are answered', () => {
    expect(saidAfter(replaced, everything)).toMatchObject({
      text: expect.stringContaining('Its first entry commits the older ones with it') as string,
      tour: 'figure-8',
    });
  });

  test('say how the time goes on if it stands still', () => {
    expect(saidAfter([...elected, 'crash n1'], nothing, false).text).toContain('Press play');
  });
});

describe('a sentence of the opening page', () => {
  const next = (commands: readonly string[], seen = nothing) => ({
    suggestion: saidAfter(commands, seen),
    situation: situationAfter(commands),
  });
  const stopped = next([...elected, 'crash n1']);
  const endMs = 100 + readingMs(stopped.suggestion.text);

  test('stays until it can have been read, although a new leader is elected', () => {
    const shown = nextSuggestion(undefined, stopped, 100);
    const led = next(replaced, ledTwice);

    expect(nextSuggestion(shown, led, endMs - 1)).toBe(shown);
    expect(nextSuggestion(shown, led, endMs)).toEqual({ ...led, sinceMs: endMs });
  });

  test('follows an action of the user at once', () => {
    const shown = nextSuggestion(undefined, stopped, 100);
    const fewer = next([...elected, 'crash n1', 'crash n2', 'crash n3'], everything);

    expect(nextSuggestion(shown, fewer, 101)).toEqual({ ...fewer, sinceMs: 101 });
  });
});

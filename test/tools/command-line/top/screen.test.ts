/** `raftchart top` redraws its lines in place, and restores the terminal. */

import { describe, expect, it } from 'vitest';
import { Screen } from '../../../../tools/command-line/top/screen.ts';

describe('the screen', () => {
  function terminal(rows = 24) {
    const calls: (string | boolean)[] = [];
    let read = (_keys: string) => {};
    const output = { rows, write: (text: string) => calls.push(text) };
    const input = {
      setRawMode: (isRaw: boolean) => calls.push(isRaw),
      setEncoding: () => {},
      on: (_event: 'data', take: typeof read) => {
        read = take;
      },
      off: () => {},
      resume: () => {},
      pause: () => {},
    };
    return { calls, output, input, press: (keys: string) => read(keys) };
  }

  it('draws in place, and restores the terminal once when it is closed', () => {
    const { calls, output, input } = terminal();
    const listeners = process.listenerCount('exit');
    const screen = new Screen(output, input, () => {});

    screen.open();
    screen.draw(['one', 'two']);
    screen.close();
    screen.close();

    expect(calls).toEqual([
      '\x1b[?1049h\x1b[?25l',
      true,
      '\x1b[H\x1b[Kone\n\x1b[Ktwo\n\x1b[J',
      false,
      '\x1b[?25h\x1b[?1049l',
    ]);
    expect(process.listenerCount('exit')).toBe(listeners);
  });

  it('draws only the lines that fit, because more would scroll', () => {
    const { calls, output } = terminal(3);

    new Screen(output, null, () => {}).draw(['one', 'two', 'three', 'four']);

    expect(calls).toEqual(['\x1b[H\x1b[Kone\n\x1b[Ktwo\n\x1b[J']);
  });

  it('calls back for q and Ctrl-C, and for no other key', () => {
    const { output, input, press } = terminal();
    let quits = 0;
    const screen = new Screen(output, input, () => {
      quits += 1;
    });
    screen.open();

    for (const key of ['x', '\x1b[A', 'q', '\x03']) press(key);
    screen.close();

    expect(quits).toBe(2);
  });
});

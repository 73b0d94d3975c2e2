import { expect, it } from 'vitest';
import { StatusLine } from '../../../../tools/lib/terminal/status-line.ts';

function written(isTTY: boolean, use: (line: StatusLine) => void): string {
  let text = '';
  const write = (more: string | Uint8Array) => {
    text += String(more);
    return true;
  };
  use(new StatusLine({ isTTY, write }));
  return text;
}

it('a terminal has one line, which is erased before other output', () => {
  const text = written(true, (line) => {
    line.show('looking for harm: 1 %');
    line.show('looking for harm: 2 %');
    line.clear();
    line.clear();
  });

  expect(text).toBe('\r\u001B[2Klooking for harm: 1 %\r\u001B[2K');
});

it('a file gets no line from a short search', () => {
  expect(written(false, (line) => line.show('looking for harm: 1 %'))).toBe('');
});

import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { framesOf } from '../../../../tools/lib/stack-frames.ts';

const path = '/Raft [copy] (1)/spec/log.ts';

it.each([
  `append (${path}:3:7)`,
  `${path}:3:7`,
  `async ${pathToFileURL(path)}?version=2:3:7`,
  `Object.append [as add] (${pathToFileURL(path)}:3:7)`,
])('reads the frame `at %s`', (frame) => {
  const error = Object.assign(new Error(), {
    stack: `Error\n    at JSON.parse (<anonymous>)\n    at ${frame}`,
  });

  expect(framesOf(error)).toEqual([{ path, line: 3, column: 7 }]);
});

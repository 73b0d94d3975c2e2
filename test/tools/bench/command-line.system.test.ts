import { expect, test } from 'vitest';
import { readCommandLine } from '../../../tools/bench/command-line.ts';

test.each([
  [['--restart'], { name: 'restart', count: 1_000_000 }, false],
  [['--restart', '--json', '20'], { name: 'restart', count: 20 }, true],
  [['--catch-up', '30'], { name: 'catch-up', count: 30 }, false],
  [['--blocked'], { name: 'blocked', count: 100_000 }, false],
  [['--etcd', '--quick'], { name: 'etcd', count: 3 }, false],
  [['--compare', '../other'], { name: 'compare', count: 5 }, false],
  [['--etcd', '4', '--compare', '../other'], { name: 'etcd', count: 4 }, false],
  [['--machines', '--against', '0d10d03f'], { name: 'machines', count: 5 }, false],
  [['--json'], null, true],
])('%j is accepted in any order', (words, single, isJson) => {
  expect(readCommandLine(words)).toMatchObject({ single, isJson });
});

test.each([
  [['--restrat'], /unknown option '--restrat'/],
  [['--restart', 'x'], /--restart takes a whole number of at least 1, and not "x"/],
  [['--restart', '0'], /--restart takes a whole number of at least 1, and not "0"/],
  [['--restart', '--watched'], /Choose one of --restart and --watched/],
  [['--compare', '../other', '--watched'], /Choose one of --watched and --compare/],
  [['--etcd', '--clients', '1,x'], /--clients takes a whole number of at least 1, and not "x"/],
  [['--watched', '5', '6'], /too many arguments/],
  [['--against', '0d10d03f'], /--against belongs to --machines/],
  [['--keys', '--load-client', 'go'], /--load-client belongs to --etcd and --compare/],
  [['--etcd', '--load-client', 'rust'], /Allowed choices are go, node/],
  [['5'], /"5" belongs to no flag/],
])('%j is refused before anything is measured', (words, reason) => {
  expect(() => readCommandLine(words)).toThrow(reason);
});

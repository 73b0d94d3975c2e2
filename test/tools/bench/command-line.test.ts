import { expect, test } from 'vitest';
import { readCommandLine } from '../../../tools/bench/command-line.ts';

test.each([
  [['--groups'], { name: 'groups', count: 1000 }, false],
  [['--groups', '--json', '20'], { name: 'groups', count: 20 }, true],
  [['--blocked'], { name: 'blocked', count: 100_000 }, false],
  [['--etcd', '--quick'], { name: 'etcd', count: 3 }, false],
  [['--compare', '../other'], { name: 'compare', count: 5 }, false],
  [['--etcd', '4', '--compare', '../other'], { name: 'etcd', count: 4 }, false],
  [['--machines', '--against', 'HEAD~'], { name: 'machines', count: 5 }, false],
  [['--edit-loop', '2', '--against', 'HEAD~'], { name: 'edit-loop', count: 2 }, false],
  [['--json'], null, true],
])('%j is accepted in any order', (words, single, isJson) => {
  expect(readCommandLine(words)).toMatchObject({ single, isJson });
});

test.each([
  [['--gruops'], /unknown option '--gruops'/],
  [['--groups', 'x'], /--groups takes a whole number of at least 1, and not "x"/],
  [['--groups', '0'], /--groups takes a whole number of at least 1, and not "0"/],
  [['--groups', '--blocked'], /Choose one of --blocked and --groups/],
  [['--compare', '../other', '--blocked'], /Choose one of --blocked and --compare/],
  [['--etcd', '--clients', '1,x'], /--clients takes a whole number of at least 1, and not "x"/],
  [['--blocked', '5', '6'], /too many arguments/],
  [['--against', 'HEAD~'], /--against belongs to --machines/],
  [['--snapshots', '1000'], /--snapshots belongs to --blocked/],
  [['--groups', '--load-client', 'go'], /--load-client belongs to --etcd and --compare/],
  [['--etcd', '--load-client', 'rust'], /Allowed choices are go, node/],
  [['5'], /"5" belongs to no flag/],
])('%j is refused before anything is measured', (words, reason) => {
  expect(() => readCommandLine(words)).toThrow(reason);
});

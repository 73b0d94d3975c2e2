/** A command line or unit for etcd needs no `serve`. */

import { expect, it } from 'vitest';
import { withImpliedCommand } from '../../../tools/command-line/implied-command.ts';

it.each([
  [['--name=n1'], {}],
  [['-name', 'n1'], {}],
  [[], { ETCD_DATA_DIR: 'data' }],
])('%j with %j starts a server', (words, variables) => {
  expect(withImpliedCommand(words, variables)).toEqual(['serve', ...words]);
});

it.each([
  [[], { ETCD_NAME: '', ETCDCTL_API: '3' }],
  [['--help'], { ETCD_NAME: 'n1' }],
  [['--version'], { ETCD_NAME: 'n1' }],
  [['snapshot', 'restore', '--name=n1'], { ETCD_NAME: 'n1' }],
])('%j with %j does not', (words, variables) => {
  expect(withImpliedCommand(words, variables)).toEqual(words);
});

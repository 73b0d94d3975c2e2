/** The command still draws traces in the three formats of the first release. */

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { drawn } from './drawn-trace.ts';

const released = (name: string) => fileURLToPath(new URL(`../released/${name}.ndjson`, import.meta.url));

it('a trace of the simulator with a crash is drawn', async () => {
  const rows = await drawn([released('simulator-crash')], { to: { step: 10 } });

  expect(rows).toEqual([
    '   step    seconds  n1    n2    n3',
    '                    │     │     │  fault: damage of n2 for 15',
    '      1      0.002  │     ■     │  crashes',
    '      2      0.002  □           │  starts  ⇒ follower, term 0, log 0, commit 0',
    '      3      0.002  │           □  starts  ⇒ follower, term 0, log 0, commit 0',
    '      4      0.017  ●           │  ClientProposal 1+1',
    '      5      0.017  ●           │  ClientProposal 2+1',
    '      6      0.034  ●           │  ClientProposal 3+1',
    '      7      0.046  │           ◆  electionTimeout  ⇒ preCandidate',
    '                    │      ✕╌╌╌╌┤  PreVoteRequest t1 last 0@0 (never arrives)',
    '      8      0.047  ◀─────┼─────┤  PreVoteRequest t1 last 0@0',
    '      9      0.048  ◀─────┼─────┤  PreVoteRequest t1 last 0@0 (again)',
    '     10      0.050  ├─────┼─────▶  PreVoteResponse t1 yes (sent in 8)  ⇒ candidate, term 1, votes for n3',
  ]);
});

it('a trace of the simulator with a violation is drawn', async () => {
  const rows = await drawn([released('simulator-failure')], { from: { step: 29 } });

  expect(rows.slice(1)).toEqual([
    '     29      0.051  ├─────┼─────▶  RequestVoteRequest t1 last 0@0 (sent in 23)  ⇒ votes for n1',
    expect.stringContaining('VIOLATION I6 on n3: term and vote never regress'),
  ]);
});

it('a trace of the explorer is drawn', async () => {
  const rows = await drawn([released('explorer')], { width: 130 });

  expect(rows).toEqual([
    '   step  n1    n2',
    '      1  ◆     │  ElectionRequested  ⇒ candidate, term 1, votes for n1, log 0, commit 0',
    expect.stringMatching(/^ {6}2 {2}├─────▶ .* ⇒ follower, term 1, votes for n1, log 0, commit 0$/),
    '      3  ◀─────┤  RequestVoteResponse term 1, granted  ⇒ leader, log 1',
    '      4  ├─────▶  AppendEntriesRequest term 1, after 0@0: 1 entry; commit 0  ⇒ log 1, commit 1',
    expect.stringContaining('VIOLATION I8 on n2'),
  ]);
});

it('the traces of three servers are merged by their clocks', async () => {
  const rows = await drawn(['server-n1', 'server-n2', 'server-n3'].map(released), { to: { step: 11 } });

  expect(rows.slice(4)).toEqual([
    '      4      0.001  ◆     │     │  ElectionRequested  ⇒ candidate, term 1, votes for n1',
    expect.stringMatching(/^ {6}6 {6}0\.002 {2}├─────▶ {5}│ {2}RequestVoteRequest term 1, .*\(sent in 4\)/),
    expect.stringMatching(/^ {6}7 {6}0\.002 {2}├─────┼─────▶ {2}RequestVoteRequest term 1, .*\(sent in 4\)/),
    '     10      0.003  ◀─────┤     │  RequestVoteResponse term 1, granted (sent in 6)  ⇒ leader, log 1',
    '     11      0.003  ◀─────┼─────┤  RequestVoteResponse term 1, granted (sent in 7)',
  ]);
});

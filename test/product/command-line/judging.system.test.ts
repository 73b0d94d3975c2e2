/**
 * The commands that check recorded histories and traces: their exit codes, and a cluster whose traces are
 * valid.
 */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageVersion } from '../../../runtime/base/package-version.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { aloneFlags, RaftchartProcess, run } from './raftchart-process.ts';

const history = (value: string) =>
  [
    '{"format":"raftchart-history","version":1,"model":"register"}',
    '{"client":"c1","call":1,"return":2,"input":{"op":"write","value":1},"output":{}}',
    `{"client":"c1","call":3,"return":4,"input":{"op":"read"},"output":{"value":${value}}}`,
  ].join('\n');

describe('raftchart judge', () => {
  it('has an exit code that depends on the verdict', async () => {
    const directory = newDirectory();
    for (const value of ['1', '2', 'x']) writeFileSync(join(directory, value), history(value));

    const ends = await Promise.all(['1', '2', 'x'].map((name) => run('judge', join(directory, name))));

    expect(ends.map(({ code }) => code)).toEqual([0, 1, 2]);
    expect(ends[0]?.stdout).toContain(': ok (register; 2 operations');
    expect(ends[1]?.stdout).toContain(': illegal (register; 2 operations');
    expect(ends[2]?.stdout).toContain('malformed');
  });

  it('accepts the initial value of a register', async () => {
    const path = join(newDirectory(), 'history.edn');
    writeFileSync(path, '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 0}');

    const [without, withInitial] = await Promise.all([
      run('judge', path),
      run('judge', '--initial', '0', path),
    ]);

    expect(without.stdout).toContain('The verdict depends on the initial value, nil');
    expect([without.code, withInitial.code]).toEqual([1, 0]);
  });

  it('rejects a flag with an invalid value', async () => {
    const { code, stderr } = await run('judge', '--seconds', 'soon', 'history');

    expect(stderr).toContain('"soon" is not a number above 0.');
    expect(code).toBe(2);
  });
});

describe('raftchart', () => {
  it('prints its version', async () => {
    const { code, stdout } = await run('--version');

    expect({ code, stdout }).toEqual({ code: 0, stdout: `${packageVersion()}\n` });
    expect(packageVersion()).toMatch(/^\d+\.\d+\.\d+/);
  });

  it('start --trace makes every server write a trace that validate-trace accepts', async () => {
    const dataDir = newDirectory();
    const traces = join(newDirectory(), 'traces');
    const words = ['start', '--base-port', '0', '--data-dir', dataDir, '--trace', traces, '--json'];
    const cluster = new RaftchartProcess(words);
    await cluster.until(() => cluster.events.some(({ event }) => event === 'ready'));
    await cluster.end('SIGTERM');
    const files = readdirSync(traces).sort();

    const { code, stdout } = await run('validate-trace', ...files.map((file) => join(traces, file)));

    expect(files).toEqual(['n1.ndjson', 'n2.ndjson', 'n3.ndjson']);
    expect(stdout.match(/\.ndjson: legal \(n\d; 1 life, \d+ steps/g)).toHaveLength(3);
    expect(code).toBe(0);
  });

  it('serve --trace rejects a file that cannot be written', async () => {
    const path = join(newDirectory(), 'nowhere', 'n1.ndjson');
    const { words } = await aloneFlags();

    const { code, stderr } = await run(...words, '--trace', path);

    expect(stderr).toContain(`raftchart: Cannot write the trace ${path}: ENOENT`);
    expect(stderr).toContain('or choose another with --trace.');
    expect(code).toBe(1);
  });
});

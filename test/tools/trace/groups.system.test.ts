/** The trace of a group of a host names the group, and the tools do not merge different ones. */

import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { LiveTrace } from '../../../runtime/node/trace/live-trace.ts';
import { openTrace } from '../../../runtime/node/trace/open-trace.ts';
import { checkTraceFiles } from '../../../tools/inspect/serve/check-trace-file.ts';
import { MergedTraces } from '../../../tools/inspect/traces/merged-traces.ts';
import { drawTrace } from '../../../tools/trace/drawing/draw-trace.ts';
import { EXIT_LEGAL, EXIT_UNKNOWN, validateTraces } from '../../../tools/trace/validate-traces.ts';
import { eventually } from '../../product/server/eventually.ts';
import { OpenedHosts } from '../../runtime/groups/opened-hosts.ts';
import { traceFiles } from './drawing/drawn-trace.ts';
import { recordedLife, type TracedCluster } from './traced-cluster.ts';

async function verdictOn(paths: readonly string[]) {
  const said: string[] = [];
  const output = { printVerdict: (line: string) => void said.push(line), printProgress: () => {} };
  return { code: await validateTraces(paths, output), said: said.join('\n') };
}

async function diagramOf(paths: readonly string[]): Promise<readonly string[]> {
  const rows: string[] = [];
  await drawTrace(paths, { width: 110, only: null, from: null, to: null }, (row) => void rows.push(row));
  return rows;
}

async function inThePage(paths: readonly string[]) {
  const files = paths.map((path) => new File([readFileSync(path)], basename(path)));
  return (await MergedTraces.open(files)).next(Number.POSITIVE_INFINITY);
}

describe('the trace of a group', () => {
  const hosts = OpenedHosts.forFile();

  it('names the group, and each tool shows the name', async () => {
    const paths = traceFiles([]);
    const trace = await openTrace(paths[0] as string);
    const node = await hosts()
      .host('h1')
      .openGroup('orders', { members: ['h1'], core: trace.core });
    await eventually('a leader', () => node.status().commitIndex > 0);
    await node.stop();
    await trace.close();

    const { code, said } = await verdictOn(paths);

    expect([code, said]).toEqual([EXIT_LEGAL, expect.stringContaining('legal (h1 in the group "orders"; ')]);
    expect((await diagramOf(paths))[0]).toBe('group "orders"');
    expect(await inThePage(paths)).toMatchObject({ group: 'orders', failure: null });
  });

  it('names it, too, if it begins while the group runs', async () => {
    const live = new LiveTrace();
    const node = await hosts()
      .host('h1')
      .openGroup('stock', { members: ['h1'], core: live.core });
    const chunks: Uint8Array[] = [];
    const write = (chunk: Uint8Array) => chunks.push(chunk) > 0;

    live.watch(Object.assign(new EventEmitter(), { write, end: () => {} }), {
      timers: node.status().timers,
      entries: 0,
    });
    await eventually('a line', () => chunks.length > 0);
    live.close();

    expect(Buffer.concat(chunks).toString()).toContain('"server":"h1","group":"stock",');
  });

  it('is of one group', async () => {
    const trace = await openTrace(traceFiles([])[0] as string);
    const options = { members: ['h1'], core: trace.core };
    const node = await hosts().host('h1').openGroup('one', options);

    await expect(hosts().host('h1').openGroup('other', options)).rejects.toThrow('it traces "one"');

    await node.stop();
    await trace.close();
  });
});

describe('traces of different groups', () => {
  let recorded: TracedCluster;
  /** Each life of the server is in the next group of the list. */
  const inGroups = (server: string, ...groups: string[]) =>
    recorded.trace(server).lines.map((line) => {
      const group = line.startsWith('{"kind":"life"') ? groups.shift() : undefined;
      return group === undefined ? line : JSON.stringify({ ...JSON.parse(line), group });
    });

  beforeAll(async () => {
    recorded = await recordedLife();
  });

  it.each([
    ['the group "stock"', ['stock']],
    ['a server without groups', []],
  ])('are refused by each tool: %s', async (name, groups) => {
    const paths = traceFiles(inGroups('n1', 'orders'), inGroups('n2', ...groups));
    const reason = new RegExp(
      `trace-2.ndjson.* it is a trace of ${name}, and \\S*trace-1.ndjson one of the group "orders"`,
    );

    expect(await verdictOn(paths)).toEqual({ code: EXIT_UNKNOWN, said: expect.stringMatching(reason) });
    await expect(diagramOf(paths)).rejects.toThrow(reason);
    await expect(checkTraceFiles(paths)).rejects.toThrow(reason);
    await expect(inThePage(paths)).rejects.toThrow(reason);
  });

  it('are refused in one file', async () => {
    const paths = traceFiles(inGroups('n3', 'orders', 'stock'));
    const reason = 'it continues with the group "stock" after the group "orders". Give each group a file.';

    expect((await verdictOn(paths)).said).toContain(reason);
    await expect(diagramOf(paths)).rejects.toThrow(reason);
    expect((await inThePage(paths)).failure).toContain(reason);
  });

  it('differ from that of a single server, which names no group', () => {
    expect(recorded.trace('n1').lines.join()).not.toContain('"group"');
  });
});

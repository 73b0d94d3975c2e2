/** The inspector follows clusters whose clients need a certificate. */

import { afterEach, expect, it, vi } from 'vitest';
import { put, read } from '../../tools/inspect/controls/server-requests.ts';
import { HealthWatch } from '../../tools/inspect/health/health-watch.ts';
import type { HealthSample } from '../../tools/inspect/health/sample.ts';
import { ServerPoller } from '../../tools/inspect/health/server-poller.ts';
import { readCommandLine } from '../../tools/inspect/serve/command-line.ts';
import { fetchWith } from '../../tools/inspect/serve/fetch-with-certificate.ts';
import { connectToTrace, reasonOf } from '../../tools/inspect/serve/trace-connection.ts';
import { certificateDirectory, makeAuthority } from '../tls/test-certificates.ts';
import { watchedNode } from './watched-server.ts';

afterEach(() => vi.unstubAllGlobals());

/** The reason why the trace of the server cannot be read with these options. */
async function refusalWith(url: string, words: readonly string[]): Promise<string> {
  const { certificates } = readCommandLine(words);
  if (certificates !== null) vi.stubGlobal('fetch', fetchWith(certificates));
  const thrown = await connectToTrace({ endpoint: url }, new AbortController().signal).catch(reasonOf);
  vi.unstubAllGlobals();
  return String(thrown);
}

it('follows, controls and asks servers with the certificate of --cert', async () => {
  const tls = certificateDirectory(makeAuthority());
  const { url } = await watchedNode(0, tls);
  const { certFile, keyFile, trustedCaFile } = tls;
  const authority = ['--cacert', trustedCaFile];
  const words = [...authority, '--cert', certFile, '--key', keyFile, '--endpoints', url.slice(8)];
  const { certificates, endpoints } = readCommandLine(words);
  const server = { name: 'n1', endpoint: endpoints[0] ?? '' };
  const ending = new AbortController();

  expect(await refusalWith(url, [])).toContain('--cacert');
  expect(await refusalWith(url, authority)).toContain('--cert and --key');
  if (certificates !== null) vi.stubGlobal('fetch', fetchWith(certificates));
  const { batches } = await connectToTrace(server, ending.signal);
  const [first] = (await batches[Symbol.asyncIterator]().next()).value ?? [];
  expect(first).toMatchObject({ kind: 'life', server: 'n1' });
  ending.abort();
  await put(server, 'a', 'b');
  expect(await read(server, 'a')).toBe('b');

  const watch = new HealthWatch(new ServerPoller([server.endpoint], null));
  const samples = await new Promise<readonly HealthSample[]>((resolve) => watch.listen(resolve));
  watch.close();
  expect(samples.at(-1)).toMatchObject({ leader: 'n1' });
});

it('needs --cert and --key together', () => {
  expect(() => readCommandLine(['--cert', 'client.crt'])).toThrow('--cert and --key belong together');
});

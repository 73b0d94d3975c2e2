/** The inspector follows clusters whose clients need a certificate. */

import { expect, it } from 'vitest';
import { reasonOf } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { put, read } from '../../../tools/inspect/controls/server-requests.ts';
import { HealthWatch } from '../../../tools/inspect/health/health-watch.ts';
import type { HealthSample } from '../../../tools/inspect/health/sample.ts';
import { ServerPoller } from '../../../tools/inspect/health/server-poller.ts';
import { readCommandLine } from '../../../tools/inspect/serve/command-line.ts';
import { connectToTrace } from '../../../tools/inspect/serve/trace-connection.ts';
import { certificateDirectory, makeAuthority } from '../../runtime/node/tls/test-certificates.ts';
import { watchedNode } from './watched-server.ts';

/** The reason why the trace of the server cannot be read with these options. */
async function rejectionWith(url: string, words: readonly string[]): Promise<string> {
  const { client } = readCommandLine(words);
  const thrown = await connectToTrace({ endpoint: url, client }, new AbortController().signal).catch(
    reasonOf,
  );
  return String(thrown);
}

it('follows, controls and asks servers with the certificate of --cert', async () => {
  const tls = certificateDirectory(makeAuthority());
  const { url } = await watchedNode(0, tls);
  const { certFile, keyFile, trustedCaFile } = tls;
  const authority = ['--cacert', trustedCaFile];
  const words = [...authority, '--cert', certFile, '--key', keyFile, '--endpoints', url.slice(8)];
  const { client, endpoints } = readCommandLine(words);
  const server = { name: 'n1', endpoint: endpoints[0] ?? '', client };
  const ending = new AbortController();

  expect(await rejectionWith(url, [])).toContain('--cacert');
  expect(await rejectionWith(url, authority)).toContain('--cert and --key');
  const { batches } = await connectToTrace(server, ending.signal);
  const [first] = (await batches[Symbol.asyncIterator]().next()).value ?? [];
  expect(first).toMatchObject({ kind: 'life', server: 'n1' });
  ending.abort();
  await put(server, 'a', 'b');
  expect(await read(server, 'a')).toBe('b');

  const watch = new HealthWatch(new ServerPoller([server.endpoint], client));
  const samples = await new Promise<readonly HealthSample[]>((resolve) => watch.listen(resolve));
  watch.close();
  expect(samples.at(-1)).toMatchObject({ leader: 'n1' });
});

it('needs --cert and --key together', () => {
  expect(() => readCommandLine(['--cert', 'client.crt'])).toThrow('--cert and --key belong together');
});

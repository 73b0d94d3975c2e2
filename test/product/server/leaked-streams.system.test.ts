/** Clients open a stream for each watch and never close one, until a small heap would be full. */

import { type ClientHttp2Session, connect } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { beginCall, enveloped } from '../../runtime/server/api/raw-grpc.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { putForSure } from './gateway-client.ts';
import { PROGRAM } from './server-process.ts';

const CREATE_WATCH = enveloped(Buffer.from('\x0a\x03\x0a\x01k'));

function opensWatch(session: ClientHttp2Session, headers: object): Promise<boolean> {
  const stream = beginCall(session, '', { ':path': '/etcdserverpb.Watch/Watch', ...headers });
  return new Promise((resolve) => {
    stream.on('error', () => {}).once('close', () => resolve(false));
    stream.once('data', () => resolve(true)).write(CREATE_WATCH);
  });
}

it.each([
  ['plain', {}],
  ['with a deadline', { 'grpc-timeout': '1H' }],
])('a small server refuses leaked watch streams (%s), says so, and serves others', async (_, headers) => {
  const port = await freePortRun(2);
  const url = `http://127.0.0.1:${port}`;
  const server = new TestProcess([
    process.execPath,
    '--max-old-space-size=128',
    PROGRAM,
    'serve',
    '--name=n1',
    `--data-dir=${newDirectory()}`,
    `--listen-client-urls=${url}`,
    `--initial-cluster=n1=http://127.0.0.1:${port + 1}`,
  ]);
  await putForSure(url, 'before', 'value');
  const client = () => {
    const session = connect(url, { maxSessionMemory: 1000 }).on('error', () => {});
    onTestFinished(() => session.destroy());
    return session;
  };
  const leak = async (session: ClientHttp2Session) => {
    for (let opened = [true]; !opened.includes(false); )
      opened = await Promise.all(Array.from({ length: 100 }, () => opensWatch(session, headers)));
  };

  await Promise.all([client(), client(), client(), client()].map(leak));

  expect(await opensWatch(client(), headers)).toBe(true);
  await putForSure(url, 'after', 'value');
  await expect.poll(() => server.output).toContain('which all connections share');
});

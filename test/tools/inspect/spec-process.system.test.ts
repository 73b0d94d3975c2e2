import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { GeneratorProcess, runTool } from '../../../tools/inspect/watch/spec-process.ts';
import { newDirectory } from '../../setup/new-directory.ts';

/** A program that starts another one, which returns all that it receives from this port. */
function programWithChild(port: number): string {
  const folder = newDirectory();
  const echo = `const socket = net.connect(${port}, '127.0.0.1'); socket.pipe(socket);`;
  const path = join(folder, 'program.cjs');
  writeFileSync(path, `require('node:child_process').execFile(process.execPath, ['-e', "${echo}"]);`);
  return path;
}

const isAnswering = (socket: Socket) =>
  new Promise<boolean>((resolve) => {
    socket.once('data', () => resolve(true));
    socket.once('close', () => resolve(false)).on('error', () => undefined);
    socket.write('?');
  });

it('a process ends together with those that it has started, such as the compiler', async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const abort = new AbortController();
  const running = runTool(tmpdir(), [programWithChild((server.address() as AddressInfo).port)], abort.signal);
  const [socket] = await once(server, 'connection');
  onTestFinished(() => void socket.destroy());

  abort.abort();

  await expect(running).rejects.toThrow('aborted');
  expect(await isAnswering(socket.resume())).toBe(false);
});

/** It hangs in its first process, and responds in later ones. */
const HANGING_GENERATOR = `
const { existsSync, writeFileSync } = require('node:fs');
process.on('message', () => {
  if (existsSync('hangs')) return process.send({ isSuccess: true });
  writeFileSync('hangs', '');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0);
});`;

it('a generator that hangs in an older save is replaced', async () => {
  const root = newDirectory();
  mkdirSync(join(root, 'tools/inspect/watch'), { recursive: true });
  writeFileSync(join(root, 'tools/inspect/watch/warm-generator.ts'), HANGING_GENERATOR);
  const generator = new GeneratorProcess(root);
  onTestFinished(() => generator.close());
  const abort = new AbortController();
  const hanging = generator.run('generate', abort.signal);
  await expect.poll(() => existsSync(join(root, 'hangs'))).toBe(true);

  vi.useFakeTimers({ toFake: ['setTimeout'] });
  abort.abort();
  vi.runOnlyPendingTimers().useRealTimers();

  await expect(hanging).rejects.toThrow('SIGKILL');
  expect(await generator.run('generate', new AbortController().signal)).toMatchObject({ isSuccess: true });
});

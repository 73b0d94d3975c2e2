/** systemd accepts messages only from the main process of a unit, which it recognizes by the pid. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { RAFTCHART, System } from '../etcd-comparison/system.ts';
import { aloneFlags, RaftchartProcess } from './raftchart-process.ts';

/** Prints each datagram with its sender's pid, which it gets from the kernel, as systemd does. */
const receiver = `
import socket, struct, sys
inbox = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
inbox.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
inbox.bind(sys.argv[1].replace('@', chr(0)))
print('bound', flush=True)
while True:
    data, about, _, _ = inbox.recvmsg(4096, socket.CMSG_SPACE(12))
    print(struct.unpack('3i', about[0][2])[0], data.decode(), flush=True)
`;

it.each(['file', 'abstract'])('a server notifies systemd through a socket of this kind: %s', async (kind) => {
  const path = kind === 'file' ? join(newDirectory(), 'notify') : `@raftchart-test-${process.pid}`;
  const systemd = new TestProcess(['python3', '-c', receiver, path]);
  await systemd.prints('bound');
  const { words } = await aloneFlags();

  const server = new RaftchartProcess(words, { NOTIFY_SOCKET: path });
  await systemd.prints('READY=1');
  server.signal('SIGTERM');
  await systemd.prints('STOPPING=1\n');

  await server.ended;
  const { pid } = server.child;
  expect(systemd.stdout).toBe(`bound\n${pid} READY=1\n${pid} STOPPING=1\n`);
  expect(server.events.map(({ event }) => event)).not.toContain('notifyFailed');
});

it('a server that restarts without a quorum does not tell systemd that it is ready', async () => {
  const path = join(newDirectory(), 'notify');
  const systemd = new TestProcess(['python3', '-c', receiver, path]);
  await systemd.prints('bound');
  const [server, other] = await new System(RAFTCHART, onTestFinished).cluster(2);
  await Promise.all([server.stop(), other.stop()]);

  await server.start({ NOTIFY_SOCKET: path }).serves('/version');
  // The read waits for a leader first, so the server has had time for a wrong message.
  await expect(server.api.kv.range({ key: Buffer.from('key') })).rejects.toThrow('no leader');
  await server.stop('SIGTERM');
  await systemd.prints('STOPPING=1\n');

  expect(systemd.stdout).toBe(`bound\n${server.process.child.pid} STOPPING=1\n`);
});

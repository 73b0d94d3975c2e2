/** systemd accepts messages only from the main process of a unit, which it recognizes by the pid. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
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

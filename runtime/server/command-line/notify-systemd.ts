/** Notifies systemd, because units with Type=notify wait for the message that the server is ready. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const AF_UNIX = 1;
const SOCK_DGRAM = 2;

/**
 * Sends the state, for example `READY=1`, to the socket that NOTIFY_SOCKET names. Does nothing if that
 * environment variable is not set. Rejects if sending fails.
 */
export async function notifyServiceManager(state: string): Promise<void> {
  const path = process.env.NOTIFY_SOCKET ?? '';
  if (path === '') return;
  // Call libc through koffi: Node cannot send datagrams to Unix sockets, and by default systemd ignores
  // messages from a child process such as systemd-notify.
  // The import fails if that optional package is not installed.
  const koffi = await import('koffi').then(
    (module) => module.default,
    () => null,
  );
  if (koffi === null) return await notifyByCommand(state);
  const libc = koffi.load(null);
  const socket = libc.func('int socket(int, int, int)');
  const sendto = libc.func('long sendto(int, const void *, size_t, int, const void *, uint32_t)');
  const close = libc.func('int close(int)');
  const address = socketAddress(path);
  const message = Buffer.from(state);
  const fd: number = socket(AF_UNIX, SOCK_DGRAM, 0);
  const sentBytes: number = sendto(fd, message, message.length, 0, address, address.length);
  const errorNumber = koffi.errno();
  close(fd);
  if (sentBytes !== message.length) throw new Error(`cannot send to ${path}: errno ${errorNumber}`);
}

/** Encodes a struct sockaddr_un. A name that begins with @ is an abstract socket. */
function socketAddress(path: string): Buffer {
  const family = Buffer.alloc(2);
  new Uint16Array(family.buffer, family.byteOffset, 1)[0] = AF_UNIX;
  return Buffer.concat([family, Buffer.from(path.replace(/^@/, '\0'))]);
}

/**
 * The fallback without koffi: runs systemd-notify. The message then comes from another process, which systemd
 * accepts only with NotifyAccess=all.
 */
async function notifyByCommand(state: string): Promise<void> {
  await promisify(execFile)('systemd-notify', [state]).catch((cause: Error) => {
    const message = `systemd-notify failed (${cause.message.trim()}), and the package koffi is not installed`;
    throw new Error(message, { cause });
  });
}

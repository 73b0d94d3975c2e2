/** Determines how a server rejected a client's frames. */
import { ErrorCode, FrameType } from '../../../../runtime/server/http2/frames.ts';
import { ping, type RawClient } from './raw-client.ts';

const nameOf = (code: number) => Object.entries(ErrorCode).find(([, each]) => each === code)?.[0] ?? code;

/** Whichever the client sees first: a connection error, a stream error, or the end of the connection. */
export async function errorFrom(client: RawClient): Promise<string> {
  client.send(ping);
  let pongs = 0;
  for (;;) {
    const received = await client.next();
    if (received === undefined) return 'closed';
    if (received.type === FrameType.goAway) return `connection: ${nameOf(received.payload.readUInt32BE(4))}`;
    if (received.type === FrameType.resetStream) return `stream: ${nameOf(received.payload.readUInt32BE(0))}`;
    if (received.type !== FrameType.ping) continue;
    // Node answers a PING before it sends an error.
    pongs += 1;
    if (pongs === 2) return 'no error';
    client.send(ping);
  }
}

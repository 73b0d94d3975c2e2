/** Reads the messages of a connected XState program. What is invalid or too large is rejected with a note. */

import type { WebSocket } from 'ws';
import { isNestedTooDeep, NESTED_TOO_DEEP } from '../../../runtime/base/json-depth.ts';
import { messageOf } from '../../../runtime/base/value-kinds.ts';
import { programMessage } from '../protocol/program-message.ts';
import type { InspectionSource } from './inspection-source.ts';
import type { ProgramIds } from './program-ids.ts';
import { MAX_WAIT_MS, ProgramSteps } from './program-steps.ts';

/** A larger message closes the connection. */
export const MAX_MESSAGE_BYTES = 4 * 1_048_576;
const TOO_LARGE = `it has more than ${MAX_MESSAGE_BYTES / 1_048_576} MiB, so the program was disconnected`;
const ADVICE = 'Leave it out with the option filter of createWebSocketInspector.';

export function readProgram(
  connection: WebSocket,
  source: InspectionSource,
  ids: ProgramIds,
  nowMs: () => number,
): void {
  const steps = new ProgramSteps((message) => source.publish(message), nowMs);
  let timer: NodeJS.Timeout | undefined;
  let hasRejected = false;
  // A timer may fire slightly early, so steps can still be pending when it does.
  const release = () => {
    steps.release();
    clearTimeout(timer);
    if (steps.isWaiting) timer = setTimeout(release, MAX_WAIT_MS);
  };
  const reject = (reason: string) => {
    const text = `A message of a program was rejected: ${reason}. ${ADVICE}`;
    source.publish({ type: '@raftchart.note', timeMs: nowMs(), note: { kind: 'rejected', text } });
    hasRejected = true;
  };
  connection.on('message', (data) => {
    try {
      const text = String(data);
      if (isNestedTooDeep(text)) throw new Error(`it is ${NESTED_TOO_DEEP}`);
      steps.take(ids.renamed(programMessage(JSON.parse(text))));
    } catch (thrown) {
      // Only the first is reported, because a program tends to repeat itself.
      if (!hasRejected) reject(thrown instanceof SyntaxError ? 'it is not JSON' : messageOf(thrown));
    }
    release();
  });
  connection.on('error', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') reject(TOO_LARGE);
  });
}

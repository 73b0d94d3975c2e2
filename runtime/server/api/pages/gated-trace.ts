/** Access control for `/trace`. */

import { Writable } from 'node:stream';
import type { StreamSink } from '../../../node/trace/trace-stream.ts';
import { involvesAuth } from '../../../store/auth/admission.ts';
import { type Rule, root } from '../etcd/auth/gate.ts';
import type { Call } from '../etcd/backend-client.ts';
import type { Services } from '../etcd/services/services.ts';
import type { ServedTrace } from './trace-page.ts';

/**
 * A trace contains all clients' commands, so it requires root. It must work without a leader, when it is
 * needed most.
 */
const TRACE: Rule = { needs: root, freshness: 'diagnostic', data: 'own' };
const CONFIRMED_TRACE: Rule = { ...TRACE, freshness: 'confirmed' };
/** Captures the first three bytes of each command in a trace line, as four base64 characters. */
const COMMAND_START = /"base64":"([^"]{4})/g;

/**
 * Until a restarted server has replayed its log, which needs a leader, it does not know whether
 * authentication is enabled, unless its log has no auth commands.
 */
export const knowsAuth = (trace: ServedTrace | null, hasRecovered: boolean): boolean =>
  hasRecovered || trace?.commands?.().some(involvesAuth) === false;

/** Returns the access rule for `/trace`, which requires ReadIndex unless the server `knowsAuth`. */
export const ruleOfTrace = (trace: ServedTrace, hasRecovered: boolean): Rule =>
  knowsAuth(trace, hasRecovered) ? TRACE : CONFIRMED_TRACE;

/** Returns a trace that ends as soon as the gate no longer admits its client. */
export function gatedTrace(trace: ServedTrace, { gate, streams }: Services, call: Call): ServedTrace {
  /**
   * A command is traced on receipt, before earlier auth changes are applied. So lines with commands are held
   * back until ReadIndex completes. ReadIndex itself traces no commands, so this cannot loop.
   */
  const admit = async (lines: Buffer): Promise<void> => {
    const starts = [...lines.toString('latin1').matchAll(COMMAND_START)];
    if (starts.length === 0) return;
    const isProtected = starts.some(([, start = '']) => involvesAuth(Buffer.from(start, 'base64')));
    await gate.admit(call, isProtected && !gate.auth.isEnabled ? CONFIRMED_TRACE : TRACE, undefined);
  };
  const watch = (sink: StreamSink, entries: number) => {
    const gated = new Writable({
      write: (lines: Buffer, _, onWritten) => {
        const write = () =>
          gated.destroyed || sink.write(lines) ? onWritten() : sink.once('drain', onWritten);
        admit(lines).then(write, stream.fail);
      },
    });
    const stream = {
      review: () => gate.authorize(call.client, TRACE, undefined) && stream.fail(),
      fail: (): void => void gated.destroy(),
    };
    streams.add(stream, call);
    sink.once('close', stream.fail);
    gated.once('close', () => {
      streams.delete(stream);
      sink.end();
    });
    trace.watch(gated, entries);
  };
  return { watch };
}

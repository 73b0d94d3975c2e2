/** Who may read `/trace`, and for how long. */

import { Writable } from 'node:stream';
import type { StreamSink } from '../../../node/trace/trace-stream.ts';
import { concernsUsers } from '../../../store/auth/admission.ts';
import { type Rule, root } from '../etcd/auth/gate.ts';
import type { Call } from '../etcd/backend-client.ts';
import type { Services } from '../etcd/services/services.ts';
import type { ServedTrace } from './trace-page.ts';

/** A trace has the commands of all clients, and is needed most while there is no leader. */
const TRACE: Rule = { needs: root, freshness: 'diagnostic', data: 'own' };
const CONFIRMED_TRACE: Rule = { ...TRACE, freshness: 'confirmed' };
/** The first bytes of each command in the lines of a trace. */
const COMMAND_START = /"base64":"([^"]{4})/g;

/** After a restart, a server knows its users only when there is a leader. So it looks into its log, too. */
export function ruleOfTrace(trace: ServedTrace, hasRecovered: boolean): Rule {
  return hasRecovered || trace.commands?.().some(concernsUsers) === false ? TRACE : CONFIRMED_TRACE;
}

/** Returns a trace that ends as soon as the gate no longer admits its client. */
export function gatedTrace(trace: ServedTrace, { gate, streams }: Services, call: Call): ServedTrace {
  /**
   * A server traces a command when it receives it, before it has applied the changes of users that precede
   * it. So lines with commands wait until it has. The steps of ReadIndex have no commands themselves.
   */
  const admit = async (lines: Buffer): Promise<void> => {
    const starts = [...lines.toString('latin1').matchAll(COMMAND_START)];
    if (starts.length === 0) return;
    const isProtected = starts.some(([, start = '']) => concernsUsers(Buffer.from(start, 'base64')));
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
      review: () => gate.refusalOf(call.client, TRACE, undefined) && stream.fail(),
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

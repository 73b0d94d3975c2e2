/**
 * Writes the effects that address other actors: sending events, with or without a delay, spawning and
 * stopping.
 */

import { literalIn } from '../../generate/chart-syntax.ts';
import { Node } from '../../generate/spec-source.ts';
import { propertyIn } from './chart-functions.ts';
import type { Copied } from './copy-code.ts';
import { quoted } from './project-chart.ts';

interface Writer {
  /** Returns an expression for `node`, which is either a value or a function of `{ context, event }`. */
  readonly value: (node: Node, kind: string) => Copied;
  /** The code of a delay in setup(). */
  readonly delay: (name: string) => Node | undefined;
  /** The object literal for the options of an action. */
  readonly options: (written: Node) => Node;
}

/** `called` is the name of XState's action creator. */
export function effectFor(called: string, args: readonly Node[], writer: Writer): Copied {
  const [first, second, third] = args;
  const written = called === 'sendTo' ? third : second;
  const options = written && writer.options(written);
  const part = (node: Node | undefined, kind: string) =>
    node === undefined ? nothing : writer.value(node, kind);
  const option = (key: string) => part(propertyIn(options, key), key);
  const send = (to: Copied, event: Copied) =>
    call('send', [to, event, delayOf(options, writer), option('id')]);
  switch (called) {
    case 'raise':
      return send(self, part(first, 'Event'));
    case 'sendTo':
      return send(part(first, 'Receiver'), part(second, 'Order'));
    case 'sendParent':
      return send({ text: "effects.system.get('parent')", uses: none }, part(first, 'Order'));
    case 'forwardTo':
      return send(part(first, 'Receiver'), { text: 'event', uses: new Set(['event']) });
    case 'cancel':
      return call('cancelTimer', [part(first, 'Timer')]);
    case 'spawnChild': {
      const source = { text: quoted((first && literalIn(first)) ?? first?.getText() ?? ''), uses: none };
      const id = propertyIn(options, 'id') === undefined ? { text: "''", uses: none } : option('id');
      return call('invoke', [id, source, option('input')]);
    }
    default:
      return call('stop', [part(first, 'Receiver')]);
  }
}

const none: ReadonlySet<string> = new Set();
const nothing: Copied = { text: 'undefined', uses: none };
const self: Copied = { text: 'effects.self', uses: none };

function call(name: string, args: readonly Copied[]): Copied {
  const end = args.findLastIndex((each) => each !== nothing) + 1;
  const least = name === 'invoke' ? args.length : end;
  return {
    text: `effects.${name}(${args
      .slice(0, least)
      .map(({ text }) => text)
      .join(', ')})`,
    uses: new Set(args.flatMap(({ uses }) => [...uses])),
  };
}

/** The code for the `delay` option, which is a number, a function, or the name of a delay in setup(). */
function delayOf(options: Node | undefined, writer: Writer): Copied {
  const written = propertyIn(options, 'delay');
  if (written === undefined) return nothing;
  const name = Node.isNumericLiteral(written) ? undefined : literalIn(written);
  return writer.value((name === undefined ? undefined : writer.delay(name)) ?? written, 'Delay');
}

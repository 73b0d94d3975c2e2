/** Validates the messages of XState programs, live or from a file, so that other code can rely on them. */

import { z } from 'zod';
import { fieldError } from '../../trace/malformed.ts';
import type { Inspection } from './inspection.ts';

/** XState accepts a number wherever its types ask for a name. */
const name = z.preprocess(
  (given) => (typeof given === 'number' ? String(given) : given),
  z.string().max(1000),
);
const optionalName = name.nullish().transform((given) => given ?? undefined);
const event = z.looseObject({ type: name });

/** `inspector.snapshot()` takes any value. One that is no state value is shown as JSON. */
const stateValue: z.ZodType = z.lazy(() =>
  z.union([
    z.string(),
    z.record(z.string(), stateValue),
    z.unknown().transform((any) => JSON.stringify(any)),
  ]),
);
const snapshot = z
  .looseObject({ status: name.catch('active'), value: stateValue.optional() })
  .catch({ status: 'active' });

const common = {
  sessionId: name,
  rootId: optionalName,
  id: optionalName,
  _version: optionalName,
  createdAt: name.pipe(z.string().regex(/^\d{1,15}(\.\d+)?$/)).catch(() => String(Date.now())),
};
const known = z.object({ sent: z.array(z.object({ to: name, event })), taken: z.array(name) });
const violation = z.object({
  kind: z.literal('violation'),
  server: name.nullable(),
  id: name.nullable(),
  text: z.string(),
});

/** Other fields are removed, such as those that only the inspector's own server may set. */
const message = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('@xstate.actor'),
    ...common,
    name: optionalName,
    parentId: optionalName,
    definition: z.string().optional(),
    snapshot,
  }),
  z.object({ type: z.literal('@xstate.event'), ...common, sourceId: optionalName, event }),
  z.object({
    type: z.literal('@xstate.snapshot'),
    ...common,
    event: event.catch({ type: '' }),
    snapshot,
    known: known.optional(),
  }),
  z.object({ type: z.literal('@raftchart.note'), timeMs: z.number(), note: violation }),
]);

/** Takes parsed JSON of limited depth. Throws an Error that names the invalid field. */
export function programMessage(json: unknown): Inspection {
  const { data, error } = message.safeParse(json);
  if (error === undefined) return data as Inspection;
  throw new Error(`it is not a message of @statelyai/inspect (${fieldError(error, json)})`);
}

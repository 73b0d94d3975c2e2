/** The wire layouts of the messages. Each cluster version that changes a message has its own. */

import type { Field, MessageShapes, RecordShape } from './message-shapes.ts';
import { FIRST_VERSION } from './read-message-shapes.ts';

/** The versions with a layout of their own, in order. */
export function layoutVersions({ messages }: MessageShapes): readonly number[] {
  const changes = messages.flatMap(({ since, fields }) => [
    since,
    ...fields.flatMap(({ versions }) => (versions === undefined ? [] : [versions.since, versions.until])),
  ]);
  const distinct = new Set([FIRST_VERSION, ...changes.filter(Number.isFinite)]);
  return [...distinct].sort((one, other) => one - other);
}

/**
 * The messages as `version` encodes them. A field that this version does not send gets its default value as
 * `constant`.
 */
export function shapesAt(shapes: MessageShapes, version: number): MessageShapes {
  const messages = shapes.messages.filter(({ since }) => since <= version);
  return { ...shapes, messages: messages.map((message) => messageAt(message, version)) };
}

function messageAt(message: RecordShape, version: number): RecordShape {
  if (message.fields.every(({ versions }) => versions === undefined)) return message;
  return { ...message, fields: message.fields.map((field) => fieldAt(field, version)) };
}

function fieldAt(field: Field, version: number): Field {
  const { versions } = field;
  if (versions === undefined || (versions.since <= version && version < versions.until)) return field;
  return { ...field, constant: versions.missing };
}

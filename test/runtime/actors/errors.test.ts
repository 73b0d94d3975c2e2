/** A stored error makes guards decide as the original does, or else they throw. */

import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { chartOf } from '../../../runtime/actors/chart.ts';
import { Draft } from '../../../runtime/actors/draft.ts';
import { systemEnvironment } from '../../../runtime/actors/environment.ts';
import { withStoredClasses } from '../../../runtime/actors/stored-classes.ts';
import { encodeRejection } from '../../../runtime/actors/task-runner.ts';
import { decode, encode } from '../../../runtime/actors/values.ts';

class PaymentError extends Error {
  readonly #code = 402;

  get code(): number {
    return this.#code;
  }
}
class Declined extends PaymentError {
  isFinal(): boolean {
    return true;
  }
}

const inStep = (run: () => unknown) => withStoredClasses(run, { isStrict: true });
const stored = <Value>(error: Value) => decode<{ error: Value }>(encode('event', { error })).error;
/** A context is stored again at every step. */
const storedTwice = <Value>(error: Value) => stored(stored(error));

it('keeps its class with its getters and methods, and its cause', () => {
  const error = storedTwice(
    new Declined('no', { cause: new TypeError('fetch failed', { cause: { code: 'EPIPE' } }) }),
  );

  expect([error instanceof Declined, error.code, error.isFinal()]).toEqual([true, 402, true]);
  expect(error.cause).toBeInstanceOf(TypeError);
  expect(error.cause).toMatchObject({ cause: { code: 'EPIPE' } });
});

it('is recognized by a process that has never seen its class', () => {
  class Unseen extends PaymentError {}
  const error = decode<object>(encode('event', new Declined('no')).replace('Declined', 'Unseen'));

  const classes = inStep(() => [Unseen, PaymentError, Error, Declined].map((each) => error instanceof each));

  expect(classes).toEqual([true, true, true, false]);
  expect(Object.hasOwn(Error, Symbol.hasInstance)).toBe(false);
});

it('keeps the data of a response beside a large and circular request, and throws for what it lacks', () => {
  const request: Record<string, unknown> = { body: 'x'.repeat(100_000), abort() {} };
  const response = { request, status: 402, data: { error: { code: 'declined' } } };
  request.response = response;

  const error = storedTwice(
    Object.assign(new Error('no'), { request, response, raw: new Response('', { status: 429 }) }),
  );

  expect([error.response.status, error.response.data.error.code, error.raw.status]).toEqual([
    402,
    'declined',
    429,
  ]);
  expect(() => error.request.body).toThrow('Cannot read');
});

it('an instance of a class without methods keeps its class, or else a test of that throws', () => {
  class Row {
    readonly id = 7;
  }
  const unseen = decode<Row>(encode('event', new Row()).replace('Row', 'Other'));

  expect(storedTwice(new Row())).toStrictEqual(new Row());
  expect(encode('event', unseen)).toContain('["Other"]');
  expect(inStep(() => [unseen.id, unseen instanceof Error])).toEqual([7, false]);
  expect(() => inStep(() => unseen instanceof Row)).toThrow('Test a field instead');
  expect(inStep(() => inspect(unseen))).toContain('id: 7');
});

it('keeps the class and the tag of a cause that is no error', () => {
  class Refusal {
    readonly _tag = 'Refusal';
    readonly _header = 'Authorization: Bearer and a token that is long';
  }

  const cause = storedTwice(new Error('no', { cause: new Refusal() })).cause as Refusal;

  expect([cause instanceof Refusal, cause._tag]).toEqual([true, 'Refusal']);
  expect(() => cause._header).toThrow('Cannot read');
});

it('can be logged and serialized, although the classes of its fields have private ones', () => {
  const fields = { response: new Response('', { status: 404 }), url: new URL('http://shop.example/a') };
  const error = storedTwice(Object.assign(new Error('no'), fields));

  expect(inStep(() => inspect(error))).toContain('status: 404');
  expect(inStep(() => JSON.stringify(error))).toContain('"pathname":"/a"');
});

it('is migrated by a process that has not seen its class', () => {
  class Row {}
  const context = { row: decode<Row>(encode('event', new Row()).replace('Row', 'Unknown')) };
  const text = encode('state', { version: 1, timers: [], actor: { status: 'active', value: {}, context } });
  const chart = chartOf(systemEnvironment, createMachine({ id: 'm' }), { version: 2 });

  const draft = new Draft(chart, 'm/a', { nowMs: 0, record: { etag: '', atMs: 0, state: text } });

  expect(draft.snapshot.status).toBe('active');
});

it('keeps the fields of a response that a promise has thrown', () => {
  const message = encodeRejection('task', new Response('', { status: 404 }));

  expect(stored(decode<{ outcome: { error: Response } }>(message).outcome.error).status).toBe(404);
});

it('is an instance of its class, even if another has the same name', () => {
  const classes = [0, 1].map(() => class Invalid extends Error {});
  const errors = classes.map((Invalid) => encode('event', new Invalid())).map((text) => decode<object>(text));

  expect(inStep(() => classes.map((Invalid, at) => errors[at] instanceof Invalid))).toEqual([true, true]);
});

it('is written in format 1', () => {
  expect(encode('event', new Declined('no', { cause: [new Set()] }))).toMatch(/^\[1,/);
  expect(encode('event', [new Set()])).toMatch(/^\[2,/);
});

it('keeps its stack, which does not change the idempotency key of an effect that has the error', () => {
  const errors = [new Error('no'), new Error('no')];
  const state = encode('state', {
    version: 1,
    seed: '',
    taskCount: 0,
    timers: [],
    actor: { status: 'active', value: {}, context: {} },
  });
  const chart = chartOf(
    systemEnvironment,
    createMachine({ id: 'm', on: { failed: { actions: () => {} } } }),
    {},
  );

  const keys = errors.map((error) => {
    const draft = new Draft(chart, 'm/a', { nowMs: 0, record: { etag: '', atMs: 0, state } });
    draft.deliver(encode('event', { event: { type: 'failed', error } }));
    return draft.toChange().added[0]?.id;
  });

  expect(errors.map((error) => storedTwice(error).stack)).toEqual(errors.map(({ stack }) => stack));
  expect(keys).toEqual([expect.any(String), keys[0]]);
});

it('keeps its short fields beside one that is too large to store', () => {
  const message = encodeRejection(
    'task',
    Object.assign(new Declined('no'), { status: 503, body: 'x'.repeat(200_000) }),
  );

  const { error } = decode<{ outcome: { error: { status: number; body: string } } }>(message).outcome;

  expect([error instanceof Declined, error.status]).toEqual([true, 503]);
  expect(() => error.body).toThrow('Cannot read "body"');
});

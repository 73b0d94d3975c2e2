/** An inspector for one test, and an XState program that is not Raft. */

import { request } from 'node:http';
import { createWebSocketInspector } from '@statelyai/inspect';
import { onTestFinished } from 'vitest';
import { createActor, createMachine } from 'xstate';
import { type InspectorOptions, InspectorServer } from '../../../tools/inspect/serve/inspector-server.ts';
import { orders, shop } from './programs/shop.ts';

export async function startInspector(options: Partial<InspectorOptions> = {}): Promise<InspectorServer> {
  const server = await InspectorServer.start({
    port: 0,
    servers: [],
    isAlwaysOn: true,
    stately: false,
    page: null,
    ...options,
  });
  onTestFinished(() => server.close());
  return server;
}

const lamp = createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { Pressed: 'on' } }, on: { on: { Pressed: 'off' } } },
});

/** Sends one event. */
export function lampProgram(url: string): void {
  const inspector = createWebSocketInspector({ url: url.replace('http', 'ws') });
  onTestFinished(() => inspector.stop());
  const actor = createActor(lamp, { inspect: inspector.inspect });
  actor.start();
  actor.send({ type: 'Pressed' });
}

/** A shop and its warehouse, until the shop closes. */
export function shopProgram(url: string): void {
  const inspector = createWebSocketInspector({ url: url.replace('http', 'ws') });
  onTestFinished(() => inspector.stop());
  const actor = createActor(shop, { inspect: inspector.inspect });
  actor.start();
  for (const order of orders) actor.send(order);
}

export const isOn = (sessionId: RegExp) => (message: object) =>
  JSON.stringify(message).includes('"value":"on"') &&
  sessionId.test((message as { sessionId: string }).sessionId);

/** The status of a GET request with this Host header, which `fetch` cannot set. */
export function statusFor(url: string, host: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(url, { headers: { host } }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on('error', reject)
      .end();
  });
}

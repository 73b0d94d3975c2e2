/**
 * etcdctl commands. The file in fixtures/ records what version 3.4.16 printed and sent (→), and the responses
 * of etcd 3.4.16 (←), without the fields that differ between clusters.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DescMethodUnary, fromJsonString, toJson } from '@bufbuild/protobuf';
import { ConnectError } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it } from 'vitest';
import { Auth, KV } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { serve } from '../../runtime/server/api/served.ts';
import { requireProgram } from '../../setup/programs.ts';
import { etcdctl } from '../server/etcd-process.ts';

const recording = readFileSync(join(import.meta.dirname, 'fixtures/etcdctl.txt'), 'utf8');
const commands = recording
  .trim()
  .split('\n\n')
  .map((command) => {
    const [first = '', ...lines] = command.split('\n');
    const isOfCall = (line: string) => /^[→←] /.test(line);
    return {
      words: first.replace('$ etcdctl ', '').split(' '),
      printed: lines.filter((line) => !isOfCall(line)).join('\n'),
      calls: lines.filter(isOfCall),
    };
  });

const methods = [Auth, KV].flatMap((service) => service.methods) as readonly DescMethodUnary[];

/** Replays a recorded call, with the latest auth token if the recording has one. */
class Caller {
  readonly #transport: ReturnType<typeof createGrpcTransport>;
  #token = '';

  constructor(baseUrl: string) {
    this.#transport = createGrpcTransport({ baseUrl });
  }

  /** Returns the response in the format of the recording. */
  async answerTo(call: string): Promise<string> {
    const [, path, withToken, request = ''] = /^→ (\S+)( with token)? (.*)$/.exec(call) ?? [];
    const method = methods.find(({ parent, name }) => `${parent.name}/${name}` === path);
    if (method === undefined) throw new Error(`There is no such call: ${call}`);
    const headers = withToken === undefined ? {} : { token: this.#token };
    const input = fromJsonString(method.input, request);
    try {
      const { message } = await this.#transport.unary(method, undefined, undefined, headers, input);
      return `← ${this.#textOf(toJson(method.output, message) as unknown as Answer)}`;
    } catch (thrown) {
      if (!(thrown instanceof ConnectError)) throw thrown;
      return `← ${thrown.code} ${thrown.rawMessage}`;
    }
  }

  #textOf({ header, token, ...others }: Answer): string {
    if (token !== undefined) this.#token = token;
    const { revision } = header;
    return JSON.stringify({ header: { revision }, ...(token !== undefined && { token: '…' }), ...others });
  }
}

interface Answer {
  readonly header: { readonly revision: string };
  readonly token?: string;
}

it('etcdctl’s calls for users, roles and authentication get the same responses as from etcd', async () => {
  const caller = new Caller((await serve()).url);
  const calls: string[] = [];

  for (const call of commands.flatMap((command) => command.calls).filter((line) => line.startsWith('→')))
    calls.push(call, await caller.answerTo(call));

  expect(calls).toEqual(commands.flatMap((command) => command.calls));
});

it('etcdctl prints the same output for each command as it does against etcd', async (context) => {
  requireProgram(context, 'etcdctl');
  const { url } = await serve();

  for (const { words, printed } of commands) {
    const text = await etcdctl(url, ...words).catch(({ message }) => message);
    expect(text, words.join(' ')).toContain(printed);
  }
});

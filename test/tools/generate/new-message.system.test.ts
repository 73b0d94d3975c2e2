/** Follows "Add a message or an event" of docs/spec/editing.md, in a copy of the real specification. */

import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { MESSAGE_LAYOUTS, type MessageLayout } from '../../../generated/messages/peer-codec.ts';
import type { PeerMessage } from '../../../generated/vocabulary.ts';
import { repository } from '../../../tools/build/repository.ts';
import { checkMessageFields } from '../../../tools/generate/check/check-names.ts';
import { emitters } from '../../../tools/generate/emitters.ts';
import { Refusals } from '../../../tools/generate/refusal.ts';
import { run } from '../../../tools/generate/update-generated.ts';
import { sampleMessages } from '../../../tools/lib/chart/sample-messages.ts';
import { SpecFixture } from './spec-fixture.ts';

const fixture = new SpecFixture();
afterAll(() => fixture.remove());

const printed: string[] = [];
let exitCode: number;

beforeAll(async () => {
  for (const path of ['spec', '.biome.json', '.gitignore'])
    cpSync(join(repository, path), join(fixture.root, path), {
      recursive: true,
      filter: (file) => !file.endsWith('tsconfig.json'),
    });
  const released = readFileSync(join(repository, 'generated/messages/layouts.txt'), 'utf8');
  fixture.write({ 'spec/released-layouts.txt': released });
  const declaration = `/** The sender has stepped down. @thesis §6.2 @since ${version} */
export interface LeaderStopped {
  readonly type: 'LeaderStopped';
  readonly from: NodeId;
  readonly term: Term;
}

export type ServerMessage =
  | LeaderStopped`;
  fixture.plant('spec/messages.ts', 'export type ServerMessage =', declaration);
  const handlers = `LeaderStopped: [
      /** The message carries a newer term. @paper §5.1 */
      { guard: 'termIsNewer', target: '.follower', actions: 'adoptTerm' },
      ignore('The election timer will expire.'),
    ],
    PeerUnreachable:`;
  fixture.plant('spec/machines/server.machine.ts', 'PeerUnreachable:', handlers);

  exitCode = await run({
    root: fixture.root,
    isCheck: false,
    emitters,
    print: (line) => printed.push(line),
  });
});

const version = (MESSAGE_LAYOUTS.at(-1) as MessageLayout).since + 1;

it('the generator accepts a new message at any position of ServerMessage', () => {
  expect(exitCode, printed.join('\n')).toBe(0);
});

it('the generated code passes the lint', () => {
  const biome = join(repository, 'node_modules/@biomejs/biome/bin/biome');
  const words = [biome, 'check', '--vcs-enabled=false', '--error-on-warnings', 'generated'];

  const { status, stderr } = spawnSync(process.execPath, words, { cwd: fixture.root, encoding: 'utf8' });

  expect(status, stderr).toBe(0);
});

async function codecs() {
  const layouts = (await fixture.load('generated/messages/peer-codec.ts')).MESSAGE_LAYOUTS as MessageLayout[];
  return [MESSAGE_LAYOUTS.at(-1), layouts.at(-2), layouts.at(-1)].map((layout) => {
    const { hash, createCodec } = layout as MessageLayout;
    const codec = createCodec((bytes, start, end) => crc32(bytes.subarray(start, end)));
    const encode = (message: PeerMessage) => {
      const writer = new ByteWriter();
      codec.encodePeerMessage(message, writer);
      return writer.bytes().slice();
    };
    return { hash, encode, decode: (bytes: Uint8Array) => codec.decodePeerMessage(bytes, 0, bytes.length) };
  });
}

it('the released messages keep their bytes in every version', async () => {
  const [released, older, latest] = await codecs();

  expect(older?.hash).toBe(released?.hash);
  for (const message of sampleMessages) {
    expect(older?.encode(message)).toEqual(released?.encode(message));
    expect(latest?.encode(message)).toEqual(released?.encode(message));
  }
});

it('the new message is neither sent nor accepted before its version', async () => {
  const [, older, latest] = await codecs();
  const message = { type: 'LeaderStopped', from: 'n1', term: 3 } as unknown as PeerMessage;

  const bytes = latest?.encode(message) as Uint8Array;

  expect(latest?.decode(bytes)).toEqual(message);
  expect(older?.encode(message)).toHaveLength(0);
  expect(older?.decode(bytes)).toMatchObject({ reason: 'unknownType' });
});

it('a message without a term is refused at its declaration, not in the rules that read it', () => {
  const text = readFileSync(join(repository, 'spec/messages.ts'), 'utf8');
  const edited = text.replace(/(interface TimeoutNowRequest [^}]*?) {2}readonly term: Term;\n/, '$1');
  const line = text.slice(0, text.indexOf('interface TimeoutNowRequest')).split('\n').length;
  const refusals = new Refusals();

  checkMessageFields(new Map([['spec/messages.ts', edited]]), refusals);

  expect(refusals.all).toMatchObject([
    { location: `spec/messages.ts:${line}`, fix: 'Add `readonly term: Term;`.' },
  ]);
});

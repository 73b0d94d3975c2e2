/** Released messages keep their encoding. New fields and messages name the version that first sends them. */

import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { emitCodec, LAYOUTS_FILE } from '../../../tools/generate/codec/emit-codec.ts';
import { FIRST_VERSION as FIRST } from '../../../tools/generate/codec/read-message-shapes.ts';
import { changedLayouts } from '../../../tools/generate/diagnostics/changed-layouts.ts';
import { readSources } from '../../../tools/generate/diagnostics/spec-sources.ts';
import { ChartRefused } from '../../../tools/generate/refusal.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { generatedProblems } from '../../../tools/generate/type-check.ts';
import { SpecFixture } from './spec-fixture.ts';

const NEXT = FIRST + 1;

const ping = `export interface Ping {
  readonly type: 'Ping';
  readonly count: number;
  readonly isLast: boolean;
}
`;
const pong = `export interface Pong {
  readonly type: 'Pong';
  readonly count: number;
}
`;
const both = `${ping}${pong}export type PeerMessage = Ping | Pong;\n`;

function fixtureWith(messages: string): SpecFixture {
  const fixture = new SpecFixture();
  onTestFinished(() => fixture.remove());
  fixture.write({ 'spec/messages.ts': messages });
  return fixture;
}

const codecOf = ({ root }: SpecFixture) => emitCodec(new SpecSource(root));
let released: string;
beforeAll(() => {
  const fixture = new SpecFixture();
  fixture.write({ 'spec/messages.ts': both });
  released = codecOf(fixture).find(({ path }) => path === LAYOUTS_FILE)?.text ?? '';
  fixture.remove();
});

/** The changes that a commit must not have, after the release of `both`. */
function changesIn(messages: string, heading = ''): readonly string[] {
  const fixture = fixtureWith(messages);
  fixture.write({ 'spec/released-layouts.txt': heading + released });
  const changes = changedLayouts(fixture.root, readSources(fixture.root), codecOf(fixture));
  return changes.map(({ location, problem, fix }) => `${location} ${problem} ${fix}`);
}

const count = 'readonly count: number;';

it('the advised version is one that no other feature has taken, but an earlier tag is accepted', () => {
  const withHops = (tags: string) =>
    both.replace(count, `${count}\n  /** ${tags} */\n  readonly hops: number;`);
  const heading = `versions up to ${NEXT + 1} are taken\n`;

  expect(changesIn(withHops('New.'), heading)).toEqual([expect.stringContaining(`Add @since ${NEXT + 2} `)]);
  expect(changesIn(withHops(`@since ${NEXT} @default 0`), heading)).toEqual([]);
});

it('a change that breaks several released versions is reported once', () => {
  const withHops = both.replace(count, `${count}\n  readonly hops: number;`);
  const secondRelease = released.replace(`version ${FIRST}`, `version ${NEXT}`);

  expect(changesIn(withHops, secondRelease)).toEqual([expect.stringContaining(`Add @since ${NEXT + 1} `)]);
});

it.each([
  [
    'a new field',
    both.replace(count, `${count}\n  readonly hops: number;`),
    RegExp(`:4 .* 'hops' of Ping.* @since ${NEXT}`),
  ],
  [
    'a removed field',
    both.replace(`  ${count}\n`, ''),
    RegExp(`:1 .* 'count' of Ping, which is missing.* @until ${NEXT}`),
  ],
  ['another type', both.replace(count, 'readonly count: boolean;'), /:3 .* 'count' of Ping differently/],
  [
    'a new message',
    `${both.replace('| Pong', '| Pong | Pang')}${pong.replaceAll('Pong', 'Pang')}`,
    RegExp(`'Pang'.*@since ${NEXT}`),
  ],
  ['a removed message', `${ping}export type PeerMessage = Ping;\n`, /'Pong', which is missing/],
  ['another order', both.replace('Ping | Pong', 'Pong | Ping'), /different type number for 'Pong'/],
])('%s is refused after a release, with the missing tag', (_what, messages, expected) => {
  expect(changesIn(messages)).toEqual([expect.stringMatching(expected)]);
});

const tagged = [
  [
    'a new field',
    both.replace(count, `/** @since ${NEXT} @default 3 */\n  readonly hops: number;\n  ${count}`),
  ],
  [
    'a removed field',
    both.replace('  readonly isLast', `  /** @until ${NEXT} @default true */\n  readonly isLast`),
  ],
  [
    'a new message',
    `${both.replace('| Pong', '| Pong | Pang')}/** @since ${NEXT} */\n${pong.replaceAll('Pong', 'Pang')}`,
  ],
] as const;

it.each(tagged)(
  '%s is possible with its tags, and the codec of each version type-checks',
  async (_, messages) => {
    const fixture = fixtureWith(messages);

    expect(changesIn(messages)).toEqual([]);
    expect(await generatedProblems(fixture.root, codecOf(fixture))).toEqual([]);
  },
);

it.each([
  [`@since ${NEXT}`, 'number', /hops has no @default.*Write @default 0/s],
  [`@since ${NEXT} @default yes`, 'number', /@default yes is not a value of hops/],
  ['@since soon @default 0', 'number', /@since soon is not a version/],
  [
    `@since ${FIRST} @default 0`,
    'number',
    RegExp(`@since ${FIRST} is too old.*Remove the tag.*write @since ${NEXT}`, 's'),
  ],
  [
    '@until 5 @default 0',
    'number',
    RegExp(`@until 5 is too old.*Delete the field.*write @until ${NEXT}`, 's'),
  ],
  [`@since ${NEXT} @default 0 @maxBytes 9`, 'Uint8Array', /Let its type allow null/],
])('the tags %s of a field with the type %s are refused', (tags, type, expected) => {
  const field = `/** ${tags} */\n  readonly hops: ${type};`;
  const fixture = fixtureWith(both.replace(count, `${count}\n  ${field}`));

  const generate = () => codecOf(fixture);

  expect(generate).toThrow(ChartRefused);
  expect(generate).toThrow(expected);
});

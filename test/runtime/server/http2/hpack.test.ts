/** HPACK header compression, tested with the examples of RFC 7541. */
import { describe, expect, it } from 'vitest';
import { HeaderDecoder } from '../../../../runtime/server/http2/hpack/header-decoder.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { huffmanText } from '../../../../runtime/server/http2/hpack/huffman.ts';
import { RepeatedBlock } from '../../../../runtime/server/http2/hpack/repeated-block.ts';

const bytes = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex');

/** Decodes one block after the other, and returns the fields as text. */
function decoded(blocks: readonly string[], maxListBytes = 65_536): (string[] | undefined)[] {
  const decoder = new HeaderDecoder(maxListBytes);
  return blocks.map((block) => decoder.decode(bytes(block))?.map(({ name, value }) => `${name}: ${value}`));
}

const requests = [
  [':method: GET', ':scheme: http', ':path: /', ':authority: www.example.com'],
  [':method: GET', ':scheme: http', ':path: /', ':authority: www.example.com', 'cache-control: no-cache'],
  [
    ':method: GET',
    ':scheme: https',
    ':path: /index.html',
    ':authority: www.example.com',
    'custom-key: custom-value',
  ],
];
const [location, date] = ['location: https://www.example.com', 'date: Mon, 21 Oct 2013 20:13:21 GMT'];
const responses = [
  [':status: 302', 'cache-control: private', date, location],
  [':status: 307', 'cache-control: private', date, location],
  [
    ':status: 200',
    'cache-control: private',
    'date: Mon, 21 Oct 2013 20:13:22 GMT',
    location,
    'content-encoding: gzip',
    'set-cookie: foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1',
  ],
];
/** The examples with responses have a dynamic table of 256 bytes. */
const smallTable = '3fe101';

describe('the examples of RFC 7541 are decoded:', () => {
  it.each([
    [
      'requests (C.3)',
      requests,
      [
        '8286 8441 0f77 7777 2e65 7861 6d70 6c65 2e63 6f6d',
        '8286 84be 5808 6e6f 2d63 6163 6865',
        '8287 85bf 400a 6375 7374 6f6d 2d6b 6579 0c63 7573 746f 6d2d 7661 6c75 65',
      ],
    ],
    [
      'requests with Huffman’s code (C.4)',
      requests,
      [
        '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff',
        '8286 84be 5886 a8eb 1064 9cbf',
        '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf',
      ],
    ],
    [
      'responses that evict fields from the table (C.5)',
      responses,
      [
        `${smallTable} 4803 3330 3258 0770 7269 7661 7465 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133
          2032 303a 3133 3a32 3120 474d 546e 1768 7474 7073 3a2f 2f77 7777 2e65 7861 6d70 6c65 2e63 6f6d`,
        '4803 3330 37c1 c0bf',
        `88c1 611d 4d6f 6e2c 2032 3120 4f63 7420 3230 3133 2032 303a 3133 3a32 3220 474d 54c0 5a04 677a
          6970 7738 666f 6f3d 4153 444a 4b48 514b 425a 584f 5157 454f 5049 5541 5851 5745 4f49 553b
          206d 6178 2d61 6765 3d33 3630 303b 2076 6572 7369 6f6e 3d31`,
      ],
    ],
    [
      'responses with Huffman’s code (C.6)',
      responses,
      [
        `${smallTable} 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6
          2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae 82ae 43d3`,
        '4883 640e ffc1 c0bf',
        `88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b d9ab 77ad 94e7 821d
          d7f2 e6c7 b335 dfdf cd5b 3960 d5af 2708 7f36 72c1 ab27 0fb5 291f 9587 3160 65c0 03ed 4ee5
          b106 3d50 07`,
      ],
    ],
  ])('%s', (_, expected, blocks) => {
    expect(decoded(blocks.map((block) => block.replace(/\s/g, '')))).toEqual(expected);
  });
});

it('the Huffman code also covers rare bytes (RFC 7541 Appendix B)', () => {
  const codes = { ffc7: 0, fffe1f: 92, fffffbbf: 255, ffffffef: 249 };

  expect(Object.keys(codes).map((hex) => huffmanText(bytes(hex))?.charCodeAt(0))).toEqual(
    Object.values(codes),
  );
});

it.each([
  ['padding of eight bits', '1fff'],
  ['padding with a zero', '18'],
  ['the end of the string', 'fffffffc'],
])('a Huffman-coded string must not have %s (§5.2)', (_, hex) => {
  expect(huffmanText(bytes(hex))).toBeUndefined();
});

it.each([
  ['an index without a field', '80'],
  ['an index after the last field', 'be'],
  ['an integer without an end', 'ff8080808080'],
  ['an incomplete integer', 'ff'],
  ['an incomplete string', '400a6375'],
  ['a name and no value', '4001'],
  ['a table size after a field', '8220'],
  ['a table size over the limit', '3fe21f'],
])('a header with %s is rejected', (_, block) => {
  expect(() => decoded([block])).toThrow(/^cannot decode a header block: /);
});

it('a header block over the limit is not returned, but its fields still enter the dynamic table', () => {
  const [first, second] = decoded([`400161 0a78787878787878787878${'82'.repeat(20)}`, 'be'], 500);

  expect([first, second]).toEqual([undefined, ['a: xxxxxxxxxx']]);
});

it('a field that is larger than the table empties it (§4.4)', () => {
  const blocks = ['4001610162', `${smallTable}4001637f8102${'64'.repeat(384)}`, 'be'];

  expect(() => decoded(blocks)).toThrow('there is no field with index 62');
});

describe('the encoder', () => {
  it('writes fields that the decoder returns, in the same order', () => {
    const fields = {
      ':status': 200,
      'content-type': 'application/grpc',
      'x-long': 'v'.repeat(300),
      'set-cookie': ['a', 'b'],
      'x-absent': undefined,
      allow: '',
    };

    const [text] = decoded([encodeHeaders(fields).toString('hex')]);

    expect(text).toEqual([
      ':status: 200',
      'content-type: application/grpc',
      `x-long: ${'v'.repeat(300)}`,
      'set-cookie: a',
      'set-cookie: b',
      'allow: ',
    ]);
  });

  it.each(['a\nb', 'a\0', '中'])('rejects a value that would make the response malformed', (value) => {
    expect(() => encodeHeaders({ name: value })).toThrow(
      'Cannot send the header name: it has control characters.',
    );
  });
});

it('a repeated block decodes to the same fields until the dynamic table changes', () => {
  const decoder = new HeaderDecoder(65_536);
  const repeated = new RepeatedBlock<string>(decoder);
  const meaningOf = (hex: string) => {
    const block = bytes(hex);
    const known = repeated.find(block);
    if (known !== undefined) return `again ${known}`;
    const { tableChanges } = decoder;
    const meaning = decoder.decode(block)?.[0]?.value ?? '';
    repeated.remember(block, tableChanges, meaning);
    return meaning;
  };
  const [addOne, addTwo, newest] = ['4001 6101 31', '4001 6101 32', 'be'];

  const meanings = [addOne, newest, newest, addTwo, newest, addTwo, addTwo, newest, newest].map(meaningOf);

  expect(meanings).toEqual(['1', '1', 'again 1', '2', '2', '2', '2', '2', 'again 2']);
});

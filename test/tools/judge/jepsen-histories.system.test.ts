/** Histories of Jepsen have the same meaning as in jepsen.history, jepsen.independent and Knossos. */
import { describe, expect, it } from 'vitest';
import { MalformedHistory } from '../../../tools/judge/formats/malformed-history.ts';
import { readHistory } from '../../../tools/judge/formats/read-history.ts';

type Event = readonly [process: number | string, type: string, action: string, value?: string, more?: string];

const map = ([process, type, action, value, more = '']: Event) =>
  `{:process ${process}, :type :${type}, :f :${action}${value === undefined ? '' : `, :value ${value}`}${more}}`;
const edn = (...events: readonly Event[]) => events.map(map).join('\n');
const done = (action: string, value: string, seen = value): readonly Event[] => [
  [0, 'invoke', action, action === 'read' && seen === value ? 'nil' : value],
  [0, 'ok', action, seen],
];

const written = done('write', '3');
const readsThree = done('read', '3');
const readsFour = done('read', '4');
const getsNil = done('get', '[:x nil]');
const getsEmpty = done('get', '[:x nil]', '[:x ""]');

const verdicts: readonly (readonly [string, 'ok' | 'illegal', string])[] = [
  ['a vector of events', 'ok', `[${edn(...written, ...readsThree)}]`],
  ['a list on one line', 'illegal', `(${[...written, ...readsFour].map(map).join(' ')})`],
  ['events on one line, without a list', 'illegal', [...written, ...readsFour].map(map).join('')],
  ['events printed over several lines', 'illegal', edn(...written, ...readsFour).replaceAll(', ', ',\n  ')],
  [
    'records with a type tag',
    'illegal',
    edn(...written, ...readsFour).replaceAll('{', '#jepsen.history.Op{:index -1, :time 5, '),
  ],
  [
    'events that are discarded with #_',
    'ok',
    edn(...written, ...readsThree).concat('\n#_', edn([0, 'ok', 'read', '9'])),
  ],
  ['events in a comment', 'ok', `; ${edn([0, 'ok', 'read', '9'])}\n${edn(...written, ...readsThree)}`],
  [
    'errors that contain brackets, quotes and events',
    'illegal',
    edn(
      [0, 'invoke', 'write', '3'],
      [
        0,
        'info',
        'write',
        '3',
        ', :error ["}" jepsen.util/timeout "INFO jepsen.util - 0 :ok :read 4" #{\\} \\"}]',
      ],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read', '4'],
    ),
  ],
  [
    'a failed cas without an error',
    'ok',
    edn(...written, [1, 'invoke', 'cas', '[3 2]'], [1, 'fail', 'cas', '[3 2]'], ...readsThree),
  ],
  [
    'a cas that succeeded although the register had another value',
    'illegal',
    edn(...written, ...done('cas', '[2 4]')),
  ],
  ['keywords as values', 'illegal', edn(...done('write', ':a'), ...done('read', ':b'))],
  [
    'a keyword and a string with the same letters',
    'illegal',
    edn(...done('write', ':a'), ...done('read', '":a"')),
  ],
  ['a whole number and a double', 'illegal', edn(...done('write', '1'), ...done('read', '1.0'))],
  ['a number that is printed as BigInt', 'ok', edn(...done('write', '1'), ...done('read', '1N'))],
  ['sets as values', 'ok', edn(...done('write', '#{1 2}'), ...done('read', '#{2 1}'))],
  [
    'vectors of three items as values',
    'illegal',
    edn(...done('write', '[1 2 3]'), ...done('read', '[1 2 4]')),
  ],
  [
    'a time as value',
    'illegal',
    edn(...done('write', '#inst "2020-01-01T00:00:00Z"'), ...done('read', '#inst "2021-01-01T00:00:00Z"')),
  ],
  [
    'keywords as keys',
    'ok',
    edn(...done('write', '[:x 1]'), ...done('write', '[:y 2]'), ...done('read', '[:x nil]', '[:x 1]')),
  ],
  [
    'a stale read under a keyword',
    'illegal',
    edn(...done('write', '[:x 1]'), ...done('write', '[:y 2]'), ...done('read', '[:x nil]', '[:x 2]')),
  ],
  [
    'keys that differ only in their type',
    'ok',
    edn(...done('write', '["1" 1]'), ...done('write', '[1 2]'), ...done('read', '["1" nil]', '["1" 1]')),
  ],
  ['nil as key', 'illegal', edn(...done('write', '[nil 1]'), ...done('read', '[nil nil]', '[nil 2]'))],
  [
    'tuples with a type tag',
    'illegal',
    edn(...done('write', '[:x 1]'), ...done('read', '[:x nil]', '[:x 2]')).replaceAll(
      '[',
      '#clojure.lang.MapEntry[',
    ),
  ],
  [
    'keys in the field :key',
    'ok',
    edn(
      [0, 'invoke', 'write', '1', ', :key :x'],
      [0, 'ok', 'write', '1', ', :key :x'],
      [0, 'invoke', 'write', '2', ', :key :y'],
      [0, 'ok', 'write', '2', ', :key :y'],
      [0, 'invoke', 'read', 'nil', ', :key :x'],
      [0, 'ok', 'read', '1'],
    ),
  ],
  [
    'a cas with a key in the field :key',
    'illegal',
    edn(
      [0, 'invoke', 'write', '1', ', :key :x'],
      [0, 'ok', 'write', '1', ', :key :x'],
      [0, 'invoke', 'cas', '[2 3]', ', :key :x'],
      [0, 'ok', 'cas', '[2 3]', ', :key :x'],
    ),
  ],
  [
    'a write whose process crashed, and a later read of its value',
    'ok',
    edn(
      [0, 'invoke', 'write', '1'],
      [0, 'info', 'write', '1'],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read', '1'],
    ),
  ],
  [
    'a write that is acknowledged after an :info',
    'illegal',
    edn(
      [0, 'invoke', 'write', '1'],
      [0, 'info', 'write', '1'],
      [0, 'ok', 'write', '1'],
      ...done('read', 'nil', 'nil'),
    ),
  ],
  [
    'a nemesis whose events look like those of clients',
    'ok',
    edn(
      [':nemesis', 'info', 'write', '9'],
      ...written,
      [':nemesis', 'info', 'start', '{"n1" #{"n2"}}'],
      ...readsThree,
    ),
  ],
  ['a message of a process without an invocation', 'ok', edn([7, 'info', 'log', '"hello"'], ...written)],
  [
    'names instead of process numbers',
    'illegal',
    edn(...written, ...readsFour).replaceAll(':process 0', ':process :client-a'),
  ],
  [
    'events that are sorted by process',
    'ok',
    edn(
      [0, 'invoke', 'write', '1', ', :index 0'],
      [0, 'ok', 'write', '1', ', :index 1'],
      [0, 'invoke', 'write', '2', ', :index 4'],
      [0, 'ok', 'write', '2', ', :index 5'],
      [1, 'invoke', 'read', 'nil', ', :index 2'],
      [1, 'ok', 'read', '1', ', :index 3'],
    ),
  ],
  ['a store of numbers', 'illegal', edn(...done('put', '[:x 1]'), ...done('get', '[:x nil]', '[:x "1"]'))],
  ['a get of nil after a put of ""', 'illegal', edn(...done('put', '[:x ""]'), ...getsNil)],
  ['a get of nil after an append of ""', 'illegal', edn(...done('append', '[:x ""]'), ...getsNil)],
  ['a get of nil before a put of ""', 'ok', edn(...getsNil, ...done('put', '[:x ""]'), ...getsEmpty)],
  ['a get of nil before an append of ""', 'ok', edn(...getsNil, ...done('append', '[:x ""]'), ...getsEmpty)],
  ['"" for a missing key, and as a value', 'ok', edn(...getsEmpty, ...done('put', '[:x ""]'), ...getsEmpty)],
  [
    'history.txt',
    'illegal',
    '0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t4\n',
  ],
  [
    'a log with thread names, and errors that are not EDN',
    'illegal',
    [
      'INFO [2018-02-02 16:14:37,588] jepsen worker 1 - jepsen.util 0\t:invoke\t:write\t:a',
      'WARN [2018-02-02 16:14:38,588] jepsen worker 1 - jepsen.core Process 0 crashed',
      'java.net.SocketTimeoutException: {Read timed out',
      'INFO [2018-02-02 16:14:39,588] jepsen worker 1 - jepsen.util 0\t:info\t:write\t:a\tindeterminate: {Read "timed',
      'INFO [2018-02-02 16:14:39,588] jepsen worker 2 - jepsen.util 1\t:invoke\t:read\tnil',
      'INFO [2018-02-02 16:14:39,588] jepsen worker 2 - jepsen.util 1\t:ok\t:read\t"a"',
    ].join('\n'),
  ],
  [
    'a log that begins with a bracket',
    'ok',
    '[main] INFO jepsen.util: 0 :invoke :write 3\n[main] INFO jepsen.util: 0 :ok :write 3',
  ],
];

describe('a Jepsen history', () => {
  it.each(verdicts)('with %s is %s', (_, verdict, text) => {
    expect(readHistory(text).judge({}).verdict).toBe(verdict);
  });

  const refused: readonly (readonly [string, number, string])[] = [
    [edn(...done('write', '[:x 1]'), ...done('read', '[:x 1]')), 3, 'which may be a key and a value'],
    [
      edn(...done('write', '[:x 1]'), ...done('read', '[:x nil]', '[:y 1]')),
      4,
      'key :y completes an operation on the key :x',
    ],
    [edn([0, 'invoke', 'write', '1', ', :key 1'], [1, 'invoke', 'read']), 2, 'has no :key, but line 1 has'],
    [
      edn([0, 'invoke', 'write', '1'], [0, 'ok', 'write', '2']),
      2,
      ':value is 2, but line 1 invoked it with 1',
    ],
    [edn([0, 'invoke', 'cas', '7'], [0, 'ok', 'cas', '7']), 1, 'the value of :cas is 7'],
    [edn([0, 'info', 'write', '1'], ...written), 1, 'has not invoked it'],
    [edn([0, 'invoke', 'write', '1', ', :value 2']), 1, 'has :value twice'],
    [
      edn([0, 'invoke', 'write', '1', ', :index 4'], [0, 'ok', 'write', '1', ', :index 4']),
      2,
      'line 1 has the same :index 4',
    ],
    [edn([0, 'invoke', 'txn', '[[:r 1 nil]]']), 1, ':txn is an unknown operation'],
    [edn([0, 'done', 'write', '1']), 1, ':type is :done. Make it :invoke, :ok, :fail or :info'],
    [edn([0, 'invoke', 'append', '[1 2]', ', :key 1']), 1, 'only strings can be appended to'],
    [`\n\n[${edn(...written)}\n`, 3, 'the [ is not closed'],
    [`[${edn(...written)}]\n7`, 3, 'something follows the list'],
    [`${edn(...written)}\n(1 2)`, 3, '[1 2] is not an event'],
    ['[{"client":"a"}]', 1, 'a JSON array'],
  ];

  it.each(refused)('%j is refused with line %i', (text, line, fact) => {
    const read = () => readHistory(text);

    expect(read).toThrow(MalformedHistory);
    expect(read).toThrow(expect.objectContaining({ line, message: expect.stringContaining(fact) }));
  });
});

it('a history with only failed operations is legal', () => {
  const history = readHistory(edn([0, 'invoke', 'write', '1'], [0, 'fail', 'write', '1']));

  expect(history.judge({})).toMatchObject({ verdict: 'ok', operations: 0 });
});

describe('the initial value', () => {
  const remarksOf = (text: string, initial?: string) => {
    const history = readHistory(text, initial === undefined ? {} : { initial });
    const verdict = history.judge({});
    return verdict.verdict === 'illegal' ? history.remarks(verdict) : verdict.verdict;
  };
  const ndjson = [
    '{"format":"raftchart-history","version":1,"model":"register"}',
    '{"client":1,"call":3,"return":4,"input":{"op":"read","key":"x"},"output":{"value":"a"}}',
  ].join('\n');

  it('is nil, and the report says so if the verdict depends on it', () => {
    expect(remarksOf(edn(...done('read', '0'), ...written))).toEqual([
      expect.stringMatching(/depends on the initial value, nil: with 0, .*--initial 0\./),
    ]);
    expect(remarksOf(ndjson)).toEqual([expect.stringMatching(/initial value, null: .*--initial '"a"'\./)]);
    expect(remarksOf(edn(...done('cas', '["a" 1]')))).toEqual([expect.stringContaining(`--initial '"a"'.`)]);
  });

  it('is not mentioned if the history is illegal with every initial value', () => {
    expect(remarksOf(edn(...done('read', '0'), ...written, ...readsFour))).toEqual([]);
  });

  it('can be set with an option, as it is written in the file or without quotes', () => {
    expect(remarksOf(edn(...done('read', '0')), '0')).toBe('ok');
    expect(remarksOf(edn(...done('read', ':a')), ':a')).toBe('ok');
    expect(remarksOf(edn(...done('read', '"a"')), 'a')).toBe('ok');
    expect(remarksOf(edn(...done('read', '"a b"')), 'a b')).toBe('ok');
    expect(
      remarksOf(edn(...done('read', '[:x nil]', '[:x 0]'), ...done('read', '[:y nil]', '[:y 0]')), '0'),
    ).toBe('ok');
    expect(remarksOf(ndjson, 'a')).toBe('ok');
    expect(remarksOf(ndjson, '"a"')).toBe('ok');
    expect(remarksOf(edn(...done('read', 'nil', 'nil')), '0')).toHaveLength(1);
  });

  it('cannot be set for a model without an initial value', () => {
    const store = edn([0, 'invoke', 'append', '"a"', ', :key 1']);

    expect(() => readHistory(store, { initial: 'a' })).toThrow('Leave out --initial');
    expect(() =>
      readHistory(ndjson.replace('register', 'append-store').replace('"read"', '"get"'), { initial: 'a' }),
    ).toThrow('Leave out --initial');
  });

  it('is not returned by a read after a write, and the report explains what a read of nil means', () => {
    expect(remarksOf(edn(...written, ...done('read', 'nil', 'nil')))).toEqual([
      expect.stringContaining('reads of nil, which mean that the register had no value'),
    ]);
  });
});

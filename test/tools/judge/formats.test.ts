import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MalformedHistory } from '../../../tools/judge/formats/malformed-history.ts';
import { readHistory } from '../../../tools/judge/formats/read-history.ts';
import { judgeFiles } from '../../../tools/judge/judge-files.ts';

const log = (...events: readonly string[]) =>
  events.map((event) => `INFO  jepsen.util - ${event}\n`).join('');
/** A history in raftchart's own format. */
const ndjson = (...lines: readonly object[]) =>
  [{ format: 'raftchart-history', version: 1, model: 'key-value-store' }, ...lines]
    .map((line) => JSON.stringify(line))
    .join('\n');
const put = { client: 'a', call: 1, return: 2, input: { op: 'put', key: 'x', value: '1' }, output: {} };
const stale = { client: 'b', call: 3, return: 4, input: { op: 'get', key: 'x' }, output: { value: null } };
const edn = (...events: readonly string[]) => events.map((event) => `{:process ${event}}\n`).join('');
const written = log('0\t:invoke\t:write\t3', '0\t:ok\t:write\t3');
const withFailedCas = `${written}${log('1\t:invoke\t:cas\t[3 4]', '1\t:fail\t:cas\t[3 4]')}`;

const verdicts: readonly (readonly [string, 'ok' | 'illegal', string])[] = [
  ['a log of etcd', 'ok', `${written}${log('1\t:invoke\t:read\tnil', '1\t:ok\t:read\t3')}`],
  ['a log with a stale read', 'illegal', `${written}${log('1\t:invoke\t:read\tnil', '1\t:ok\t:read\tnil')}`],
  ['a failed cas', 'ok', withFailedCas],
  ['a failed cas with an error', 'ok', withFailedCas.replace(/\[3 4\]\n$/, '[3 4]\t:no-leader\n')],
  [
    'a read that timed out',
    'ok',
    `${written}${log('1\t:invoke\t:read\tnil', '1\t:fail\t:read\t:timed-out')}`,
  ],
  ['a log with hints', 'ok', log('6 \t:invoke :write \t38 \t:hint 0', '6 \t:ok :write \t38 \t:hint 2')],
  ['a nemesis', 'ok', `${written}${log(':nemesis\t:info\t:start\t"cut off"')}WARN something else\n`],
  [
    'a write with an unknown outcome and a later read of its value',
    'ok',
    log('0 :invoke :write 1', '0 :info :write :timed-out', '1 :invoke :read nil', '1 :ok :read 1'),
  ],
  [
    'a failed write and a read of its value',
    'illegal',
    log('0 :invoke :write 1', '0 :fail :write 1', '1 :invoke :read nil', '1 :ok :read 1'),
  ],
  [
    'a store of strings',
    'ok',
    edn(
      '0, :type :invoke, :f :append, :key "9", :value "x 0 2 y"',
      '1, :type :invoke, :f :get, :key "9", :value nil',
      '1, :type :ok, :f :get, :key "9", :value "x 0 2 y"',
    ),
  ],
  [
    'a store that has lost a value',
    'illegal',
    edn(
      '0, :type :invoke, :f :put, :key "9", :value "a"',
      '0, :type :ok, :f :put, :key "9", :value "a"',
      '1, :type :invoke, :f :get, :key "9", :value nil',
      '1, :type :ok, :f :get, :key "9", :value ""',
    ),
  ],
  [
    'several registers with keys',
    'ok',
    edn(
      '0, :type :invoke, :f :write, :value [1 5], :index 0',
      '0, :type :ok, :f :write, :value [1 5], :index 1',
      '0, :type :invoke, :f :read, :value [2 nil]',
      '0, :type :ok, :f :read, :value [2 nil]',
      '0, :type :invoke, :f :cas, :value [1 [5 6]]',
      '0, :type :ok, :f :cas, :value [1 [5 6]]',
    ),
  ],
  [
    "raftchart's own format",
    'ok',
    ndjson(put, { ...stale, output: { value: '1' } }, { ...stale, return: null, output: undefined }),
  ],
  [
    'a read of another large number that JSON.parse rounds to the same value',
    'illegal',
    log('0 :invoke :write 9007199254740992', '0 :ok :write 9007199254740992').concat(
      '\n',
      log('0 :invoke :read nil', '0 :ok :read 9007199254740993'),
    ),
  ],
  ["a stale read in raftchart's own format", 'illegal', ndjson(put, stale)],
];

describe('a history file', () => {
  it.each(verdicts)('with %s is %s', (_, verdict, text) => {
    expect(readHistory(text).judge({}).verdict).toBe(verdict);
  });

  /** JSON.parse would read both numbers as the first one. */
  const rounded = [
    '{"format":"raftchart-history","version":1,"model":"register"}',
    '{"client":1,"call":1,"return":2,"input":{"op":"write","value":9007199254740992},"output":{}}',
    '{"client":1,"call":3,"return":4,"input":{"op":"read"},"output":{"value":9007199254740993}}',
  ].join('\n');

  const malformed: readonly (readonly [string, number, string])[] = [
    ['', 0, 'the file is empty'],
    ['once upon a time', 1, 'no known format'],
    [log(':nemesis :info :start nil'), 0, 'no operations'],
    [log('0 :invoke :write 1', '0 :invoke :write 2'), 2, 'its operation in line 1 is not completed'],
    [log('0 :ok :write 1'), 1, 'has not invoked'],
    [log('0 :invoke :write'), 1, 'not followed by an action and a value'],
    [log('0 :invoke :enqueue 1'), 1, 'unknown operation'],
    ['{:process 0, :type :invoke, :f :get, :ke', 1, 'it is not EDN'],
    ['{:process 0, :type :invoke}', 1, 'lacks :f'],
    [ndjson({ ...put, return: 0 }), 2, 'before its call'],
    [
      ndjson({ ...put, input: { op: 'push' } }),
      2,
      'input.op is "push". Make it one of "get", "put", "delete"',
    ],
    [`${ndjson(put)}\n{"client":`, 3, 'not JSON'],
    [rounded, 2, 'input.value is 9007199254740992. Make it a string, a number up to 2^53'],
  ];

  it('of an unknown format is refused with a page that the package has', () => {
    expect(() => readHistory('once upon a time')).toThrow('node_modules/raftchart/docs/commands.md');
  });

  it.each(malformed)('%j is refused with line %i', (text, line, fact) => {
    expect(() => readHistory(text)).toThrow(
      expect.objectContaining({ line, message: expect.stringContaining(fact) }),
    );
  });
});

/** A slow regular expression, or a recursion for each bracket, would time out or overflow the stack here. */
describe('a very long line', () => {
  const lines = {
    blanks: `${' '.repeat(30_000)}x`,
    'unclosed quotes': `{:process ${'"\\'.repeat(60_000)}`,
    'nested brackets': `{:process 0, :type :invoke, :f :cas, :value [${'['.repeat(3500)}${']'.repeat(3500)} 1]}`,
    'unclosed brackets': `{:process ${'['.repeat(60_000)}`,
  };

  it.each(Object.entries(lines))('of %s is refused', (_, line) => {
    expect(() => readHistory(line)).toThrow(MalformedHistory);
  });
});

describe('the command', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-judge-'));
  const file = (name: string, text: string | Uint8Array) => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const legal = file('legal.log', written);
  const illegal = file('illegal.ndjson', ndjson(put, stale));
  const cut = file('cut.ndjson', `${ndjson(put)}\n{"client":`);

  const utf16 = file('utf16.log', Buffer.from(`\ufeff${written.replaceAll('\n', '\r\n')}`, 'utf16le'));
  const latin = file('latin.ndjson', Buffer.from(ndjson(put, { ...put, client: 'Müller' }), 'latin1'));

  const failedWrite = log('1 :invoke :write 4', '1 :fail :write 4');
  const mixed = file(
    'mixed.log',
    `${written}${failedWrite}${log('2 :invoke :write 5', '3 :invoke :read nil')}`,
  );
  const failed = file('failed.log', failedWrite);
  const failedAppend = file('append.log', log('1 :invoke :append ["k" "a"]', '1 :fail :append ["k" "a"]'));
  const unanswered = file('unanswered.ndjson', ndjson({ ...put, return: null, output: undefined }));
  const withoutOutput = { ...put, output: undefined };
  const answered = file('answered.ndjson', ndjson(withoutOutput, stale));
  const illegalAnyway = file('anyway.ndjson', ndjson(withoutOutput, put, stale));

  const runs: readonly (readonly [number, readonly string[], object, RegExp])[] = [
    [0, [legal], {}, /legal\.log: ok \(cas-register; 1 operations, 1 keys/],
    [1, [legal, cut, illegal], {}, /has no legal position:\n.*b: \{"op":"get","key":"x"\}/],
    [2, [legal, cut], {}, /cut\.ndjson:3: malformed: the line is not JSON\. Remove the line/],
    [0, [utf16], {}, /utf16\.log: ok \(cas-register; 1 operations/],
    [2, [latin], {}, /latin\.ndjson: cannot be judged: line 3 is not UTF-8 text\. Save the file as/],
    [2, [join(folder, 'none')], {}, /cannot be read/],
    [2, [legal], { steps: 0 }, /undecided: out of steps; .* Judge again/],
    [0, [mixed], {}, /: ok \(.*\): 1 succeeded, 1 failed, 2 unknown$/],
    [2, [failed], {}, /undecided: no operation succeeded.*: 0 succeeded, 1 failed, 0 unknown\. Check/],
    [2, [failedAppend], {}, /undecided: no operation succeeded.*: 0 succeeded, 1 failed, 0 unknown/],
    [2, [unanswered], {}, /undecided: no operation succeeded.*: 0 succeeded, 0 failed, 1 unknown/],
    [
      2,
      [answered],
      {},
      /undecided: 1 operations have a "return" time, but no "output".*first is \[1, ∞\] a:/,
    ],
    [1, [illegalAnyway], {}, /: illegal \(.*\): 2 succeeded, 0 failed, 1 unknown/],
  ];

  it('escapes control characters in names, keys and values', () => {
    const control = { key: 'a\x1b[2J\n', value: '\x9b\u202eé日' };
    const putControl = { ...put, client: 'a\x1b]0;', input: { op: 'put', ...control } };
    const staleControl = { ...stale, client: '\nok', input: { op: 'get', key: control.key } };
    const lines: string[] = [];
    const output = { printVerdict: (line: string) => lines.push(line), printProgress: () => {} };
    const history = ndjson(putControl, staleControl);

    judgeFiles([file('control\n.ndjson', history), join(folder, 'no\x1bwhere')], {}, output);

    expect(lines.join('')).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u);
    expect(lines[0]).toContain('control\\n.ndjson: illegal');
    expect(lines.join('\n')).toContain(
      'a\\u001b]0;: {"op":"put","key":"a\\u001b[2J\\n","value":"\\u009b\\u202eé日"}',
    );
    expect(lines.at(-1)).toContain('no\\u001bwhere: cannot be read');
  });

  it.each(runs)('exits with code %i for %j', (code, paths, limits, expected) => {
    const lines: string[] = [];
    const output = { printVerdict: (line: string) => lines.push(line), printProgress: () => {} };

    expect(judgeFiles(paths, limits, output)).toBe(code);
    expect(lines.join('\n')).toMatch(expected);
  });
});

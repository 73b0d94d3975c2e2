import { describe, expect, it } from 'vitest';
import { readHistory } from '../../../tools/judge/formats/read-history.ts';

const header = '{"format":"raftchart-history","version":1,"model":"key-value-store"}';
const line = (fields: object) =>
  JSON.stringify({
    client: 'a',
    call: 1,
    return: 2,
    input: { op: 'get', key: 'x' },
    output: { value: null },
    ...fields,
  });

/** If such an error were ignored, it would change the verdict. */
const refused: readonly (readonly [object, string])[] = [
  [
    { output: undefined, ouput: { value: 'stale' } },
    'the line has an unknown field, "ouput". Make it an object with "client"',
  ],
  [{ output: { val: 'stale' } }, 'output.value is missing. Make it a string, or null for nothing'],
  [
    { output: { value: null, deleted: 1 } },
    'output has an unknown field, "deleted". Make it an object with "value"',
  ],
  [{ output: null }, 'output is null. Make it an object with "value"'],
  [{ output: {} }, 'output.value is missing'],
  [{ input: { op: 'get', key: 7 } }, 'input.key is 7. Make it a string'],
  [{ input: { op: 'get' } }, 'input.key is missing. Make it a string'],
  [{ input: { op: 'put', key: 'x', value: 1 }, output: {} }, 'input.value is 1. Make it a string'],
  [{ input: { op: 'GET', key: 'x' } }, 'input.op is "GET". Make it one of "get", "put", "delete"'],
  [{ input: { key: 'x' } }, 'input.op is missing. Make it a string'],
  [{ input: { op: 'delete', key: 'x' }, output: { deleted: 2 } }, 'output.deleted is 2. Make it 0 or 1'],
  [{ call: '1' }, 'call is "1". Make it a number'],
  [{ return: undefined }, 'return is missing. Make it a number, the time of the response, or null'],
  [{ client: ['a'] }, 'client is ["a"]. Make it a string or a number'],
];

describe("a line in raftchart's own format", () => {
  it.each(refused)(
    'with %j is refused, with the field, its value and the valid values',
    (fields, message) => {
      expect(() => readHistory(`${header}\n\n${line(fields)}`)).toThrow(
        expect.objectContaining({ line: 3, message: expect.stringContaining(message) }),
      );
    },
  );

  it('is refused if it is nested too deep, but brackets in a string do not count', () => {
    const brackets = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
    const withKey = (key: string) => `${header}\n${line({}).replace('"x"', key)}`;

    expect(() => readHistory(withKey(brackets))).toThrow('the line is nested more than 100 levels deep');
    expect(readHistory(withKey(`"\\"${brackets}"`)).operations).toHaveLength(1);
  });

  it('may contain blanks, and the header may follow blank lines', () => {
    const spaced = line({}).replaceAll(':', ' : ').replaceAll(',', ' , ');

    expect(readHistory(`\n  \n ${header} \n\t${spaced}  \n\n`).judge({}).verdict).toBe('ok');
  });

  it('needs a header before it, and the error explains the header', () => {
    expect(() => readHistory(line({}))).toThrow('a history begins with a line that names its format');
    expect(() => readHistory(header.replace('1', '2'))).toThrow('version is 2. Make it 1');
    expect(() => readHistory(header.replace('key-value-store', 'kv'))).toThrow(
      'model is "kv". Make it one of "register"',
    );
  });
});

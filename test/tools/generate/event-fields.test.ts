/** The description of events and messages, from which tools create and check them. */

import { afterEach, describe, expect, it } from 'vitest';
import { emitEventFields, emitStateFields } from '../../../tools/generate/emit/emit-event-fields.ts';
import { ChartRefused } from '../../../tools/generate/refusal.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { SpecFixture } from './spec-fixture.ts';

const fixtures: SpecFixture[] = [];

afterEach(() => {
  for (const fixture of fixtures.splice(0)) fixture.remove();
});

/** The generated file for one message with these fields. */
function emitted(fields: string, others = ''): string {
  const fixture = new SpecFixture();
  fixtures.push(fixture);
  const message = `export interface Greeting { readonly type: 'Greeting';\n${fields} }`;
  const union = 'export type PeerMessage = Greeting;';
  fixture.write({ 'spec/messages.ts': [others, message, union].join('\n') });
  return emitEventFields(new SpecSource(fixture.root), []).text.replaceAll(/\s+/g, ' ');
}

function refusalOf(fields: string, others = ''): string {
  try {
    return emitted(fields, others);
  } catch (error) {
    if (error instanceof ChartRefused) return error.message;
    throw error;
  }
}

describe('the description of an event', () => {
  it.each([
    ['count: number', "count: { kind: 'number' }"],
    ['isLate: boolean', "isLate: { kind: 'boolean' }"],
    ["kind: 'b' | 'a'", "kind: { kind: 'choice', values: ['a', 'b'] }"],
    ['data: Uint8Array', "data: { kind: 'bytes' }"],
    ['names: readonly string[]', "names: { kind: 'list', item: { kind: 'string' } }"],
    ['isLate: boolean | null', "isLate: { kind: 'nullable', item: { kind: 'boolean' } }"],
    ['count?: number', "count: { kind: 'optional', item: { kind: 'number' } }"],
    ['place: { x: number }', "place: { kind: 'record', fields: {x: { kind: 'number' },} }"],
    ['/** @minimum 1 */ count: number', "count: { kind: 'number', minimum: 1 }"],
    ['/** @minItems 2 */ list: number[]', "list: { kind: 'list', item: { kind: 'number' }, minItems: 2 }"],
  ])('has the field `%s`', (field, described) => {
    expect(emitted(`readonly ${field};`.replace('readonly /**', '/**'))).toContain(
      `'Greeting': {${described},}`,
    );
  });

  it('names branded types and interfaces, which several events share', () => {
    const types =
      "export type Term = number & { readonly brand: 'Term' };\nexport interface Place { term: Term }";

    const text = emitted('readonly from: Place; readonly to: Place | null;', types);

    expect(text).toContain(
      "const Place: FieldType = { kind: 'record', name: 'Place', fields: {term: { kind: 'number', name: 'Term' },} };",
    );
    expect(text).toContain("'Greeting': {from: Place, to: { kind: 'nullable', item: Place },}");
  });

  it.each([
    ['readonly seen: Map<string, number>;', 'has the type Map<string, number>, which traces cannot contain'],
    ['readonly answer: () => void;', 'has the type () => void, which traces cannot contain'],
    ['readonly target: number | string;', 'has the type string | number, which traces cannot contain'],
    ['/** @minItems some */ readonly list: number[];', '@minItems some is not a number.'],
  ])('is refused for `%s`', (fields, reason) => {
    expect(refusalOf(fields)).toContain(reason);
  });

  it('is refused for an interface that contains itself', () => {
    const tree = 'export interface Tree { readonly branches: readonly Tree[] }';

    expect(refusalOf('readonly tree: Tree;', tree)).toContain(
      'has the type Tree, which traces cannot contain',
    );
  });
});

it.each([
  'byIndex: Map<number, string>',
  'byName: { [name: string]: number }',
  'since: Date',
  'since?: number',
  'times: (number | undefined)[]',
])('the field `%s` of the state is refused, with a fix', (field) => {
  const fixture = new SpecFixture();
  fixtures.push(fixture);
  fixture.write({ 'spec/state.ts': `export interface ServerState { ${field} }` });

  const emit = () => emitStateFields(new SpecSource(fixture.root));

  expect(emit).toThrow(/state.ts:1\n.*A field of the state .* traces cannot contain.*Fix: Use a number/s);
});

it.each([
  'ServerState { patience: number }',
  'ServerState { lastLogTerm: number }',
  'ServerState { transfer: Transfer } export interface Transfer { isTold: boolean }',
])('a name that traces use for another value is refused: %s', (declaration) => {
  const fixture = new SpecFixture();
  fixtures.push(fixture);
  fixture.write({ 'spec/state.ts': `export interface ${declaration}` });

  expect(() => emitStateFields(new SpecSource(fixture.root))).toThrow(/Traces use the name.*Fix: Rename/s);
});

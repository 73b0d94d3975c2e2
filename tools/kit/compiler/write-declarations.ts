/** Writes the types of a compiled chart. */

import { type ChartState, leavesOf, stateKey } from '../../generate/chart.ts';
import type { Node } from '../../generate/spec-source.ts';
import type { TypeNames } from './code-scope.ts';
import { layOutType } from './layout.ts';
import { namedTimers, type ProjectChart, propertyName, quoted } from './project-chart.ts';
import { contextIn, eventNamesIn, resultType, typeInSetup } from './types-in-setup.ts';

export class DeclarationWriter {
  readonly #model: ProjectChart;
  readonly #types: TypeNames;
  readonly #textOf: (type: Node | undefined) => string;

  /** `textOf` copies a type, and imports what it needs. */
  constructor(model: ProjectChart, types: TypeNames, textOf: (type: Node | undefined) => string) {
    this.#model = model;
    this.#types = types;
    this.#textOf = textOf;
  }

  exported(): readonly string[] {
    const { chart, syntax, type } = this.#model;
    const textOf = (key: string) => {
      const node = typeInSetup(syntax, key);
      return node === undefined ? undefined : this.#textOf(node);
    };
    // In XState, events without a type can have any fields.
    const fields = /\bevent\b/.test(syntax.file.getText()) ? '; [field: string]: any' : '';
    const untyped = chart.events.map(({ name }) => `{ type: ${quoted(name)}${fields} }`);
    const events = textOf('events') ?? untyped.join(' | ');
    const emitted = /\bemit\(/.test(syntax.file.getText())
      ? '{ type: string; [field: string]: any }'
      : 'never';
    const undeclared = this.#model.isLoose ? 'Record<string, any>' : contextIn(syntax);
    const timers = [...new Set(namedTimers(this.#model).map(({ name }) => quoted(name)))];
    return [
      ...layOutType(`export type ${type}Event =`, events, 0),
      ...layOutType(`export type ${type}Emitted =`, textOf('emitted') ?? emitted, 0),
      ...(this.#types.input === `${type}Input`
        ? layOutType(`export type ${type}Input =`, textOf('input') ?? '', 0)
        : []),
      ...this.#resultLines(),
      ...(timers.length === 0 ? [] : layOutType(`export type ${type}Timer =`, timers.join(' | '), 0)),
      '',
      `export interface ${this.#types.state} {`,
      ...this.#valueLines(),
      ...layOutType('readonly context:', textOf('context') ?? undeclared, 1),
      ...this.#lastLines(),
      ...this.#outputLines(),
      '}',
    ];
  }

  #valueLines(): readonly string[] {
    const { chart, isTable } = this.#model;
    if (isTable)
      return [
        ...valueLines('readonly value:', chart.root, 1),
        '  /** The paths of all active states. */',
        '  readonly active: readonly string[];',
      ];
    const leaves = leavesOf(chart.root).map(({ path }) => quoted(path));
    return layOutType('readonly value:', leaves.join(' | '), 1);
  }

  #lastLines(): readonly string[] {
    if (this.#model.isTable) return ['  readonly last: Readonly<Record<string, readonly string[]>>;'];
    const fields = this.#model.remembered.flatMap((state) => {
      const values = leavesOf(state).map(({ path }) => quoted(path));
      return layOutType(`readonly ${propertyName(state.path)}?:`, values.join(' | '), 2);
    });
    const comment = '  /** The state that was active last inside each of these, for its history state. */';
    return fields.length === 0 ? [] : [comment, '  readonly last: {', ...fields, '  };'];
  }

  #outputLines(): readonly string[] {
    const { syntax } = this.#model;
    if (syntax.find(['output']) === undefined) return [];
    const type = this.#textOf(typeInSetup(syntax, 'output')) || 'unknown';
    return ['  /** When the chart has ended. */', ...layOutType('readonly output?:', type, 1)];
  }

  /** The results that XState reports as events. */
  #resultLines(): readonly string[] {
    const { type, results, syntax, machine } = this.#model;
    if (results.length === 0) return [];
    const types = results.map((event) => {
      const value = resultType(syntax, event, machine);
      const text = typeof value === 'string' ? value : this.#textOf(value);
      return `{ type: ${quoted(event)}; ${event.startsWith('xstate.error') ? 'error' : 'output'}: ${text} }`;
    });
    return layOutType(`export type ${type}Result =`, types.join(' | '), 0);
  }

  /** Short names for types, if the code uses them. */
  aliases(code: string): readonly string[] {
    const { type } = this.#model;
    const all = [
      [/\bReceived\b/, `type Received = ${type}Event | ${type}Result;`],
      [/\bOn</, `type On<Type extends ${this.#typeOfNames}> = ${this.#eventOfType}`],
      [new RegExp(`\\b${type}Effects\\b`), `type ${type}Effects = Effects<${type}Emitted>;`],
      [
        /: Work =/,
        `type Work = (given: { context: Context; event: ${type}Event }, params?: unknown) => void;`,
      ],
      [
        /: Test =/,
        `type Test = (given: { context: Context; event: ${type}Event }, params?: unknown) => boolean;`,
      ],
      [/\bContext\b|: (?:Work|Test) =/, `type Context = ${this.#types.state}['context'];`],
    ] as const;
    const used = all.filter(([pattern]) => pattern.test(code)).map(([, line]) => line);
    return used.length === 0 ? [] : ['', ...used];
  }

  get #typeOfNames(): string {
    const names = `${this.#types.received}['type']`;
    return this.#model.hasStringEvents ? names : 'string';
  }

  /** The definition of `On<Type>`. An event whose `type` is a union matches each of its members. */
  get #eventOfType(): string {
    const { received } = this.#types;
    const names = eventNamesIn(typeInSetup(this.#model.syntax, 'events'));
    const isEnum = !this.#model.hasStringEvents;
    if (!isEnum && names.every((each) => each.length < 2)) return `Extract<${received}, { type: Type }>;`;
    return [
      `${received} extends infer Event`,
      '  ? Event extends { type: infer Types }',
      `    ? Type extends ${isEnum ? `\`\${Types & string}\`` : 'Types'}`,
      '      ? Event',
      '      : never',
      '    : never',
      '  : never;',
    ].join('\n');
  }
}

/**
 * The type of XState's state value. If it is too long for one line, each parallel region gets its own line.
 */
function valueLines(head: string, state: ChartState, depth: number): readonly string[] {
  const lines = layOutType(head, valueTypeOf(state), depth);
  const isLong = lines.some((line) => line.length > 110);
  if (state.kind !== 'parallel' || !isLong) return lines;
  const regions = state.children.flatMap((child) =>
    valueLines(`readonly ${propertyName(stateKey(child))}:`, child, depth + 1),
  );
  const indent = '  '.repeat(depth);
  return [`${indent}${head} {`, ...regions, `${indent}};`];
}

/** The type of a state's value, such as `{ readonly font: 'bold' | 'plain' }`. */
function valueTypeOf(state: ChartState): string {
  const field = (child: ChartState) => `readonly ${propertyName(stateKey(child))}: ${valueTypeOf(child)}`;
  if (state.children.length === 0) return 'object';
  if (state.kind === 'parallel') return `{ ${state.children.map(field).join('; ')} }`;
  const members = state.children.map((child) =>
    child.children.length === 0 ? quoted(stateKey(child)) : `{ ${field(child)} }`,
  );
  return members.join(' | ');
}

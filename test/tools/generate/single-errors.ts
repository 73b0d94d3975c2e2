/** Typical errors while editing a specification. Each is made in the specification of the switchboard. */

/** Path below spec/, the text that is there, and the error that takes its location. */
type Change = readonly [path: string, text: string, planted: string];

export interface PlantedError {
  readonly title: string;
  readonly change: Change;
  /** Another change, without which the error would be another one. */
  readonly also?: Change;
  /** The only message is about a location in this text, or at its end, in this file or in another one. */
  readonly at: readonly [path: string, text: string];
  /** A part of the message. */
  readonly says: string;
}

/** The switchboard has no messages between servers. */
export const messages = `export interface Report {
  readonly type: 'Report';
  /** @maxItems 9 */
  readonly numbers: readonly number[];
  /** @maxBytes 99 */
  readonly text: string;
}

export type PeerMessage = Report;
`;

const switching = 'rules/switching.ts';
const talking = 'rules/talking.ts';
const chart = 'machines/switchboard.machine.ts';
const line = 'machines/line.machine.ts';

export const ofSyntax: readonly PlantedError[] = [
  {
    title: 'a bracket too many in a rule',
    change: [talking, 'return own.rings >= 3;', 'return own.rings >= 3);'],
    at: [talking, 'return own.rings >= 3);'],
    says: "Syntax error: ';' expected.",
  },
  {
    title: 'a string that is not closed',
    change: [line, "initial: 'idle',", "initial: 'idle,"],
    at: [line, "initial: 'idle,"],
    says: 'Unterminated string literal.',
  },
  {
    title: 'a missing comma in a chart',
    change: [chart, "entry: 'openLines',", "entry: 'openLines'"],
    at: [chart, "entry: 'openLines'\n      exit"],
    says: "',' expected.",
  },
  {
    title: 'a semicolon in an object',
    change: [chart, "id: 'switchboard',", "id: 'switchboard';"],
    at: [chart, "id: 'switchboard';"],
    says: "',' expected.",
  },
  {
    title: 'a conflict that is not resolved',
    change: [talking, 'export function isFull', '<<<<<<< HEAD\nexport function isFull'],
    at: [talking, '<<<<<<< HEAD'],
    says: 'Merge conflict marker encountered.',
  },
  {
    title: 'a misspelt keyword',
    change: [talking, 'return own.rings >= 5', 'retrun own.rings >= 5'],
    at: [talking, 'retrun'],
    says: "Did you mean 'return'?",
  },
];

export const ofNames: readonly PlantedError[] = [
  {
    title: 'a type that is not imported',
    change: [switching, "import type { LineEvent } from '../lines.ts';\n", ''],
    at: [switching, 'const told: LineEvent'],
    says: "Cannot find name 'LineEvent'.",
  },
  {
    title: 'a rule that was renamed',
    change: [switching, 'function addLine(', 'function connectNewcomer('],
    at: [chart, 'addLine, cutLine, passOn, callAll, expireLine, closeDeadLine } = switching'],
    says: "Property 'addLine' does not exist",
  },
  {
    title: 'a rule that is not exported',
    change: [switching, 'export function cutLine(', 'function cutLine('],
    at: [chart, 'addLine, cutLine, passOn, callAll, expireLine, closeDeadLine } = switching'],
    says: "Property 'cutLine' does not exist",
  },
  {
    title: 'a rule that is a default export',
    change: [switching, 'export function callAll', 'export default function callAll'],
    at: [chart, 'callAll, expireLine, closeDeadLine } = switching'],
    says: "Property 'callAll' does not exist",
  },
  {
    title: 'a target without quotes',
    change: [chart, "ShiftEnded: { target: 'deserted' }", 'ShiftEnded: { target: deserted }'],
    at: [chart, 'target: deserted'],
    says: "Cannot find name 'deserted'.",
  },
  {
    title: 'a misspelt field in a pattern',
    change: [talking, 'return own.rings >= 5;', 'const { ring: rings } = own;\n  return rings >= 5;'],
    at: [talking, 'const { ring: rings } = own;'],
    says: "Property 'ring' does not exist",
  },
  {
    title: 'a rule of a child that changes its parent',
    change: [talking, 'const seen = parent', "parent.log.push('greeted');\n  const seen = parent"],
    at: [talking, "parent.log.push('greeted')"],
    says: "Property 'push' does not exist on type 'readonly string[]'",
  },
  {
    title: 'a path to a file that does not exist',
    change: [chart, "'../rules/switching.ts'", "'../rules/switchin.ts'"],
    at: [chart, "'../rules/switchin.ts'"],
    says: 'Cannot find module',
  },
];

export const ofImpureCode: readonly PlantedError[] = [
  {
    title: 'a random number in a rule',
    change: [talking, 'return own.rings >= 3;', 'return own.rings >= 3 * Math.random();'],
    at: [talking, 'Math.random()'],
    says: 'Math.random() is not allowed',
  },
  {
    title: 'a guard that changes a variable of its module',
    change: [talking, 'return own.rings >= 3;\n}', 'return own.rings >= ++asked;\n}\n\nlet asked = 0;'],
    at: [talking, 'let asked = 0;'],
    says: 'This keeps state in a module',
  },
  {
    title: 'an action that changes a constant of its module',
    change: [talking, 'own.rings += 1;', 'own.rings += rung.push(own.id);'],
    also: [talking, 'return own.rings >= 3;\n}', 'return own.rings >= 3;\n}\n\nconst rung: string[] = [];'],
    at: [talking, 'own.rings += rung.push(own.id);'],
    says: 'This keeps state in a module',
  },
  ...[
    'Object.assign(rung, [own.id]);',
    'rung.at(0)?.push(own.id);',
    'for (const list of rung) list.push(own.id);',
  ].map(
    (write): PlantedError => ({
      title: `a change of a constant by ${write}`,
      change: [talking, 'own.rings += 1;', write],
      also: [
        talking,
        'return own.rings >= 3;\n}',
        'return own.rings >= 3;\n}\n\nconst rung: string[][] = [];',
      ],
      at: [talking, write],
      says: 'This keeps state in a module',
    }),
  ),
  {
    title: 'the time in a rule',
    change: [talking, 'own.rings += 1;', 'own.rings += Date.now();'],
    at: [talking, 'Date.now()'],
    says: 'Take the time from a field of an event',
  },
  {
    title: 'a timer in a rule',
    change: [talking, 'own.rings += 1;', 'setTimeout(() => {}, 100);'],
    at: [talking, 'setTimeout'],
    says: 'Use a timer of the chart',
  },
  {
    title: 'output in a rule',
    change: [talking, 'own.rings += 1;', 'console.log(own.id);'],
    at: [talking, 'console.log'],
    says: 'console is not available',
  },
  {
    title: 'a rule that throws',
    change: [talking, 'own.rings += 1;', "throw new Error('busy');"],
    at: [talking, 'throw new Error'],
    says: 'must not throw',
  },
  {
    title: 'a rule that waits',
    change: [talking, 'export function ring(', 'export async function ring('],
    at: [talking, 'export async function ring('],
    says: 'must be synchronous',
  },
  {
    title: 'a package in a rule',
    change: [talking, 'type Parent =', "import { randomInt } from 'node:crypto';\n\ntype Parent ="],
    at: [talking, "import { randomInt } from 'node:crypto'"],
    says: "imports 'node:crypto', but it may use no packages",
  },
  {
    title: 'the runtime in a rule',
    change: [talking, 'type Parent =', "import { start } from '../../runtime/start.ts';\n\ntype Parent ="],
    at: [talking, "import { start } from '../../runtime/start.ts'"],
    says: 'outside spec/',
  },
  {
    title: 'a chart in a rule',
    change: [
      talking,
      'type Parent =',
      "import { lines } from '../machines/switchboard.machine.ts';\n\ntype Parent =",
    ],
    at: [talking, "import { lines } from '../machines/switchboard.machine.ts'"],
    says: 'only charts may use charts',
  },
];

export const ofCharts: readonly PlantedError[] = [
  {
    title: 'a misspelt target',
    change: [chart, "ShiftEnded: { target: 'deserted' }", "ShiftEnded: { target: 'desertd' }"],
    at: [chart, "'desertd'"],
    says: "'deserted'",
  },
  {
    title: 'a state that was deleted',
    change: [line, "    dead: { type: 'final' },\n", ''],
    at: [line, "target: 'dead'"],
    says: "There is no state 'dead'",
  },
  {
    title: 'a misspelt guard',
    change: [line, "{ guard: 'isFull'", "{ guard: 'isFul'"],
    at: [line, "'isFul'"],
    says: "'isFull'",
  },
  {
    title: 'a misspelt event',
    change: [line, 'HungUp: ignore(', 'HangUp: ignore('],
    at: [line, 'HangUp: ignore('],
    says: "'HungUp'",
  },
  {
    title: 'an event that is handled no longer',
    change: [line, "    Repeated: ignore('Nothing was said, or too little.'),\n", ''],
    at: [line, '    idle: {'],
    says: 'Repeated',
  },
  {
    title: 'a target without the dot of an inner state',
    change: [
      line,
      "HungUp: { target: 'idle', actions: 'forgetWords' }",
      "HungUp: { target: 'full', actions: 'forgetWords' }",
    ],
    at: [line, "HungUp: { target: 'full'"],
    says: "Write '.full'",
  },
  {
    title: 'a rule that is a constant',
    change: [
      talking,
      'export function isFull(own: Line): boolean {\n  return own.words.length >= 2;\n}',
      'export const isFull = (own: Line): boolean => own.words.length >= 2;',
    ],
    at: [talking, 'export const isFull'],
    says: 'Write `export function isFull(…)`',
  },
  {
    title: 'a guard that changes the state in a function that it calls',
    change: [
      talking,
      'return own.words.length >= 2;',
      'repeatFirst(own, null, { note() {} });\n  return own.words.length >= 2;',
    ],
    at: [talking, 'repeatFirst(own, null'],
    says: "The guard 'isFull' changes the state",
  },
  {
    title: 'a module that throws while it is loaded',
    change: [talking, 'type Parent =', "JSON.parse('{');\n\ntype Parent ="],
    at: [talking, "JSON.parse('{')"],
    says: 'JSON',
  },
  {
    title: 'two events with the same type',
    change: ['lines.ts', "type: 'HungUp'", "type: 'Repeated'"],
    at: ['lines.ts', "Repeated';\n}\n\nexport type LineEvent"],
    says: "Write `type: 'HungUp'`",
  },
];

export const ofMessages: readonly PlantedError[] = [
  {
    title: 'a list without a limit',
    change: ['messages.ts', '  /** @maxItems 9 */\n', ''],
    at: ['messages.ts', 'readonly numbers: readonly number[]'],
    says: 'Add @maxItems',
  },
];

export const ofTypes: readonly PlantedError[] = [
  {
    title: 'a value that an action returns',
    change: [talking, '  own.words = [];\n', '  own.words = [];\n  return own.rings;\n'],
    at: [talking, 'return own.rings;'],
    says: "Type 'number' is not assignable to type 'void'.",
  },
  {
    title: 'a comparison with one equals sign',
    change: [switching, "line.role === 'dead');\n}", "line.role = 'dead');\n}"],
    at: [switching, "line.role = 'dead'"],
    says: "Cannot assign to 'role'",
  },
  {
    title: 'a rule that returns nothing',
    change: [talking, 'return own.rings >= 3;', 'own.rings >= 3;'],
    at: [talking, 'export function rangEnough(own: Line): boolean'],
    says: 'must return a value',
  },
  {
    title: 'a field of an event that is not set',
    change: [
      'lines.ts',
      'export interface Called {\n',
      'export interface Called {\n  readonly by: string;\n',
    ],
    at: [switching, "{ type: 'Called' }"],
    says: "Property 'by' is missing",
  },
  {
    title: 'a call with too few arguments',
    change: [switching, 'effects.lines.expire(event.id, event.timer)', 'effects.lines.expire(event.id)'],
    at: [switching, 'effects.lines.expire(event.id)'],
    says: 'Expected 2 arguments, but got 1.',
  },
  {
    title: 'a value that can be undefined',
    change: [switching, 'if (dead !== undefined) effects', 'effects'],
    at: [switching, '  effects.lines.close(dead.id);'],
    says: "'dead' is possibly 'undefined'.",
  },
];

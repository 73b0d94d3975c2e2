/** Wraps long lines of TypeScript the way formatters do, so that the kit needs no formatter. */

import { fold } from '../../generate/printer.ts';

/** The maximum line width of the generated code. */
const WIDTH = 110;

/** Indents a statement, and breaks it if it is too long. A multi-line statement keeps its line breaks. */
export function layOut(statement: string, depth: number): readonly string[] {
  const indent = '  '.repeat(depth);
  if (statement.includes('\n'))
    return statement.split('\n').map((line) => (line === '' ? '' : indent + line));
  if (indent.length + statement.length <= WIDTH || statement.startsWith('//') || isHardToSplit(statement))
    return [indent + statement];
  return (
    breakCondition(statement, depth) ??
    breakArrow(statement, depth) ??
    breakTernary(statement, depth) ??
    breakList(statement, depth) ?? [indent + statement]
  );
}

/** True if `topLevel` could mistake the text of a regular expression, a comment or a template for code. */
function isHardToSplit(statement: string): boolean {
  const code = statement.replace(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"/g, "''");
  return /\/(?! )|[^ ]\/|[(,=:?&|] \/|\$\{[^}]*`/.test(code);
}

/** A union of types gets a line for each member, if it is too long for one. */
export function layOutType(head: string, type: string, depth: number): readonly string[] {
  const members = splitAt(type, '|').filter((member) => member !== '');
  const short = `${'  '.repeat(depth)}${head} ${members.join(' | ')};`;
  if (members.length < 2 || (short.length <= WIDTH && !short.includes('\n'))) return short.split('\n');
  const lines = members.map((member) => `${'  '.repeat(depth + 1)}| ${member}`);
  return `${'  '.repeat(depth)}${head}\n${lines.join('\n')};`.split('\n');
}

/** Puts the body of an arrow function on its own line, unless it begins with a bracket. */
function breakArrow(statement: string, depth: number): readonly string[] | undefined {
  const arrow = [...topLevel(statement)].find(({ at }) => statement.startsWith('=> ', at))?.at;
  if (!statement.startsWith('const ') || arrow === undefined) return undefined;
  const result = statement.slice(arrow + 3);
  if (/^[({[]/.test(result)) return undefined;
  return [...layOut(statement.slice(0, arrow + 2), depth), ...layOut(result, depth + 1)];
}

/**
 * Breaks a long `if`. If a block follows, each operand of the condition gets its own line. Otherwise the
 * statement after the condition moves to the next line.
 */
function breakCondition(statement: string, depth: number): readonly string[] | undefined {
  const [condition] = groupsIn(statement);
  if (!statement.startsWith('if (') || condition === undefined) return undefined;
  if (statement.endsWith(') {')) {
    const text = statement.slice(condition.start + 1, condition.end);
    const operator = partsOf(text, '||').length > 1 ? '||' : '&&';
    const parts = partsOf(text, operator);
    const lines = parts.map((part, at) => (at < parts.length - 1 ? `${part} ${operator}` : part));
    return [
      ...layOut('if (', depth),
      ...lines.flatMap((line) => layOut(line, depth + 1)),
      ...layOut(') {', depth),
    ];
  }
  const end = condition.end + 1;
  if (end === statement.length) return undefined;
  return [...layOut(statement.slice(0, end), depth), ...layOut(statement.slice(end).trimStart(), depth + 1)];
}

/** Puts each branch of a conditional expression on its own line. */
function breakTernary(statement: string, depth: number): readonly string[] | undefined {
  const marks = [...topLevel(statement)].filter(({ text }) => text === '?' || text === ':');
  const [first, second] = marks;
  if (first?.text !== '?' || second?.text !== ':') return undefined;
  return [
    ...layOut(statement.slice(0, first.at).trimEnd(), depth),
    ...layOut(statement.slice(first.at, second.at).trimEnd(), depth + 1),
    ...layOut(statement.slice(second.at), depth + 1),
  ];
}

/** Puts each item in the last pair of brackets on its own line. If the only item is an object, wraps that. */
function breakList(statement: string, depth: number): readonly string[] | undefined {
  const group = groupsIn(statement)
    .flatMap((outer) => [outer, ...onlyItemOf(statement, outer)])
    .findLast((each) => isList(statement, each));
  if (group === undefined) return undefined;
  const { start, end } = group;
  const items = splitAt(statement.slice(start + 1, end), ',').filter((item) => item !== '');
  const indent = '  '.repeat(depth);
  return [
    indent + statement.slice(0, start + 1),
    // No comma may follow a rest parameter or a rest element.
    ...items.flatMap((item, index) =>
      layOut(index === items.length - 1 && /^\.\.\.[\w$]+(:|$)/.test(item) ? item : `${item},`, depth + 1),
    ),
    indent + statement.slice(end),
  ];
}

/** The inner brackets of `({ … })`; none if the group holds anything else. */
function onlyItemOf(statement: string, { start, end }: Group): readonly Group[] {
  const [first] = groupsIn(statement.slice(start + 1, end));
  return first?.start === 0 && first.end === end - start - 2 ? [{ start: start + 1, end: end - 1 }] : [];
}

/**
 * True if the brackets hold items that may end with a comma. Those of an index, a computed key, a block or
 * a parenthesized expression do not.
 */
function isList(statement: string, { start, end }: Group): boolean {
  const [before, inner, after] = [
    statement.slice(0, start),
    statement.slice(start + 1, end),
    statement.slice(end + 1),
  ];
  if (inner.trim() === '') return false;
  const followsValue = /[\w$)\]>!.]$/.test(before);
  if (statement[start] === '(') return followsValue || /^\s*=>/.test(after);
  if (statement[start] === '[') return !followsValue && !after.startsWith(':');
  return splitAt(inner, ';').length === 1 && !/(=>|\)) $/.test(before) && !/^\s*\[\w+ in /.test(inner);
}

/** The parts of a condition between `||` or `&&`. */
function partsOf(text: string, operator: string): readonly string[] {
  const marks = [...topLevel(text)].filter(
    ({ at }) => text.startsWith(operator, at) && text.charAt(at - 1) === ' ',
  );
  const starts = [0, ...marks.map(({ at }) => at + operator.length)];
  return starts.map((start, position) => text.slice(start, marks[position]?.at ?? text.length).trim());
}

/** Splits at a character outside all brackets and strings. */
export function splitAt(text: string, separator: string): readonly string[] {
  const marks = [...topLevel(text)].filter((mark) => mark.text === separator);
  const starts = [0, ...marks.map(({ at }) => at + 1)];
  return starts.map((start, position) => text.slice(start, marks[position]?.at ?? text.length).trim());
}

interface Group {
  readonly start: number;
  readonly end: number;
}

/** The outermost pairs of brackets. */
function groupsIn(text: string): readonly Group[] {
  const groups: Group[] = [];
  let start = -1;
  for (const { at, text: mark } of topLevel(text, true)) {
    if ('([{'.includes(mark)) start = at;
    else if (')]}'.includes(mark)) groups.push({ start, end: at });
  }
  return groups;
}

interface Mark {
  readonly at: number;
  readonly text: string;
}

/** The characters outside strings and brackets; `withBrackets`: also the outermost brackets themselves. */
function* topLevel(text: string, withBrackets = false): Generator<Mark> {
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if ('\'"`'.includes(character)) {
      at = endOfString(text, at);
      continue;
    }
    if (')]}'.includes(character)) depth -= 1;
    const isBracket = '()[]{}'.includes(character);
    // `a?.b`, `a ?? b` and `a?: b` are not conditional expressions.
    const isPart = character === '?' && /^\?[.?:]|^\?\?/.test(text.slice(at, at + 2));
    if (isPart) at += 1;
    else if (depth === 0 && (!isBracket || withBrackets)) yield { at, text: character };
    if ('([{'.includes(character)) depth += 1;
  }
}

function endOfString(text: string, start: number): number {
  const quote = text.charAt(start);
  let at = start + 1;
  while (at < text.length && text.charAt(at) !== quote) at += text.charAt(at) === '\\' ? 2 : 1;
  return at;
}

/** Indents a line further, in addition to its own indentation. */
export function indentBy(line: string, depth: number): readonly string[] {
  const own = /^ */.exec(line)?.[0].length ?? 0;
  return layOut(line.trimStart(), depth + own / 2);
}

/** A doc comment before a declaration; empty if there is no text. */
export function docComment(text: string): string {
  if (text === '') return '';
  const lines = fold(text.replace(/\s+/g, ' '));
  const [first = '', ...others] = lines;
  if (others.length === 0 && first.length < WIDTH - 6) return `/** ${first} */\n`;
  return `/**\n${lines.map((line) => ` * ${line}\n`).join('')} */\n`;
}

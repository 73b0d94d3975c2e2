/** Reads the source files of the specification, and finds lines and columns in them. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isSourceFile } from '../../lib/source-file.ts';
import type { Refusal } from '../refusal.ts';

/** The contents of the TypeScript files in spec/, by path. */
export type Sources = ReadonlyMap<string, string>;

export function readSources(root: string): Sources {
  const entries = readdirSync(join(root, 'spec'), { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => !entry.isDirectory() && isSourceFile(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  return new Map(
    paths.map((path) => [relative(root, path).replaceAll('\\', '/'), readFileSync(path, 'utf8')]),
  );
}

type Position = Required<Pick<Refusal, 'location' | 'column'>>;

export function positionAt(path: string, text: string, at: number): Position {
  const lines = text.slice(0, at).split('\n');
  return { location: `${path}:${lines.length}`, column: (lines.at(-1)?.length ?? 0) + 1 };
}

/**
 * Adds a column to a refusal that has only a line number. The column points to the first name that is quoted
 * in the message. If the refused code spans several lines, the name may be on a later line, and the line
 * number is adjusted too.
 */
export function withColumn(refusal: Refusal, sources: Sources): Refusal {
  if (refusal.column !== undefined) return refusal;
  const [path = '', number] = refusal.location.split(':');
  const text = sources.get(path) ?? '';
  const lines = text.split('\n');
  const start = lines.slice(0, Number(number) - 1).join('\n').length + (number === '1' ? 0 : 1);
  const [first = '', ...others] = lines.slice(Number(number) - 1);
  const indentation = first.search(/\S|$/);
  const end = others.findIndex((line) => line.trim() !== '' && line.search(/\S/) <= indentation);
  const block = [first, ...others.slice(0, end === -1 ? undefined : end)].join('\n');
  const names = [...refusal.problem.matchAll(/'([\w$.#]+)'/g)].map(([, name = '']) => name);
  const inLine = names.map((name) => indexOfWord(first, name)).find((index) => index >= 0);
  const inBlock = names.map((name) => block.indexOf(`'${name}'`)).find((index) => index >= 0);
  return { ...refusal, ...positionAt(path, text, start + (inLine ?? inBlock ?? indentation)) };
}

/** The index of a whole word in a line, or of its opening quote if it has one; -1 if it does not occur. */
function indexOfWord(line: string, word: string): number {
  return line.search(new RegExp(`'?(?<![\\w$.])${word.replace(/[$.]/g, '\\$&')}(?![\\w$])`));
}

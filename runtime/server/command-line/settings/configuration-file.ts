/** Reads the YAML file of --config-file. Values stay strings, as on a command line. */

import module from 'node:module';
import type { Document } from 'yaml';
import { messageOf } from '../../../base/value-kinds.ts';
import { moduleFile } from '../../../node/module-file.ts';
import { readTextFile } from '../../../node/text-files/read-text-file.ts';
import { CommandLineError } from '../command-errors.ts';

/** Loaded on first use, because most servers have no configuration file. */
const yaml = (): typeof import('yaml') => module.createRequire(moduleFile())('yaml');

/** Throws CommandLineError if the file is missing or not text. */
export function readConfiguration(path: string): string {
  try {
    return readTextFile(path);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new CommandLineError(
      `Cannot read the configuration file ${path}: ${reason}. Correct --config-file, or the file.`,
      { cause },
    );
  }
}

/** Sections of etcd's file that contain other keys. */
const sections: readonly string[] = [
  'client-transport-security',
  'peer-transport-security',
  'socket-options',
  'discovery-config',
];

/**
 * Returns each key with its value as a string. Empty values are omitted, because they mean the default. Lists
 * are joined with commas, and a key in a section becomes `section.key`. Throws CommandLineError.
 */
export function parseConfigurationFile(path: string, text: string): readonly (readonly [string, string])[] {
  return flattenSettings(parsedFile(path, text), path, '');
}

function flattenSettings(
  content: object,
  path: string,
  prefix: string,
): readonly (readonly [string, string])[] {
  return Object.entries(content).flatMap(([name, value]) => {
    const key = prefix + name;
    if (sections.includes(key) && isMap(value)) return flattenSettings(value, path, `${key}.`);
    const written = textOf(value);
    if (written !== undefined) return written === '' ? [] : [[key, written] as const];
    throw new CommandLineError(
      `Cannot use "${key}" in ${path}: its value is neither a string nor a list of strings. ` +
        'Write it as on the command line.',
    );
  });
}

const isMap = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function textOf(value: unknown): string | undefined {
  if (value === null) return '';
  // The last line break of a YAML block is not part of the value.
  if (typeof value === 'string') return value.replace(/\n+$/, '');
  if (!Array.isArray(value)) return undefined;
  const parts = value.map(textOf);
  return parts.includes(undefined) ? undefined : parts.join(',');
}

/** True if there are settings after the first document. They have no effect. */
export function hasUnusedDocuments(text: string): boolean {
  const [, ...others] = documentsIn(text);
  return others.some(({ contents }) => !yaml().isScalar(contents) || contents.value !== null);
}

// The failsafe schema keeps every scalar a string, so that 007 stays 007. The only type that is recognized is
// null, in all its spellings.
const documentsIn = (text: string): readonly Document[] =>
  text === '' ? [] : yaml().parseAllDocuments(text, { schema: 'failsafe', customTags: ['null', 'merge'] });

function parsedFile(path: string, text: string): object {
  try {
    return settingsIn(text);
  } catch (cause) {
    const reason = nonBreakingSpaceHint(text) ?? (cause as Error).message.split('\n', 1)[0];
    throw new CommandLineError(
      `Cannot use the configuration file ${path}: ${reason}. Write one setting per line, like "name: n1".`,
      { cause },
    );
  }
}

/** As in etcd, only the first YAML document is used. */
function settingsIn(text: string): object {
  const [document] = documentsIn(text);
  if (document === undefined) return {};
  const [error] = document.errors;
  if (error !== undefined) throw error;
  const content: unknown = document.toJS() ?? {};
  if (isMap(content)) return content;
  throw new Error('it does not hold settings');
}

/**
 * Reports a non-breaking space, which YAML does not treat as whitespace and its errors do not mention.
 * Returns null if the parse error has another cause.
 */
function nonBreakingSpaceHint(text: string): string | null {
  const at = text.indexOf('\u00a0');
  if (at < 0) return null;
  try {
    settingsIn(text.replaceAll('\u00a0', ' '));
  } catch {
    return null;
  }
  const line = text.slice(0, at).split('\n').length;
  return `line ${line} has a non-breaking space, as in a web page. Type a space instead`;
}

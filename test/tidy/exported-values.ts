/** Reads the entry points as text, which takes milliseconds where a type checker takes seconds. */

import type { SourceFile } from './source-file.ts';

export interface ExportedValue {
  readonly name: string;
  readonly isDeprecated: boolean;
}

const docComment = String.raw`/\*\*(?:(?!\*/)[\s\S])*\*/`;
const list = /^export \{([^}]*)\}(?: from '(.*)')?;/gm;
const listedName = new RegExp(String.raw`(${docComment})?\s*(type )?(?:\w+ as )?(\w+)`, 'g');
const declaration = new RegExp(
  String.raw`(?:(${docComment})\n)?^export (?:const|class|function) (\w+)`,
  'gm',
);

const hasTag = (comment = '') => comment.includes('@deprecated');

/**
 * A value is deprecated where editors see that: by a tag on its name in the list, or on its declaration in
 * one of the `files`. They ignore a tag on a whole list.
 */
export function valuesOf({ text }: SourceFile, files: readonly SourceFile[]): readonly ExportedValue[] {
  const listed = [...text.matchAll(list)].flatMap(([, names = '', from = '']) => {
    const source = files.find(({ path }) => from === `.${path.slice(path.lastIndexOf('/'))}`);
    const inherited = source === undefined ? [] : valuesOf(source, files).filter((each) => each.isDeprecated);
    return [...names.matchAll(listedName)]
      .filter(([, , type]) => type === undefined)
      .map(([, comment, , name = '']) => ({
        name,
        isDeprecated: hasTag(comment) || inherited.some((each) => each.name === name),
      }));
  });
  const declared = Array.from(text.matchAll(declaration), ([, comment, name = '']) => ({
    name,
    isDeprecated: hasTag(comment),
  }));
  return [...listed, ...declared];
}

/** The exports whose names `valuesOf` cannot see, such as `export *`. */
export function unlistedExports({ path, text }: SourceFile): readonly string[] {
  const understood = /^export (?:(?:type )?\{|(?:const|class|function|interface|type) \w)/;
  return text
    .split('\n')
    .filter((line) => /^export\b/.test(line) && !understood.test(line))
    .filter((line) => !(path.endsWith('/node.ts') && line === "export * from './raftchart.ts';"));
}

/** The documents refer to files and sections that exist, and quote the sources correctly. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { manualFiles, ownManifest } from '../../tools/build/packages/manifest.ts';
import { repository } from '../../tools/build/repository.ts';
import { brokenLinks, brokenLinksIn, isWithin, typeScriptBlocks, withoutCodeBlocks } from './documents.ts';
import { floors } from './import-table.ts';
import { repositoryFiles, type SourceFile } from './source-file.ts';

const documents = repositoryFiles(repository, /\.md$/);
const paths = repositoryFiles(repository, /./).map(({ path }) => path);
const tree = { paths, documents };
/** Readers create these, or the generator when it has to split a file. */
const createdFiles = new Set(['job.ts', 'leader-2.ts']);

/** The manual names files that are not shipped by their path, instead of linking to them. */
function unknownFiles({ text }: SourceFile): readonly string[] {
  const matches = withoutCodeBlocks(text).matchAll(/`(?:\.\.\/)*([\w./-]+\.(?:ts|md))`/g);
  return Array.from(matches, ([, name = '']) => name).filter(
    (name) => !createdFiles.has(name) && !paths.some((known) => `/${known}`.endsWith(`/${name}`)),
  );
}

/** The files whose excerpts differ from them in more than indentation. */
function outdatedExcerpts({ text }: SourceFile): readonly string[] {
  const unindented = (code: string) => code.replaceAll(/^ +/gm, '');
  return typeScriptBlocks(text).flatMap(({ code, file = '', isExcerpt }) => {
    if (!isExcerpt) return [];
    const quoted = unindented(code.slice(code.indexOf('\n')));
    return unindented(readFileSync(join(repository, file), 'utf8')).includes(quoted) ? [] : [file];
  });
}

it.each(documents)('$path refers to files and sections that exist', (document) => {
  expect([...brokenLinks(document, tree), ...unknownFiles(document)]).toEqual([]);
});

it('a missing file, section, image or source is found', () => {
  const links = '[a](missing.md) [b](README.md#missing) [c](README.md) <img src="missing.png" />';
  const names = '`spec/missing.ts` `spec/missing.md` `spec/paper.md`';

  expect(brokenLinks({ path: 'a.md', text: links }, tree)).toEqual([
    'missing.md',
    'README.md#missing',
    'missing.png',
  ]);
  expect(unknownFiles({ path: 'a.md', text: names })).toEqual(['spec/missing.ts', 'spec/missing.md']);
});

it('the documents that are shipped link only to files that are shipped', () => {
  const isShipped = (path: string) => ['README.md', ...manualFiles].some((each) => isWithin(path, each));
  const shipped = {
    paths: paths.filter(isShipped),
    documents: documents.filter(({ path }) => isShipped(path)),
  };
  const planted = { path: 'docs/a.md', text: '[a](../runtime/entry-points/raftchart.ts)' };

  expect(brokenLinksIn(shipped)).toEqual([]);
  expect(brokenLinks(planted, shipped)).toEqual(['../runtime/entry-points/raftchart.ts']);
});

it('the table of contents lists every page of the manual', () => {
  const contents = readFileSync(join(repository, 'docs/README.md'), 'utf8');
  const pages = documents.flatMap(({ path }) => /^docs\/(?!README)(.*)/.exec(path)?.[1] ?? []);

  expect(pages.length).toBeGreaterThan(5);
  expect(pages.filter((page) => !contents.includes(`](${page})`))).toEqual([]);
});

it('excerpts match the files that they quote', () => {
  const planted = { path: 'a.md', text: '```ts\n// spec/timers.ts\nconst missing = 1;\n```' };

  expect(documents.flatMap(outdatedExcerpts)).toEqual([]);
  expect(outdatedExcerpts(planted)).toEqual(['spec/timers.ts']);
});

it('every `npm run` command of the manual is a script of the package', () => {
  const manual = documents.filter(({ path }) => /^(docs\/|README|CONTRIBUTING)/.test(path));
  const unknownScripts = ({ text }: SourceFile) =>
    Array.from(text.matchAll(/npm run ([\w:-]+)/g), ([, name = '']) => name).filter(
      (name) => !(name in ownManifest.scripts),
    );

  expect(manual.flatMap(unknownScripts)).toEqual([]);
  expect(unknownScripts({ path: 'a.md', text: 'npm run missing -- --help' })).toEqual(['missing']);
});

it('architecture.md lists the folders in the order in which they may import each other', () => {
  const text = readFileSync(join(repository, 'docs/internals/architecture.md'), 'utf8');

  const listed = Object.keys(floors).map((top) => {
    const [, folders = ''] = new RegExp(`^${top}/\n((?: .*\n)+)`, 'm').exec(text) ?? [];
    return [top, Array.from(folders.matchAll(/^ {2}([\w-]+)\//gm), ([, name]) => name)];
  });

  expect(Object.fromEntries(listed)).toEqual(floors);
});

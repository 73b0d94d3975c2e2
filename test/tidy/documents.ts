/** Finds the links and code blocks of Markdown documents, in the repository or in an installed package. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { repository } from '../../tools/build/repository.ts';
import type { SourceFile } from './source-file.ts';

/** The files that a link may lead to. */
export interface FileTree {
  readonly paths: readonly string[];
  readonly documents: readonly SourceFile[];
}

/** Lists the files below a folder, without installed dependencies. */
export function fileTreeOf(folder: string): FileTree {
  const filesIn = (directory: string): readonly string[] =>
    readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
      const path = join(directory, entry.name);
      if (entry.name === 'node_modules') return [];
      return entry.isDirectory() ? filesIn(path) : [relative(folder, path).replaceAll('\\', '/')];
    });
  const paths = filesIn(folder);
  const documents = paths
    .filter((path) => path.endsWith('.md'))
    .map((path) => ({ path, text: readFileSync(join(folder, path), 'utf8') }));
  return { paths, documents };
}

/** Whether the path is that file, or lies in that folder. */
export const isWithin = (path: string, fileOrFolder: string): boolean =>
  `${path}/`.startsWith(`${fileOrFolder}/`);

export const withoutCodeBlocks = (text: string): string => text.replaceAll(/```.*?```/gs, '');

/** The anchors that GitHub gives to the headings. */
function anchorsOf(text: string): readonly string[] {
  return [...withoutCodeBlocks(text).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\- _]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** The relative links and images of a document whose file or anchor is not in the tree. */
export function brokenLinks({ path, text }: SourceFile, { paths, documents }: FileTree): readonly string[] {
  const matches = withoutCodeBlocks(text).matchAll(/\]\(([^)\s]+)\)|\b(?:src|srcset|href)="([^"]+)"/g);
  const links = Array.from(matches, ([, markdown, html = '']) => markdown ?? html);
  return links.filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? path : posix.join(posix.dirname(path), file).replace(/\/$/, '');
    if (!paths.some((known) => isWithin(known, target))) return true;
    const document = documents.find((one) => one.path === target);
    return anchor !== undefined && document !== undefined && !anchorsOf(document.text).includes(anchor);
  });
}

/** The broken links of several documents, each with the path of its document. */
export function brokenLinksIn(tree: FileTree, documents = tree.documents): readonly string[] {
  return documents.flatMap((each) => brokenLinks(each, tree).map((link) => `${each.path}: ${link}`));
}

export interface CodeBlock {
  readonly code: string;
  /** The file that a comment in the first line names. */
  readonly file: string | undefined;
  /** True if that is a file of the repository: the block quotes it, and is not a complete program. */
  readonly isExcerpt: boolean;
}

export function typeScriptBlocks(text: string): readonly CodeBlock[] {
  return [...text.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code = '']) => {
    const file = /^\/\/ (\S+\.ts)\n/.exec(code)?.[1];
    return { code, file, isExcerpt: file !== undefined && existsSync(join(repository, file)) };
  });
}

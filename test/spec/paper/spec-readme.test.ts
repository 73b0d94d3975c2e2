import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { serverMachine } from '../../../spec/machines/server.machine.ts';

const spec = new URL('../../../spec/', import.meta.url);
const [readme = '', paper = ''] = ['README.md', 'paper.md'].map((name) =>
  readFileSync(new URL(name, spec), 'utf8'),
);

interface Link {
  readonly names: readonly string[];
  readonly target: string;
}

function linksOf(text: string): readonly Link[] {
  return [...text.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, label = '', target = '']) => ({
    names: [...label.matchAll(/`(\w+)`/g)].map(([, name = '']) => name),
    target,
  }));
}

/** The names in a link that its file does not export. */
function missingFrom(folder: URL, { names, target }: Link): readonly string[] {
  const file = new URL(target, folder);
  if (!existsSync(file)) return [target];
  if (names.length === 0) return [];
  const text = readFileSync(file, 'utf8');
  const isExported = (name: string) =>
    new RegExp(`export (interface|type|function|const|class) ${name}\\b`).test(text);
  return names.filter((name) => !isExported(name)).map((name) => `${name} in ${target}`);
}

test('every name that the documents link to is exported by its file (Figure 2)', () => {
  const links = [readme, paper].flatMap(linksOf);

  expect(links.length).toBeGreaterThan(30);
  expect(links.flatMap((link) => missingFrom(spec, link))).toEqual([]);
});

test('a link to a missing rule is found', () => {
  const [link] = linksOf('[`grantVote`, `grantWish`](rules/elections.ts)');

  expect(missingFrom(spec, link as Link)).toEqual(['grantWish in rules/elections.ts']);
});

interface State {
  readonly path: readonly string[];
  readonly states: Readonly<Record<string, State>>;
}

function leavesOf(state: State): readonly string[] {
  const inner = Object.values(state.states);
  return inner.length === 0 ? [state.path.join('.')] : inner.flatMap(leavesOf);
}

test('the table of states lists every state of the chart (Figure 4)', () => {
  const leaves = leavesOf(serverMachine.root);

  const missing = leaves.filter((path) => !readme.includes(`| \`${path}\` `));

  expect(leaves.length).toBeGreaterThan(4);
  expect(missing).toEqual([]);
});

/** Creates all mutants of the specification, in file order. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isSourceFile } from '../../lib/source-file.ts';
import { namedBugs } from '../bugs/all-bugs.ts';
import { asPattern, changesOf, type KnownBug, type Replacement, textsWith } from '../bugs/known-bug.ts';
import { Source } from '../bugs/syntax.ts';
import { chartMutants } from './chart/chart-mutants.ts';
import { distinct, type Mutant } from './mutant.ts';
import { ruleMutants } from './rules/rule-mutants.ts';

/** The named bugs that the protocol tests cannot see: they are in the runtime, or concern timing. */
export const bugsForSimulator: ReadonlySet<string> = new Set(['B03', 'B52', 'B99', 'B100', 'B103a', 'B103b']);

/** `root` is the folder that contains spec/. */
export function allMutants(root: string): readonly Mutant[] {
  const charts = sourcesIn(root, 'spec/machines', hasChart);
  const rules = [
    ...sourcesIn(root, 'spec/rules', (name) => name.endsWith('.ts')),
    read(root, 'spec/boot.ts'),
    read(root, 'spec/state.ts'),
  ];
  const originals = Object.fromEntries([...charts, ...rules].map(({ path, text }) => [path, text]));
  const bugs = namedBugs.filter(({ id }) => !bugsForSimulator.has(id));
  const named = namedMutants(bugs, (path) => originals[path] ?? readFileSync(join(root, path), 'utf8'));
  const mechanical = [
    ...chartsIn(charts).flatMap((chart) => [...chartMutants(chart)]),
    ...rules.flatMap((file) => [...ruleMutants(file)]),
  ];
  return [...named, ...distinct(mechanical, originals)];
}

/** Creates one mutant per named bug. Throws if the code that a bug replaces no longer exists. */
export function namedMutants(bugs: readonly KnownBug[], read: (path: string) => string): readonly Mutant[] {
  return bugs.map((bug) => {
    const texts = textsWith(bug, read);
    const [{ path, from }] = changesOf(bug) as [Replacement];
    const match = asPattern(from).exec(read(path)) as RegExpExecArray;
    const line = match.input.slice(0, match.index).split('\n').length;
    const span = [line, line + match[0].split('\n').length - 1] as const;
    return { id: `${bug.id} ${bug.name}`, kind: 'named', path, line, texts, rules: [], span };
  });
}

/** Groups each machine with the role files that it imports. A child chart is a separate machine. */
function chartsIn(sources: readonly Source[]): readonly (readonly Source[])[] {
  const isMachine = ({ path }: Source) => path.endsWith('.machine.ts');
  return sources.filter(isMachine).map((machine) => {
    const isRole = (source: Source) =>
      !isMachine(source) && machine.text.includes(`'./${basename(source.path)}'`);
    return [...sources.filter(isRole), machine];
  });
}

/** Files that only adapt the rules to XState, and contain no protocol logic. */
const adapterFiles = new Set([
  'ignore.ts',
  'lift.ts',
  'lift-child-rules.ts',
  'child-chart.ts',
  'role-path.ts',
  'server-setup.ts',
  'lift-plain-rules.ts',
]);
const hasChart = (name: string) => name.endsWith('.ts') && !adapterFiles.has(name);

/**
 * The checks that judge a mutant run neither tables nor admission. Their charts have searches of their own.
 */
const hasOwnSearch = (name: string) => /^(migration|admission|cards)\./.test(name);

function sourcesIn(root: string, folder: string, isWanted: (name: string) => boolean): readonly Source[] {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => isSourceFile(name) && isWanted(name) && !hasOwnSearch(name))
    .sort()
    .map((name) => read(root, `${folder}/${name}`));
}

const read = (root: string, path: string) => new Source(path, readFileSync(join(root, path), 'utf8'));

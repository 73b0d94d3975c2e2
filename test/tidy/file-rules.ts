/** What a file must be like, each rule with the reason that a reader needs. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SourceFile, Violation } from './source-file.ts';

/** Returns the text of what is wrong, or null. */
type FileRule = (file: SourceFile) => readonly string[];

const isTypeScript = (path: string) => path.endsWith('.ts');
const isPure = (path: string) => /^(spec|generated)\//.test(path);
const isBrowserSafe = (path: string) =>
  isPure(path) || (/^runtime\//.test(path) && !/^runtime\/(node|server|actors)\//.test(path));
const isCompiledElsewhere = (path: string) => path.endsWith('_pb.ts') || path.startsWith('generated/xstate/');

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '$1');
}

function withoutStrings(text: string): string {
  return withoutComments(text).replace(/'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`/g, "''");
}

const timeAndChance =
  /\b(Date|performance|setTimeout|setInterval|setImmediate|process|Buffer|globalThis)\b|Math\.random/;

const purity: FileRule = ({ path, text }) => {
  // That file uses Node's async context where there is one, which affects no result of ours.
  if (!isTypeScript(path) || !isBrowserSafe(path) || path === 'runtime/base/async-context.ts') return [];
  const found = timeAndChance.exec(withoutStrings(text));
  return found === null
    ? []
    : [`${found[0]}: time, randomness and Node enter as events and leave as effects`];
};

/** The real machine itself, and what works only there: TLS, threads, traces, metrics and offline tools. */
const outsideEnvironment = new RegExp(
  `^runtime/(actors/environment|node/(${[
    'system/(system-.*|windows|open-files|large-files|space-limits|file-system|disk-syncs|lock/.*)',
    'text-files/read-text-file',
    '(tls|thread|trace|metrics)/.*|testing/running-clock|transport/host-lookup',
    'storage/(read-directory|shared-log/read-group|value-files)',
    'backup/(save-tables|replay-replica)',
  ].join('|')}))\\.ts$`,
);

/** These choose the real machine for a public function or class, and pass it on. */
const choosesEnvironment = new RegExp(
  `/(${[
    'open-node|open-host|connect|actors|restore-backup|test-cluster',
    'file-storage|tcp-transport|member-parts',
  ].join('|')})\\.ts$`,
);

const machineModule =
  /^import (?!type )(.*) from 'node:(?:fs|net|dns|timers|os|child_process|perf_hooks)\b/gm;
/** The default id of a client has the host name, which affects nothing. */
const harmlessImports = /\btype \w+|\bisIP\w*|\bhostname\b|\W/g;
const randomImport = /^import .*\brandom[A-Z].* from 'node:crypto'/m;
const machineTime =
  /\b(?:performance|set(?:Timeout|Interval|Immediate))\b|Date\.now|new Date\(\)|\.timeout\(/;
const machineName =
  /\b(?:nodeFileSystem|DirectoryLock)\b|system-clock|Math\.random|process\.(?:hrtime|nextTick)/;

const oneEnvironment: FileRule = ({ path, text }) => {
  if (!/^runtime\/(node|actors)\/.*\.ts$/.test(path) || outsideEnvironment.test(path)) return [];
  const chosen = choosesEnvironment.test(path) ? null : /\bsystem\w*Environment\b/.exec(withoutStrings(text));
  const code = withoutComments(text);
  const imported = [...text.matchAll(machineModule)].find(([, names]) => names?.replace(harmlessImports, ''));
  const found =
    imported ?? randomImport.exec(text) ?? machineTime.exec(code) ?? machineName.exec(code) ?? chosen;
  return found === null ? [] : [`${found[0]}: use the Environment, or the simulator cannot run this`];
};

const longest = 700;

/** A generated file is as long as its part of the chart makes it. */
const size: FileRule = ({ path, text }) => {
  if (!isTypeScript(path) || isCompiledElsewhere(path) || path.startsWith('generated/')) return [];
  const count = text.split('\n').length - 1;
  return count <= longest ? [] : [`${count} lines: the limit is ${longest}`];
};

const widest = 110;

/** A sentence in a string may be longer: to break it would make it harder to find. */
const lineWidth: FileRule = ({ path, text }) => {
  if (!isTypeScript(path) || isCompiledElsewhere(path)) return [];
  const lines = text.split('\n').map((line) => line.replace(/'[^']*'|"[^"]*"|`[^`]*`|^\s*\/\S.*\/,$/g, "''"));
  const long = lines.findIndex((line) => line.length > widest);
  return long === -1 ? [] : [`line ${long + 1} is longer than ${widest} columns`];
};

const emptyNames = /(^|\/|-)(utils?|helpers?|common|managers?|impl|misc|types)\.[a-z]+$/;

const fileName: FileRule = ({ path }) =>
  emptyNames.test(path) ? ['the name says nothing about what the file exports'] : [];

const abbreviations = new RegExp(`\\b(${['msg', 'req', 'res', 'idx', 'cfg', 'ctx'].join('|')})\\b`);

const wholeWords: FileRule = ({ path, text }) => {
  if (!isTypeScript(path) || isCompiledElsewhere(path)) return [];
  const found = abbreviations.exec(withoutStrings(text));
  return found === null ? [] : [`"${found[0]}": write the word out`];
};

const unfinished: FileRule = ({ path, text }) => {
  if (!isTypeScript(path) || path.startsWith('test/tidy')) return [];
  return /\b(TODO|FIXME|XXX)\b/.test(text) ? ['says that it is not finished'] : [];
};

const pausing = /\b(it|test|describe)\.(skip|only|todo|fails)\b|retry:/;

const wholeTests: FileRule = ({ path, text }) => {
  if (!path.endsWith('.test.ts') || path.startsWith('test/tidy')) return [];
  return pausing.test(withoutStrings(text)) ? ['skips, singles out or retries a test'] : [];
};

/** These give up after a second, or after a time that a busy machine exceeds. */
const deadline = /\bvi\.wait(For|Until)\(|\bwaitForTimeout\(|\.poll\(.*\btimeout:/;

const noDeadlines: FileRule = ({ path, text }) => {
  if (!path.startsWith('test/') || path.startsWith('test/tidy')) return [];
  return deadline.test(text) ? ['waits with a deadline of its own: use expect.poll without a timeout'] : [];
};

/** A citation is not required, because many rules have no source in the paper or the thesis. */
const documentedRules: FileRule = ({ path, text }) => {
  if (!path.startsWith('spec/rules/') || path.endsWith('well-formed-messages.ts')) return [];
  const documented = /(\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n)?export function (\w+)/g;
  return [...text.matchAll(documented)]
    .filter(([, comment]) => comment === undefined)
    .map(([, , name]) => `${name} has no doc comment`);
};

const machinePath: FileRule = ({ text }) =>
  /(^|[\s'"`(])\/(work|home|root)\//.test(text) ? ['names a path of one machine'] : [];

/** The changelog is about releases. A procedure that an error needs belongs in the manual. */
const noChangelog: FileRule = ({ path, text }) => {
  if (!/^(runtime|tools)\/.*\.(ts|mjs)$/.test(path)) return [];
  const isNamed = text.includes('CHANGELOG') || /changelog/i.test(withoutComments(text));
  return isNamed ? ['points at the changelog: give the step, or name a page in docs/'] : [];
};

const classTest = /\binstanceof (\w+)/g;

/** Under Jest, values that Node's own modules make are not instances of the global classes. */
const anyRealm: FileRule = ({ path, text }) => {
  const isShipped = /^(spec|generated|runtime|tools\/generate\/codec\/templates)\/.*\.ts$/.test(path);
  if (!isShipped || path === 'runtime/base/value-kinds.ts') return [];
  return [...withoutComments(text).matchAll(classTest)]
    .filter(([, name = '']) => name in globalThis)
    .map(([found]) => `"${found}" is false for values of another realm: use runtime/base/value-kinds.ts`);
};

const anyBundle: FileRule = ({ path, text }) => {
  if (!/^runtime\/.*\.ts$/.test(path) || path === 'runtime/node/module-file.ts') return [];
  const isUsed = withoutStrings(text).includes('import.meta');
  return isUsed ? ['import.meta is empty in a CommonJS bundle: use runtime/node/module-file.ts'] : [];
};

/** The paths of the states that may get substates: all but the final ones. */
function growingStates({ states = {} }: ChartJson, prefix = ''): string[] {
  return Object.entries(states).flatMap(([name, state]) =>
    state.type === 'final' ? [] : [prefix + name, ...growingStates(state, `${prefix}${name}.`)],
  );
}

interface ChartJson {
  readonly type?: string;
  readonly states?: Readonly<Record<string, ChartJson>>;
}

const exported = join(import.meta.dirname, '../../generated/xstate');
const chartStates = readdirSync(exported)
  .filter((name) => name.endsWith('.json'))
  .flatMap((name) => growingStates(JSON.parse(readFileSync(join(exported, name), 'utf8'))));

/** Here, `role` is the first segment of the path, or what a member tells its clients. */
const hasOwnRoles = /^(tools\/(inspect|command-line)|runtime\/node\/clients)\//;

const anySubstate: FileRule = ({ path, text }) => {
  if (!/^(spec|runtime|tools)\/.*\.ts$/.test(path) || path.startsWith('tools/verification/bugs/')) return [];
  return [...withoutComments(text).matchAll(/(\w*) [=!]== '([\w.]+)'/g)]
    .filter(([, left, name = '']) => name.includes('.') || (left === 'role' && !hasOwnRoles.test(path)))
    .filter(([, , name = '']) => chartStates.includes(name))
    .map(([found]) => `"${found}" changes its result if that state gets a substate: use startsWith`);
};

const rules = [
  anySubstate,
  anyBundle,
  anyRealm,
  purity,
  oneEnvironment,
  size,
  lineWidth,
  fileName,
  wholeWords,
  unfinished,
  wholeTests,
  noDeadlines,
  documentedRules,
  machinePath,
  noChangelog,
];

export function untidiness(file: SourceFile): readonly Violation[] {
  return rules.flatMap((rule) => rule(file).map((text) => ({ place: file.path, rule: text })));
}

const rootNames = new Set(['spec', 'generated', 'runtime', 'tools', 'test', 'package.json', 'tsconfig.json']);
const customary = new Set([
  'package-lock.json',
  'vitest.config.ts',
  'README.md',
  'docs',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'LICENSE',
]);

/** The root holds only the five layers, the manual, and what every repository has. */
export function unexpectedAtTheRoot(paths: readonly string[]): readonly string[] {
  const names = new Set(paths.map((path) => path.split('/')[0] as string));
  return [...names].filter((name) => !rootNames.has(name) && !customary.has(name) && !name.startsWith('.'));
}

/** Each of these names means the same in every tool that has it. */
const sharedNames = new Set([
  'main.ts',
  'command-line.ts',
  'report.ts',
  'dead-messages.ts',
  // The simulator and the torture test have the same parts.
  'history.ts',
  'nemesis.ts',
  'operator.ts',
  'schedule.ts',
  'shard-owners.ts',
]);

/** A file of tools/ can be found by its name alone. */
export function repeatedNames(paths: readonly string[]): readonly string[] {
  const names = paths
    .filter((path) => /^tools\/(?!.*\/templates\/|kit\/templates\/)/.test(path))
    .map((path) => path.slice(path.lastIndexOf('/') + 1));
  return names.filter((name, at) => names.indexOf(name) !== at && !sharedNames.has(name));
}

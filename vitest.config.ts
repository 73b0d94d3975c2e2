import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { posix, sep } from 'node:path';
import { defineConfig, type Plugin, type ViteUserConfigFnObject } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const root = import.meta.dirname.replaceAll('\\', '/');
const bundledServer = './test/product/server/bundle-program.ts';
const bundledThread = './test/runtime/node/thread/bundle-thread.ts';
const externalPrograms = './test/setup/programs.ts';
const pacedClock = './test/setup/use-paced-clock.ts';
const assertions = './test/setup/fail-on-assertions.ts';

/**
 * A test fails if it has called no `expect`. Projects from the Raft template get this file without
 * test/setup, and their own tests may check in other ways.
 */
const requireAssertions = existsSync(`${root}/test/setup`);
const hasAcceptedFailures = existsSync(`${root}/test/spec/paper/accepted-differences.txt`);

/** A file's name says its tier: `test:system` and `test:long` run these, and `npm test` all others. */
const SYSTEM_TESTS = '**/*.system.test.ts';
const LONG_TESTS = '**/*.long.test.ts';
const systemTestsIn = (...folders: string[]) => folders.map((folder) => `test/${folder}/${SYSTEM_TESTS}`);
const defaultTestsIn = (...folders: string[]) => folders.map((folder) => `test/${folder}/**/*.test.ts`);

/**
 * A file's folder says what it needs: it belongs to the first project that includes it. The projects
 * without a tier in their name need only Node and git, and have three minutes on two cores.
 *
 * Projects do not share processes. That matters for `runtime`, whose tests create many buffers: V8 scans the
 * whole heap after every 64 MiB of them, which is slow beside the compiler and graphs of states.
 */
const projects = [
  {
    name: 'system:browser',
    include: systemTestsIn('product/browser'),
    globalSetup: [bundledServer, './test/product/browser/prepare.ts'],
  },
  {
    name: 'system:processes',
    include: systemTestsIn(
      'product/!(packaging|windows)',
      'runtime/node/thread',
      'tools/verification/torture',
    ),
    globalSetup: [bundledServer, bundledThread, externalPrograms],
    setupFiles: assertions,
  },
  {
    name: 'system:runtime',
    include: systemTestsIn('runtime', 'tools/verification/fuzz'),
    globalSetup: bundledThread,
    setupFiles: [pacedClock, assertions],
  },
  {
    name: 'system:tools',
    include: [`test/${SYSTEM_TESTS}`],
    globalSetup: bundledThread,
    setupFiles: pacedClock,
  },
  {
    name: 'long:processes',
    include: [`test/{product,tools/verification/torture}/${LONG_TESTS}`],
    globalSetup: [bundledServer, externalPrograms],
    setupFiles: assertions,
  },
  {
    name: 'long:runtime',
    include: [`test/{runtime,tools/verification/fuzz}/${LONG_TESTS}`],
    setupFiles: [pacedClock, assertions],
  },
  { name: 'long:tools', include: [`test/${LONG_TESTS}`], setupFiles: pacedClock },
  {
    name: 'protocol',
    include: defaultTestsIn('spec/paper', 'spec/scenarios'),
    // An edit of the spec may change what these tests expect: see tools/verification/verify/differences.
    runner: './tools/verification/verify/differences/protocol-test-runner.ts',
    // An accepted failure may end a test before its first `expect`.
    expect: { requireAssertions: requireAssertions && !hasAcceptedFailures },
  },
  { name: 'cluster', include: defaultTestsIn('product'), globalSetup: bundledServer },
  { name: 'runtime', include: defaultTestsIn('runtime'), setupFiles: [pacedClock, assertions] },
  {
    name: 'tools',
    include: defaultTestsIn('tools/{bench,command-line,inspect,judge,trace}'),
    setupFiles: pacedClock,
  },
  { name: 'model', include: ['test/**/*.test.ts'] },
];

/**
 * These files start first in their project, in this order. A core would be idle at the end if one of them
 * started last. Projects start in the order of their names.
 */
const longFiles = [
  'verify/whole-tree',
  'verify/self-check',
  'search/deep-search',
  'model/paths',
  'kit/commands/new-projects',
  'packaging/packed-package',
  'windows/windows',
  'model/server/cluster-sizes',
  'simulate/injected-bugs',
  'generate/single-errors',
  'mutate/found-bugs',
  'simulate/hosts',
  'explore/closed',
  'simulate/sample',
  'simulate/mode-bugs',
  'simulate/modes',
  'simulate/failing-seeds',
  'browser/edit-and-see',
  'contracts/access-paths',
  'proof/needed-conditions',
  'contracts/storage',
  'api/kv-responses',
];

/** Files that are not listed keep their order behind the others. */
function placeOf({ moduleId }: TestSpecification): number {
  const place = longFiles.findIndex((name) => moduleId.includes(`/${name}.`));
  return place < 0 ? longFiles.length : place;
}

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...new Set(sorted.map(({ project }) => project))].flatMap((project) =>
      sorted.filter((file) => file.project === project).sort((one, other) => placeOf(one) - placeOf(other)),
    );
  }
}

/** `tsc -b` writes no code for the page, and the others import TypeScript while they run. */
const onlyAsSource = /^tools\/(inspect\/page|generate|verification\/(bugs|verify)|kit\/(?!checker)\w+)\//;

/**
 * With `--mode compiled`, tests import what `tsc -b` has written to dist/, as users do. From the sources,
 * vitest compiles each module again for each project, and reads each imported name through a getter.
 */
const compiledModules: Plugin = {
  name: 'compiled-modules',
  enforce: 'pre',
  resolveId(name, importer = '') {
    // The generator imports spec/ as source, and must find the same rules in the machines.
    if (!/^\..*\.ts$/.test(name) || !/^(test|tools)\//.test(posix.relative(root, importer))) return null;
    const path = posix.relative(root, posix.join(importer, '..', name));
    if (!/^(spec|generated|runtime|tools)\//.test(path) || onlyAsSource.test(path)) return null;
    return `${root}/dist/${path.replace(/ts$/, 'js')}`;
  },
};

/** Each project reads this file anew, in the same process. */
const shared = globalThis as { helpOfV8?: string };

/** Each version of V8 has other options, and Node does not start with an unknown one. */
function knownToV8(options: readonly string[]): string[] {
  shared.helpOfV8 ??= execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  return options.filter((option) => shared.helpOfV8?.includes(`${option.split('=')[0]} (`));
}

const v8Options = knownToV8([
  // Tests create many objects and buffers. With more room for them, V8 collects less often.
  '--max-semi-space-size=64',
  '--initial-old-space-size=1024',
  '--external-memory-accounted-in-global-limit',
  // Most code of tests runs too briefly to repay its optimization.
  '--interrupt-budget=700000',
  '--invocation-count-for-turbofan=30000',
]);

const configuration: ViteUserConfigFnObject = ({ mode }) => ({
  plugins: mode === 'compiled' ? [compiledModules] : [],
  test: {
    reporters: ['./test/setup/reporter.ts', ['json', { outputFile: '.cache/test-report.json' }]],
    // These limits only end what hangs. No test makes a claim about speed.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    expect: { requireAssertions, poll: { timeout: 240_000 } },
    tags: [{ name: 'safety', description: '`npm run verify -- --accept` refuses a failure of this test.' }],
    pool: 'forks',
    execArgv: v8Options,
    env: {
      // Each process would read these certificates when it starts. The tests bring their own.
      NODE_EXTRA_CA_CERTS: '',
      // For the tests that need the npm registry.
      MACHINE_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? '',
      // The compiler and esbuild, which are written in Go, collect less often, too.
      GOGC: '400',
      // Thousands of processes load the same modules. Node 20 ignores this.
      NODE_COMPILE_CACHE: `${root}/.cache/compiled-code`,
    },
    // Node imports compiled modules and bundles itself, which is faster.
    server: { deps: { external: [/\/dist\/(spec|generated|runtime|tools)\//, /\.mjs$/] } },
    // Files share processes, because reading the same modules anew takes longer than most of their tests.
    isolate: false,
    // Enough to keep two processors busy, although tests of real processes often wait.
    maxWorkers: 5,
    sequence: { sequencer: LongFilesFirst },
    projects: projects.map((project, index) => ({
      extends: true as const,
      // Each project reads this file anew, and needs the mode for that. `protocol` always imports the
      // sources.
      ...(project.name !== 'protocol' && { mode }),
      test: {
        ...project,
        exclude: projects.slice(0, index).flatMap(({ include }) => include),
        // No limit of its own: a project would inherit the one above, and then ignore `--maxWorkers`.
        maxWorkers: 0,
      },
    })),
  },
});

/** Vitest also finds this file for a project inside the checkout, such as one of `raftchart new`. */
const isOtherProject = process.cwd().startsWith(import.meta.dirname + sep) && existsSync('package.json');

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default defineConfig(isOtherProject ? () => ({}) : configuration);

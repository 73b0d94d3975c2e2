import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Tests that start servers. */
const processFiles = ['test/{command-line,process,torture,upgrade}/**/*.test.ts'];
const browserFiles = ['test/browser/**/*.test.ts'];
/**
 * Tests that create many buffers. V8 looks at all objects of a process whenever 64 MiB of new buffers exist,
 * so these files do not share their processes with the compiler and with graphs of states.
 */
const runtimeFiles = [
  'test/{api,auth,contracts,fuzz,groups,http2,kv,runtime,storage,thread,tls}/**/*.test.ts',
];
const everything = ['test/**/*.test.ts'];
/** An edit of the spec may change what these expect: see tools/edit/verify/differences. */
const protocolFiles = ['test/paper/**/*.test.ts', 'test/scenarios/**/*.test.ts'];

/**
 * Long files of the project that runs last, the longest first. A processor would have nothing to do at the
 * end if one of them began last.
 */
const longFiles = [
  ...['variants/variants', 'model/server/graphs', 'inspect/spec-watch', 'project/new-projects'],
  ...['packaging/packed-package', 'model/server/cluster-sizes', 'simulate/injected-bugs'],
  ...['verify/self-check', 'generator/single-mistakes', 'inspect/variants-differ', 'mutate/explored-bugs'],
  ...['simulate/sample', 'explore/closed', 'mutate/layers', 'model/server/random-walks', 'search/search'],
  ...['simulate/new-messages', 'trace/simulated'],
];

/** Files that are not listed keep their order behind the others. */
function placeOf({ moduleId }: TestSpecification): number {
  const place = longFiles.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
  return place < 0 ? longFiles.length : place;
}

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    return projects.flatMap((project) =>
      sorted.filter((file) => file.project === project).sort((one, other) => placeOf(one) - placeOf(other)),
    );
  }
}

const root = posix.dirname(import.meta.dirname.replaceAll('\\', '/'));
/** `tsc -b` writes no code for the page, and the others import TypeScript while they run. */
const onlyAsSource = /^tools\/(inspect\/(page|watch)|generate|edit|project|cluster\/bugs)\//;

/**
 * With `--mode compiled`, tests import what `tsc -b` has written to dist/, as users do. From the sources, vitest
 * compiles each module again for each project, and reads each imported name through a getter.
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

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default defineConfig(({ mode }) => ({
  plugins: mode === 'compiled' ? [compiledModules] : [],
  test: {
    reporters: ['default', ['json', { outputFile: '.cache/test-report.json' }]],
    // Only what hangs is ended: how fast a test is, is no claim of it.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    pool: 'forks',
    execArgv: v8Options,
    env: {
      // Each process would read these certificates when it starts. The tests bring their own.
      NODE_EXTRA_CA_CERTS: '',
      // The compiler and esbuild, which are written in Go, collect less often, too.
      GOGC: '400',
    },
    // Node imports compiled modules and bundles itself, which is faster.
    server: { deps: { external: [/\/dist\/(spec|generated|runtime|tools)\//, /\.mjs$/] } },
    // Files share processes, because reading the same modules anew takes longer than most of their tests.
    isolate: false,
    // Twice the processors of a small machine, because tests of real processes often wait.
    maxWorkers: 4,
    sequence: { sequencer: LongFilesFirst },
    // Each project reads this file anew, and needs the mode for that. `protocol` always imports the sources.
    projects: [
      {
        extends: true,
        mode,
        test: {
          name: 'processes',
          include: processFiles,
          globalSetup: './test/process/bundle-program.ts',
        },
      },
      {
        extends: true,
        mode,
        test: { name: 'runtime', include: runtimeFiles, globalSetup: './test/thread/bundle-thread.ts' },
      },
      {
        extends: true,
        mode,
        test: {
          name: 'together',
          include: everything,
          exclude: [...processFiles, ...runtimeFiles, ...browserFiles, ...protocolFiles],
          globalSetup: './test/thread/bundle-thread.ts',
        },
      },
      {
        extends: true,
        test: {
          name: 'protocol',
          include: protocolFiles,
          runner: './tools/edit/verify/differences/sentence-runner.ts',
        },
      },
      {
        extends: true,
        mode,
        test: {
          name: 'browser',
          include: browserFiles,
          globalSetup: ['./test/process/bundle-program.ts', './test/browser/prepare.ts'],
        },
      },
    ],
  },
}));

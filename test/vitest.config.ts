import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const bundledServer = './test/server/bundle-program.ts';
const bundledThread = './test/thread/bundle-thread.ts';
const externalPrograms = './test/programs.ts';
const pacedClock = './test/use-paced-clock.ts';
const assertions = './test/fail-on-assertions.ts';

/**
 * A file belongs to the first project that includes it. `npm run test:system` runs the projects `system:*`.
 * `npm test` runs the others, which need only Node and git, and have three minutes on two cores.
 *
 * Projects do not share processes. That matters for `runtime`, whose tests create many buffers: V8 scans the
 * whole heap after every 64 MiB of them, which is slow beside the compiler and graphs of states.
 */
const projects = [
  {
    name: 'protocol',
    include: ['test/{paper,scenarios}/**/*.test.ts'],
    // An edit of the spec may change what these tests expect: see tools/verification/verify/differences.
    runner: './tools/verification/verify/differences/protocol-test-runner.ts',
  },
  { name: 'cluster', include: ['test/server/killed-leader.test.ts'], globalSetup: bundledServer },
  { name: 'assembly', include: ['test/simulate/first-seeds.test.ts'] },
  {
    name: 'system:browser',
    include: ['test/browser/**/*.test.ts'],
    globalSetup: [bundledServer, './test/browser/prepare.ts'],
  },
  {
    name: 'system:processes',
    include: [
      'test/{backup,command-line,etcd-comparison,server,thread,torture,upgrade}/**/*.test.ts',
      'test/{api,auth}/etcdctl.test.ts',
      'test/groups/{cut,paused}-host.test.ts',
    ],
    globalSetup: [bundledServer, bundledThread, externalPrograms],
  },
  {
    name: 'system:runtime',
    include: [
      'test/fuzz/**/*.test.ts',
      'test/actors/{backup,large-values,random-charts}.test.ts',
      'test/clients/{client-tables,fuzzed-port,sockets}.test.ts',
      'test/api/{etcd-fixes,paged-range}.test.ts',
      'test/auth/{new-passwords,signing-key}.test.ts',
      'test/groups/{hosts,migration,quiescer,snapshot-throttle,table-limits,tables}.test.ts',
      'test/groups/{host-operations,internal-groups,migration-chart,planner}.test.ts',
      'test/groups/{host-space,joined-hosts,outages,shared-group,table-backup}.test.ts',
      'test/storage/{format-5,format-6,formats-7-and-8,released-cluster}.test.ts',
      'test/storage/{lock-namespaces,shared-log-sizes,writer-limits}.test.ts',
      // These try damage at every byte, or a crash at every step.
      'test/storage/{log-damage,snapshot-crash,snapshot-damage,torn-write,vote-damage}.test.ts',
      'test/storage/{random-restarts,shared-log}.test.ts',
      'test/store/{slices,snapshot-damage}.test.ts',
      'test/locks/{handover-work,shared-locks}.test.ts',
      'test/raft-node/packed-files.test.ts',
      // These need a C compiler, or openssl.
      'test/{storage/disk-quota,tls/same-name-authorities}.test.ts',
      // Each of these takes seconds, for many cases, long random sequences, large data or password hashes.
      'test/contracts/{group-storage,state-machine,storage,ways-in}.test.ts',
      'test/api/{cancelled-calls,kv-responses,large-requests,saved-directory,snapshot-files}.test.ts',
      'test/auth/{callers,etcd3-roles,gate,passwords,rights}.test.ts',
      'test/groups/{full-host,host-garbage,shard-advice}.test.ts',
      'test/locks/{cancelled-requests,lock-request-walks}.test.ts',
      'test/machines/{full-store,leader-evaluation}.test.ts',
      'test/maps/{shared-store,watch-listing}.test.ts',
      'test/storage/{format-3,other-systems,shortages}.test.ts',
      'test/store/{key-records,key-value-model,leases,older-values,request-encoding}.test.ts',
      'test/store/{snapshots,watchers}.test.ts',
      'test/actors/{deploys,nothing-lost,versions,workers}.test.ts',
      'test/api/{leadership,lease-expiry,locks,watch,watch-stream}.test.ts',
      'test/groups/{backup-file,edited-migration,table-batches}.test.ts',
      'test/storage/{shared-log-damage,unreadable-blocks}.test.ts',
      'test/store/{listed-revisions,older-versions,users,value-arena}.test.ts',
      'test/{contracts/snapshot,maps/map-update,sessions/cached-results,tls/servers}.test.ts',
      'test/{clients/bursts,http2/exchanges,sessions/changed-machine,transport/peer-queries}.test.ts',
    ],
    globalSetup: bundledThread,
    setupFiles: [pacedClock, assertions],
  },
  {
    name: 'system:tools',
    include: [
      'test/{bench,deploy,inspect,judge,maintenance,packaging,terminal,top,trace,windows}/**/*.test.ts',
      'test/kit/{checker,commands}/**/*.test.ts',
      'test/actors/xstate-versions.test.ts',
      'test/{explore,mutate,search,simulate,variants,verify}/**/*.test.ts',
      'test/kit/compiler/corner-cases.test.ts',
      'test/generate/{labyrinth,many-guards,new-message,refused-children,single-errors,substates}.test.ts',
      'test/generate/{children,codec-refusals,ignored-edits,random-edits,refresh,run-cache}.test.ts',
      'test/generate/{codec,codec-bytes,files,guard-cases,lockstep,new-timer,pictures,run}.test.ts',
      'test/kit/compiler/{ordinary-charts,ordinary-refusals,project-files,random-charts,random-files}.test.ts',
      'test/proof/{failures,hypotheses,needed-conditions,translation}.test.ts',
      'test/model/child-chart.test.ts',
      'test/model/server/{cluster-sizes,path-to-target,random-walks,single-paths}.test.ts',
    ],
    globalSetup: bundledThread,
    setupFiles: pacedClock,
  },
  {
    name: 'runtime',
    include: [
      'test/{clients,contracts,groups,locks,machines,maps,raft-node,sessions,storage,store}/**/*.test.ts',
      'test/{actors,api,auth,http2,tls,transport}/**/*.test.ts',
    ],
    setupFiles: [pacedClock, assertions],
  },
  { name: 'model', include: ['test/**/*.test.ts'] },
];

/**
 * These files start first in their project, in this order. A core would be idle at the end if one of them
 * started last. Projects start in the order of their names.
 */
const longFiles = [
  'variants/variants',
  'model/paths',
  'kit/commands/new-projects',
  'packaging/packed-package',
  'windows/windows',
  'model/server/cluster-sizes',
  'simulate/injected-bugs',
  'verify/self-check',
  'generate/single-errors',
  'mutate/found-bugs',
  'simulate/hosts',
  'explore/closed',
  'simulate/sample',
  'contracts/storage',
  'api/kv-responses',
];

/** Files that are not listed keep their order behind the others. */
function placeOf({ moduleId }: TestSpecification): number {
  const place = longFiles.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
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

const root = posix.dirname(import.meta.dirname.replaceAll('\\', '/'));
/** `tsc -b` writes no code for the page, and the others import TypeScript while they run. */
const onlyAsSource = /^tools\/(inspect\/page|generate|check\/(bugs|mutate|verify)|kit\/(?!checker)\w+)\//;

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

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default defineConfig(({ mode }) => ({
  plugins: mode === 'compiled' ? [compiledModules] : [],
  test: {
    reporters: ['./test/reporter.ts', ['json', { outputFile: '.cache/test-report.json' }]],
    // These limits only end what hangs. No test makes a claim about speed.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    expect: { poll: { timeout: 240_000 } },
    pool: 'forks',
    execArgv: v8Options,
    env: {
      // Each process would read these certificates when it starts. The tests bring their own.
      NODE_EXTRA_CA_CERTS: '',
      // For the one test that needs the npm registry.
      MACHINE_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? '',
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
    projects: projects.map((project, index) => ({
      extends: true as const,
      // Each project reads this file anew, and needs the mode for that. `protocol` always imports the
      // sources.
      ...(project.name !== 'protocol' && { mode }),
      test: { ...project, exclude: projects.slice(0, index).flatMap(({ include }) => include) },
    })),
  },
}));

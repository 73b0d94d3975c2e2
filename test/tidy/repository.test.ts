import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { OLDEST_PEER_RELEASE } from '../../runtime/base/package-version.ts';
import { repeatedNames, unexpectedAtTheRoot, untidiness } from './file-rules.ts';
import { forbiddenImports, importCycles } from './import-table.ts';
import { staleReleaseNames } from './release-names.ts';
import { importsOf, repositoryFiles } from './source-file.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '../..');
const sources = repositoryFiles(root, /\.(ts|mjs)$/);
const texts = repositoryFiles(root, /\.(ts|mjs|md|json|ya?ml|txt|proto|svg)$|^\.ci\/run$/);

describe('the repository', () => {
  it('imports only what the table of the architecture allows', () => {
    expect(sources.flatMap(forbiddenImports)).toEqual([]);
  });

  it('has no import cycles, not even between types', () => {
    expect(importCycles(repositoryFiles(root, /\.(tsx?|mjs)$/))).toEqual([]);
  });

  it('has the files, and the imports, that make these checks mean something', () => {
    expect(sources.length).toBeGreaterThan(50);
    expect(sources.flatMap(importsOf).length).toBeGreaterThan(200);
  });

  it('keeps the rules for files', () => {
    expect(texts.flatMap(untidiness)).toEqual([]);
  });

  it('has code for no older peer than OLDEST_PEER_RELEASE, and names that release', () => {
    const code = repositoryFiles(root, /^(spec|runtime|tools|test)\/.*\.(tsx?|mjs|md|ya?ml|sh|service)$/);

    expect(code.flatMap((file) => staleReleaseNames(file, OLDEST_PEER_RELEASE))).toEqual([]);
  });

  it('gives different tools different file names', () => {
    expect(repeatedNames(sources.map(({ path }) => path))).toEqual([]);
  });

  it('has nothing else at the root', () => {
    expect(unexpectedAtTheRoot(repositoryFiles(root, /./).map(({ path }) => path))).toEqual([]);
  });
});

describe('a planted violation is found:', () => {
  const plantedImports: readonly (readonly [string, string])[] = [
    ['spec/rules/log.ts', "import { x } from 'xstate';"],
    ['spec/properties/invariants.ts', "import { isMajority } from '../rules/quorum.ts';"],
    ['spec/rules/log.ts', "import { x } from '../machines/server.machine.ts';"],
    ['spec/rules/log.ts', "import { x } from '../../runtime/base/errors.ts';"],
    ['spec/machines/server.machine.ts', "import { x } from 'ts-morph';"],
    ['spec/machines/server.machine.ts', "import { x } from '../../generated/server/step.ts';"],
    ['generated/server/step.ts', "import { x } from 'xstate';"],
    ['generated/server/step.ts', "import { x } from '../../runtime/base/errors.ts';"],
    ['generated/server/step.ts', "import { x } from '../../spec/machines/server.machine.ts';"],
    ['runtime/raft/a.ts', "import type { x } from '../../spec/state.ts';"],
    ['runtime/raft/a.ts', "import { x } from 'node:fs';"],
    ['runtime/raft/a.ts', "import { x } from '../node/system-clock.ts';"],
    ['runtime/raft/a.ts', "export { x } from '../node/system-clock.ts';"],
    ['runtime/raft/a.ts', "const x = await import('node:fs');"],
    ['runtime/raft/requests/a.ts', "import type { x } from '../../member/shared-store.ts';"],
    ['runtime/store/a.ts', "import { x } from '../member/store-prefix.ts';"],
    ['runtime/groups/a.ts', "import { x } from '../tables/table.ts';"],
    ['runtime/tables/a.ts', "import { x } from 'node:zlib';"],
    ['runtime/node/a.ts', "import { x } from '../server/raft-backend.ts';"],
    ['runtime/actors/a.ts', "import { x } from '../entry-points/raftchart.ts';"],
    ['runtime/actors/a.ts', "import { x } from 'pino';"],
    ['runtime/actors/a.ts', "import { x } from '../node/open-node.ts';"],
    ['runtime/node/a.ts', "import { x } from '../actors/actors.ts';"],
    ['runtime/node/storage/log/a.ts', "import type { x } from '../../transport/dial.ts';"],
    ['runtime/node/open/a.ts', "import { x } from '../new-folder/a.ts';"],
    ['runtime/base/a.ts', "import { x } from '../raft/raft-server.ts';"],
    ['runtime/entry-points/raftchart.ts', "export { x } from '../actors/actors.ts';"],
    ['tools/trace/a.ts', "import { x } from '../verification/simulate/plan.ts';"],
    ['tools/check/a.ts', "import { x } from '../new-folder/a.ts';"],
    ['runtime/node/a.ts', "import { x } from '../../spec/state.ts';"],
    ['runtime/node/a.ts', "import { x } from '../../tools/generate/main.ts';"],
    ['tools/bench/a.ts', "import { x } from '../../test/tidy/import-table.ts';"],
  ];

  it.each(plantedImports)('%s: %s', (path, text) => {
    expect(forbiddenImports({ path, text })).toHaveLength(1);
  });

  const plantedFiles: readonly (readonly [string, string])[] = [
    ['spec/rules/a.ts', 'const now = Date.now();'],
    ['generated/server/a.ts', 'const chance = Math.random();'],
    ['runtime/a.ts', 'setTimeout(() => {}, 1);'],
    ['runtime/entry-points/raftchart.ts', 'setTimeout(() => {}, 1);'],
    ['runtime/node/system/recent-delay.ts', 'const now = performance.now();'],
    ['runtime/node/a.ts', 'const now = performance.now();'],
    ['runtime/node/a.ts', "import { connect, isIP } from 'node:net';"],
    ['runtime/node/backup/a.ts', "import { open } from 'node:fs/promises';"],
    ['runtime/node/backup/a.ts', 'readIdentity(systemEnvironment.files, dataDir);'],
    ['runtime/actors/a.ts', "import { createHash, randomUUID } from 'node:crypto';"],
    ['runtime/node/a.ts', 'const a = 1;\n'.repeat(701)],
    ['runtime/node/a.ts', `const a = ${'1 + '.repeat(40)}1;`],
    ['runtime/node/a.ts', 'const isFailure = cause instanceof Error;'],
    ['spec/a.ts', 'const isInMemory = source instanceof Uint8Array;'],
    ['runtime/node/a.ts', 'const folder = import.meta.dirname;'],
    ['runtime/node/utils.ts', ''],
    ['runtime/node/string-helpers.ts', ''],
    ['runtime/node/a.ts', 'const idx = 1;'],
    ['runtime/node/a.ts', '// TODO: later'],
    ['test/a.test.ts', "it.skip('waits', () => {});"],
    ['test/a.test.ts', "it('waits', { retry: 3 }, () => {});"],
    ['test/a.test.ts', 'await vi.waitFor(() => expect(calls).toBe(1));'],
    ['test/a.test.ts', 'await expect.poll(count, { timeout: 5000 }).toBe(1);'],
    ['spec/timers.ts', "const hasGivenUp = state.role === 'preCandidate';"],
    ['spec/rules/a.ts', 'export function grantVote() {}'],
    ['spec/rules/a.ts', '// Because.\nexport function grantVote() {}'],
    ['runtime/node/a.ts', "const step = 'See the changelog.';"],
    ['tools/kit/a.ts', '/** See "Logged calls" in CHANGELOG.md. */'],
    ['README.md', `See ${['', 'home', 'user', 'notes'].join('/')}.`],
  ];

  it.each(plantedFiles)('%s: %s', (path, text) => {
    expect(untidiness({ path, text })).toHaveLength(1);
  });

  it.each([
    ['// @compat 1.1.0 It omits this.', '1.1.0 is not a peer'],
    ['// @compat 1.2.01 It omits this.', '1.2.01 is not a peer'],
    ['// @compat 1.2 It omits this.', 'write the tag as'],
    ['// @compat 1.2.0-beta It omits this.', 'write the tag as'],
    ['// @compatible 1.2.0 It omits this.', 'write the tag as'],
    ['// @compat It omits this.', 'write the tag as'],
    ['// The previous release omits this.', '"previous release"'],
    ['// A peer of the previous\n// release omits this.', '"previous release"'],
  ])('beside a peer of 1.2.0: %s', (comment, rule) => {
    const file = { path: 'runtime/a.ts', text: `// @compat 1.2.0 It sends this.\n${comment}` };

    expect(staleReleaseNames(file, '1.2.0')).toEqual([
      { place: 'runtime/a.ts:2', rule: expect.stringContaining(rule) },
    ]);
  });

  it('a cycle that an import of types closes', () => {
    const files = [
      { path: 'runtime/a.ts', text: "import { b } from './b.ts';" },
      { path: 'runtime/b.ts', text: "import type { A } from './a.ts';" },
      { path: 'runtime/c.ts', text: "import { a } from './a.ts';\nimport { b } from './b.ts';" },
    ];
    expect(importCycles(files)).toEqual(['runtime/a.ts → runtime/b.ts → runtime/a.ts']);
  });

  it('a folder that does not belong at the root', () => {
    expect(unexpectedAtTheRoot(['src/index.ts', 'spec/state.ts', '.ci/run'])).toEqual(['src']);
  });

  it('two unrelated files with one name', () => {
    expect(repeatedNames(['tools/judge/search.ts', 'tools/verification/search/search.ts'])).toEqual([
      'search.ts',
    ]);
  });

  it('an allowed import and a tidy file pass', () => {
    const path = 'spec/rules/a.ts';
    const text = "import { x } from './log.ts';\n/** @paper §5.2 */\nexport function grantVote() {}\n";
    expect(forbiddenImports({ path, text })).toEqual([]);
    expect(untidiness({ path, text })).toEqual([]);
  });
});

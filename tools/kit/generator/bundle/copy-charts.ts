/**
 * The output of kits up to 0.3.0 ran without XState. For a project that may rely on that, generated/bundled/
 * gets a copy of XState, and of each file of the charts that loads it.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import type { GeneratedFile } from '../../../generate/printer.ts';
import type { Refusals } from '../../../generate/refusal.ts';
import type { ProjectChart } from '../project-chart.ts';
import type { ProjectSource } from '../project-source.ts';
import { linkerIn } from '../tsconfig.ts';
import { obstaclesIn } from './check-copies.ts';
import { ModuleGraph } from './module-graph.ts';

export interface Bundle {
  /** By their paths in generated/. Empty if that imports XState and the charts themselves. */
  readonly copies: readonly GeneratedFile[];
  readonly notes: readonly string[];
}

interface BundleOptions {
  readonly project: ProjectSource;
  readonly charts: readonly ProjectChart[];
  /** True if generated/ comes from such a kit, or has inherited that. */
  readonly ranWithoutXState: boolean;
}

export const BUNDLED_XSTATE = 'bundled/xstate.ts';

/** `tsc` emits no JavaScript files by default, so each copy is called TypeScript. */
export function copyPathOf(file: string): string {
  const path = `bundled/${file.replaceAll('../', '__/').replace(/^xstate\.ts$/, '__$&')}`;
  return /\.tsx?$/.test(file) ? path : `${path}.${file.endsWith('x') ? 'tsx' : 'ts'}`;
}

const isXState = (specifier: string) => /^xstate(?:\/(?:actions|actors|guards))?$/.test(specifier);

export async function bundleOf(
  { project, charts, ranWithoutXState }: BundleOptions,
  refusals: Refusals,
): Promise<Bundle> {
  const path = join(project.root, 'package.json');
  const manifest = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8').trim()) : {};
  const dependencies = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  if (dependencies.includes('xstate')) return { copies: [], notes: [] };
  const { version } = createRequire(path)('xstate/package.json');
  const install = `npm install xstate@${version} --save-prod --save-exact`;
  const needsXState = `generated/ imports xstate, which is not in the dependencies. Run: ${install}`;
  if (!ranWithoutXState) return { copies: [], notes: [needsXState] };

  const graph = new ModuleGraph(project.root);
  const sources = charts.map(({ source }) => source);
  const copied = graph.reachedFrom(sources).filter((file) => graph.packagesOf([file]).some(isXState));
  // A program that loaded both a file and its copy would have two of each class and variable.
  for (const file of programFiles(graph, sources)) {
    const shared = graph.reachedFrom([file]).find((each) => copied.includes(each));
    if (shared !== undefined) return { copies: [], notes: [`${file} loads ${shared}, so ${needsXState}`] };
  }

  const command = `${install} && npx raftchart generate`;
  const files = copied.map((file) => project.add(file));
  for (const { node, problem } of obstaclesIn(files, charts))
    refusals.add(project.location(node), problem, `Depend on XState, so that nothing is copied: ${command}`);
  const copies = [...copiesOf(project.root, graph, copied), await xstateOf(project.root)];
  const notes = [
    `generated/bundled/ has copies of XState and the charts, because xstate is not in the dependencies. To end that, run: ${command}`,
    ...[...new Set(graph.packagesOf(sources))]
      .filter((each) => !isXState(each) && !isBuiltin(each))
      .filter((each) => !dependencies.some((name) => `${each}/`.startsWith(`${name}/`)))
      .map((each) => `The charts also load ${each}, which is not copied. Add it to the dependencies.`),
  ];
  return { copies: copies.map(({ path, text }) => ({ path, text: `// @ts-nocheck\n${text}` })), notes };
}

/** The files that belong neither to the charts, nor to a system definition, nor to tests. */
function programFiles(graph: ModuleGraph, charts: readonly string[]): readonly string[] {
  const isTest = (file: string) => /\.(?:test|spec|stories)\.|(?:^|\/)(?:tests?|__tests__)\//.test(file);
  const files = graph.otherFiles.filter((file) => !isTest(file));
  const systems = files.filter((file) => graph.packagesOf([file]).includes('raftchart-kit'));
  const others = new Set(graph.reachedFrom([...charts, 'system.ts', ...systems]));
  return files.filter((file) => !others.has(file));
}

/** Each file stays one module, so that imports keep their order, and a chart loads only what it needs. */
function copiesOf(folder: string, graph: ModuleGraph, copied: readonly string[]): readonly GeneratedFile[] {
  const link = linkerIn(folder);
  return copied.map((original) => {
    const path = copyPathOf(original);
    const { code, imports } = graph.moduleOf(original);
    const text = imports.reduceRight((whole, { specifier, start, file }) => {
      let target = isXState(specifier) ? `generated/${BUNDLED_XSTATE}` : file;
      if (file !== undefined && copied.includes(file)) target = `generated/${copyPathOf(file)}`;
      if (target === undefined) return whole;
      return (
        whole.slice(0, start) + link(`generated/${path}`, target) + whole.slice(start + specifier.length)
      );
    }, code);
    return { path, text };
  });
}

async function xstateOf(folder: string): Promise<GeneratedFile> {
  const require = createRequire(join(folder, 'package.json'));
  const license = readFileSync(join(dirname(require.resolve('xstate/package.json')), 'LICENSE'), 'utf8');
  const { outputFiles } = await build({
    stdin: { contents: "export * from 'xstate';", resolveDir: folder },
    bundle: true,
    write: false,
    platform: 'neutral',
    target: 'es2022',
    conditions: ['module'],
    // With inferred types of its exports, the file would fail a project's `declaration` option.
    format: 'iife',
    globalName: 'xstate',
  });
  const lines = [
    `/*\n${license}*/`,
    // The comments of esbuild have the path of node_modules, which differs between machines.
    outputFiles[0]?.text.replace(/^ *\/\/ .*\.js\n/gm, ''),
    `export const { ${Object.keys(require('xstate')).join(', ')} } = xstate as any;`,
    "export default xstate as typeof import('xstate');\n",
  ];
  return { path: BUNDLED_XSTATE, text: lines.join('\n') };
}

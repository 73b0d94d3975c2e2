/** Parses a project's files with the TypeScript compiler, resolving imports as its tsconfig.json says. */

import { dirname, relative } from 'node:path';
import { Project, type SourceFile, ts } from 'ts-morph';
import { repository } from '../../../build/repository.ts';
import { baseOptions } from '../../../generate/spec-source.ts';
import { tsconfigOf } from '../../generator/tsconfig.ts';

/** Tests and the example project import the kit by its path. */
const isOfKit = (path: string) =>
  /^(dist\/)?tools\/(?!kit\/templates\/lock\/)/.test(relative(repository, path).replaceAll('\\', '/'));

const compilerOptions: ts.CompilerOptions = {
  ...baseOptions,
  module: ts.ModuleKind.Preserve,
  allowJs: true,
  jsx: ts.JsxEmit.Preserve,
  resolveJsonModule: true,
};

/**
 * XState's types are not loaded, and an unknown type turns a whole union into `any`. So the types that charts
 * commonly name among their events are declared here.
 */
const xstateEvents = `declare module 'xstate' {
  type EventObject = { type: string };
  type AnyEventObject = { type: string; [field: string]: any };
  type DoneActorEvent<Output = any, Id = any> = { type: 'xstate.done.actor'; output: Output; actorId: Id };
  type ErrorActorEvent<Error = any, Id = any> = { type: 'xstate.error.actor'; error: Error; actorId: Id };
  type DoneStateEvent<Output = any> = { type: 'xstate.done.state'; output: Output };
  type SnapshotEvent<Snapshot = any> = { type: 'xstate.snapshot'; snapshot: Snapshot };
}`;

/** By the path of their tsconfig.json. Like the module loader, a project reads each file only once. */
const projects = new Map<string | undefined, Project>();
const systemFiles = new Set<string>();

/** Throws if the file cannot be read. */
export function parseSystemFile(path: string): SourceFile {
  systemFiles.add(path.replaceAll('\\', '/'));
  const tsconfig = tsconfigOf(dirname(path));
  const project = projects.get(tsconfig?.path) ?? createProject(tsconfig?.options ?? {});
  projects.set(tsconfig?.path, project);
  return project.addSourceFileAtPath(path);
}

function createProject(own: ts.CompilerOptions): Project {
  const resolve = (name: string, file: string) => {
    // The types of XState take seconds to load, and so may the packages of a test that defines a system.
    if (/^(xstate|@xstate|raftchart-kit)(\/|$)/.test(name)) return undefined;
    const { resolvedModule: found } = ts.resolveModuleName(
      name,
      file,
      { ...own, ...compilerOptions },
      ts.sys,
    );
    if (found === undefined || isOfKit(found.resolvedFileName)) return undefined;
    return systemFiles.has(file) && found.resolvedFileName.includes('/node_modules/') ? undefined : found;
  };
  // This option decides whether an optional field may be an explicit `undefined`.
  const { exactOptionalPropertyTypes = false } = own;
  const project = new Project({
    compilerOptions: { ...compilerOptions, exactOptionalPropertyTypes },
    skipAddingFilesFromTsConfig: true,
    resolutionHost: () => ({ resolveModuleNames: (names, file) => names.map((name) => resolve(name, file)) }),
  });
  project.createSourceFile('xstate-events.d.ts', xstateEvents);
  return project;
}

export interface Lines {
  /** Relative to the current folder. */
  readonly file: string;
  readonly first: number;
  readonly last: number;
}

export function linesOfNode(node: ts.Node): Lines {
  const file = node.getSourceFile();
  const lineAt = (position: number) => file.getLineAndCharacterOfPosition(position).line + 1;
  const path = relative(process.cwd(), file.fileName).replaceAll('\\', '/');
  return { file: path, first: lineAt(node.getStart()), last: lineAt(node.getEnd()) };
}

/** Quotes code with its location, such as '`count += 1` (src/cart.ts:12)'. */
export function quote(node: ts.Node): string {
  const { file, first } = linesOfNode(node);
  const text = node.getText().replace(/\s+/g, ' ');
  return `\`${text.length > 60 ? `${text.slice(0, 59)}…` : text}\` (${file}:${first})`;
}

/** What the package `raftchart-kit` exports. */

export { system } from './define-system.ts';
export { type Path, type PathStep, paths } from './paths.ts';
export type { System } from './system.ts';

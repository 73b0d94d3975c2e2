/** What the package `raftchart-kit` exports. */

export { type Path, type PathStep, paths } from './paths.ts';
export { type System, system } from './system.ts';

/** Reads and writes package.json files. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../repository.ts';

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly engines: object;
  readonly files: readonly string[];
  readonly scripts: object;
  readonly dependencies: Versions;
  readonly devDependencies: Versions;
  readonly optionalDependencies: Versions;
  readonly peerDependencies: Versions;
}

type Versions = Readonly<Record<string, string>>;

export const readManifest = (path: string): Manifest => JSON.parse(readFileSync(path, 'utf8'));

export const writeManifest = (path: string, content: object): void =>
  writeFileSync(path, `${JSON.stringify(content, null, 2)}\n`);

/** The manifest of the repository. */
export const ownManifest = readManifest(join(repository, 'package.json'));

/** The manual, and the files and folders that it links to. Both packages ship them at these paths. */
export const manualFiles = ownManifest.files.filter((path) => !/^(!|dist\/)/.test(path));

/** The versions with which this repository is tested. */
export function versionsOf(names: readonly string[]): Versions {
  return Object.fromEntries(
    names.map((name) => {
      const version = ownManifest.dependencies[name] ?? ownManifest.devDependencies[name];
      if (version === undefined) throw new Error(`${name} is not among the dependencies of package.json.`);
      return [name, version];
    }),
  );
}

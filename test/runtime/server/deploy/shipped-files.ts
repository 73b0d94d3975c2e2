/** Reads the settings from the deployment files, and the commands from the manual. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../../../tools/build/repository.ts';

export type Variables = Readonly<Record<string, string>>;

/** How a deployment file starts the server. */
export interface Launch {
  readonly command: string;
  readonly variables: Variables;
}

export const shipped = (name: string) =>
  readFileSync(join(repository, 'runtime/server/deploy', name), 'utf8');

/** Parses `NAME=value` pairs that are separated by whitespace. */
export const variablesIn = (text: string): Variables =>
  Object.fromEntries([...text.matchAll(/(\w+)=(\S*)/g)].map(([, name, value]) => [name, value]));

const linesAfter = (start: string, text: string) =>
  text.split('\n').flatMap((line) => (line.startsWith(start) ? [line.slice(start.length)] : []));

export const unit: Launch = {
  command: linesAfter('ExecStart=', shipped('raftchart.service')).join(),
  variables: variablesIn(linesAfter('Environment=', shipped('raftchart.service')).join(' ')),
};

const lastStage = shipped('Dockerfile')
  .replace(/.*^FROM /ms, '')
  .replaceAll('\\\n', ' ');

export const image: Launch = {
  command: ['ENTRYPOINT ', 'CMD '].flatMap((key) => JSON.parse(linesAfter(key, lastStage).join())).join(' '),
  variables: variablesIn(linesAfter('ENV ', lastStage).join(' ')),
};

/** The first match under a heading of a page in docs/. Continued lines are joined. */
export function inManual(page: string, heading: string, pattern: RegExp): string {
  const text = readFileSync(join(repository, 'docs', page), 'utf8').replaceAll('\\\n', ' ');
  const section = text.split(/^#+ /m).find((each) => each.startsWith(`${heading}\n`));
  const found = section?.match(pattern)?.[0];
  if (found === undefined) throw new Error(`${page} has no ${pattern} under "${heading}".`);
  return found;
}

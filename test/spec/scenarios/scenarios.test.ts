import { readdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { readTextFile } from '../../../runtime/node/text-files/read-text-file.ts';
import { play, revise } from './play.ts';

const folder = new URL('.', import.meta.url);
const files = readdirSync(folder).filter((name) => name.endsWith('.scenario.txt'));
/** UPDATE_SCENARIOS=1 writes the traces anew; read the difference before you commit it. */
const mayUpdate = process.env.UPDATE_SCENARIOS === '1';

/** The first line of a scenario is its title. */
function titleOf(text: string): string {
  return (text.split('\n')[0] ?? '').replace(/^#\s*/, '');
}

describe('scenarios', () => {
  test('there is at least one scenario file', () => {
    expect(files.length).toBeGreaterThan(10);
  });

  for (const file of files) {
    const path = fileURLToPath(new URL(file, folder));

    test(`${titleOf(readTextFile(path))} [${file}]`, () => {
      const name = `test/spec/scenarios/${file}`;
      if (mayUpdate) writeFileSync(path, play(readTextFile(path), name));
      const written = readTextFile(path);

      const revised = revise(written, name);

      expect(revised).toBe(written);
    });
  }
});

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ARCHIVES, archiveOf } from './released-data.ts';

it.each(ARCHIVES)('the archive of format $format has the bytes of its release', ({ format, digest }) => {
  const bytes = readFileSync(archiveOf(format));

  expect(createHash('sha256').update(bytes).digest('hex').slice(0, 16)).toBe(digest);
});

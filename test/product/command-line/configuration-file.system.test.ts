/** A value in the configuration file is read literally, as on the command line. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseConfigurationFile } from '../../../runtime/server/command-line/settings/configuration-file.ts';
import { gatherSettings } from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const writtenValue = (written: string) => parseConfigurationFile('a.yaml', `key: ${written}\n`)[0]?.[1];

function gathered(bytes: string | Uint8Array) {
  const directory = newDirectory();
  const path = join(directory, 'server.yaml');
  writeFileSync(path, bytes);
  return gatherSettings({ 'config-file': path }, {});
}

const settingsIn = (bytes: string | Uint8Array) => serveSettings(gathered(bytes));

describe('a value in the file', () => {
  it.each([
    '007',
    '7723e108',
    '0x1F',
    '0o17',
    '1_000',
    '1.10',
    '+5',
    '.5',
    '.inf',
    '20261220103000123456',
    '2026-12-20',
    '2026-12-20T10:30:00Z',
    '12:30:45',
    'yes',
    'off',
    'true',
    'False',
  ])('%s is read as that string', (written) => {
    expect(writtenValue(written)).toBe(written);
  });

  it.each([
    ['"0123"  # a comment', '0123'],
    ["'it''s'", "it's"],
    ['"a\\tb"', 'a\tb'],
    ['!!str 0123', '0123'],
    ['"~"', '~'],
    ['n1=http://a:1,\n  n2=http://b:2', 'n1=http://a:1, n2=http://b:2'],
    ['>-\n  one\n  two', 'one two'],
    ['|\n  0123', '0123'],
    ['[a, 0123]', 'a,0123'],
    ['\n  - http://a:1\n  - http://b:2', 'http://a:1,http://b:2'],
  ])('%j is %j', (written, text) => {
    expect(writtenValue(written)).toBe(text);
  });

  it.each(['', '~', 'null', '""', '# later'])('that is %j means the default', (written) => {
    expect(parseConfigurationFile('a.yaml', `key: ${written}\n`)).toEqual([]);
  });

  it('can be an alias of an anchor, or merged from another mapping', () => {
    const text = 'name: &own 007\ninitial-cluster-token: *own\n';

    expect(parseConfigurationFile('a.yaml', text)).toEqual([
      ['name', '007'],
      ['initial-cluster-token', '007'],
    ]);
    expect(parseConfigurationFile('a.yaml', '<<: { name: 007 }\ncors: 1\n')).toEqual([
      ['name', '007'],
      ['cors', '1'],
    ]);
  });
});

describe('the file', () => {
  const text = '# Zürich\r\nname: 007\r\ninitial-cluster-token: 7723e108\r\n';

  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16, little-endian', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16, big-endian', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ])('may be %s', (_encoding, bytes) => {
    expect(settingsIn(bytes)).toMatchObject({ name: '007', token: '7723e108' });
  });

  it.each([
    ['an end', 'name: n1\n...\n', 0],
    ['an empty document', '# Managed\n---\nname: n1\n---\n\n', 0],
    ['an empty value', 'name: n1\n--- ~\n', 0],
    ['other settings', 'name: n1\n---\nname: n2\n', 1],
    ['something else', 'name: n1\n...\n---\n- [', 1],
  ])('may have %s after its first document, which is the one used', (_, written, warnings) => {
    const settings = gathered(written);

    expect(serveSettings(settings).name).toBe('n1');
    expect(settings.notes.map(({ text }) => text)).toEqual(
      Array(warnings).fill(expect.stringContaining('Only the first one has an effect')),
    );
  });

  it('has no settings if its first document is empty', () => {
    for (const empty of ['', '# Nothing', '---\n---\nname: n2\n'])
      expect(parseConfigurationFile('a.yaml', empty)).toEqual([]);
  });

  it('is rejected with the number of a line that was copied from a web page', () => {
    expect(() => settingsIn('name: n1\ndata-dir:\u00a0data\n')).toThrow(
      'line 2 has a non-breaking space, as in a web page. Type a space instead.',
    );
  });

  it('is rejected for its actual error, not for such spaces in a value or a comment', () => {
    expect(() => settingsIn('# by\u00a0me\nname: "n\u00a01"\ndata-dir: [\n')).toThrow(
      /flow sequence .* line/i,
    );
  });

  it('is rejected with the number of the line that is not UTF-8', () => {
    expect(() => settingsIn(Buffer.from('name: n1\ndata-dir: Zürich\n', 'latin1'))).toThrow(
      /Cannot read the configuration file .*: line 2 is not UTF-8 text/,
    );
  });
});

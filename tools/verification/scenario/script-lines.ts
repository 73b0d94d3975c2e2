/**
 * Parses scenario files: one command per line, comments that start with #, and the expected transcript
 * indented below each command. README.md in this folder lists the commands.
 */

import { type Guide, guideVerbs, readGuide } from './guide.ts';
import { type Command, parseCommand, ScenarioError } from './script.ts';

export type ScriptLine =
  | { readonly kind: 'blank' }
  | { readonly kind: 'story'; readonly text: string }
  | { readonly kind: 'guide'; readonly text: string; readonly location: string; readonly guide: Guide }
  | { readonly kind: 'command'; readonly text: string; readonly location: string; readonly command: Command };

/** Throws ScenarioError. Transcript lines are skipped, because they are compared as text after the run. */
export function parseScript(text: string, file: string): readonly ScriptLine[] {
  const lines: ScriptLine[] = [];
  // Not every caller has read the file with readTextFile, which strips the byte-order mark.
  const content = text.replace(/^\ufeff/, '');
  content.split('\n').forEach((raw, index) => {
    const where = `${file}:${index + 1}`;
    const line = raw.trimEnd();
    if (line === '') lines.push({ kind: 'blank' });
    else if (line.startsWith('#')) lines.push({ kind: 'story', text: line });
    else if (!/^\s/.test(line)) {
      lines.push(parseGuide(line, where) ?? parseCommandLine(line, where));
    } else if (lines.at(-1)?.kind !== 'command') {
      throw new ScenarioError(
        where,
        'A transcript must directly follow its command. Is this line indented by mistake?',
      );
    }
  });
  return lines;
}

const parseCommandLine = (text: string, location: string): ScriptLine => ({
  kind: 'command',
  text,
  location,
  command: parseCommand(text, location, guideVerbs),
});

/** Null if the line is a command. */
function parseGuide(text: string, location: string): ScriptLine | null {
  const guide = readGuide(text);
  if (typeof guide === 'string') throw new ScenarioError(location, `Usage: ${guide}`);
  return guide === null ? null : { kind: 'guide', text, location, guide };
}

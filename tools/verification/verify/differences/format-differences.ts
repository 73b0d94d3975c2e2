/** Formats differences for readers who know Raft but not the tests. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { formatChange } from './accepted-failures.ts';
import {
  aroundDifference,
  type Difference,
  type FailureDifference,
  type OutdatedDifference,
  type TestDifference,
} from './difference.ts';
import {
  type ChangedLine,
  type ComparedScenario,
  changedCount,
  type Group,
  groupScenarios,
  groupTests,
  isCause,
} from './group-differences.ts';

/** The file with all differences, relative to the root. */
export const ALL_DIFFERENCES = '.cache/differences.txt';

const MAX_LINES = 40;
const MAX_COLUMNS = 150;
const MAX_TESTS = 4;
const MAX_CHANGED_LINES = 8;
/** How many scenarios with the same first change are named. */
const MAX_NAMES = 6;

/** The lines of a group of differences. */
type Block = readonly string[];

interface Section {
  readonly title: string;
  readonly blocks: readonly Block[];
}

/**
 * Returns at most 40 lines, and writes all differences to `.cache/differences.txt`. Empty if there are none.
 */
export function reportDifferences(root: string, differences: readonly Difference[]): string {
  const sections = sectionsOf(differences).filter(({ blocks }) => blocks.length > 0);
  const all = sections.flatMap((section) => linesOf(section, section.blocks.length));
  const path = join(root, ALL_DIFFERENCES);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, all.join('\n'));
  if (all.length <= MAX_LINES) return all.join('\n').trimEnd();
  const counts = shownCounts(sections);
  const shown = sections.flatMap((section, index) => linesOf(section, counts[index] as number));
  return [...shown, `All differences: ${ALL_DIFFERENCES}`].join('\n');
}

function linesOf({ title, blocks }: Section, shownCount: number): readonly string[] {
  const rest = blocks.length - shownCount;
  const shown = blocks.slice(0, shownCount).flat();
  return [title, ...shown.map((line) => `  ${line}`), ...(rest === 0 ? [] : [`  … ${rest} more`]), ''];
}

/** How many blocks of each section to show. Blocks are added round-robin while they fit. */
function shownCounts(sections: readonly Section[]): readonly number[] {
  const counts = sections.map(() => 0);
  let left = MAX_LINES - 1 - 3 * sections.length;
  const longest = Math.max(...sections.map(({ blocks }) => blocks.length));
  for (let round = 0; round < longest; round += 1) {
    for (const [index, { blocks }] of sections.entries()) {
      const block = blocks[round];
      if (block === undefined || counts[index] !== round || block.length > left) continue;
      left -= block.length;
      counts[index] = round + 1;
    }
  }
  return counts;
}

function counted(items: readonly unknown[], name: string): string {
  return `${items.length} ${name}${items.length === 1 ? '' : 's'}`;
}

function sectionsOf(differences: readonly Difference[]): readonly Section[] {
  const failures = differences.filter((one) => one.kind === 'failure');
  const violations = failures.filter(({ isViolation }) => isViolation);
  const errors = failures.filter(({ isViolation }) => !isViolation);
  const outdated = differences.filter((one) => one.kind === 'outdated');
  const [tests, scenarios] = [groupTests(differences), groupScenarios(differences)];
  const scripts = scenarios.flat().flatMap(scriptBlocks);
  return [
    { title: `Safety violations: ${counted(violations, 'scenario')}`, blocks: violations.map(failureBlock) },
    { title: `Aborted by an error: ${counted(errors, 'test')}`, blocks: errors.map(failureBlock) },
    {
      title: `Now failing: ${counted(tests.flat(), 'test')} (expected → actual)`,
      blocks: tests.map(testBlock),
    },
    {
      title: `Changed expectations or inputs: ${counted(scripts, 'scenario')} (- before, + after)`,
      blocks: scripts,
    },
    {
      title: `Changed transcripts: ${counted(scenarios.flat(), 'scenario')} (- before, + after)`,
      blocks: scenarios.map(scenarioBlock),
    },
    {
      title: `Accepted as failing, but passing again: ${counted(outdated, 'test')}`,
      blocks: outdated.map(outdatedBlock),
    },
  ];
}

/** Formats a failure: its title, the first line of its message, and up to three final lines of its trace. */
function failureBlock({ title, path, message }: FailureDifference): Block {
  const [problem = '', ...trace] = message.replace(`${path}:`, 'line ').trimEnd().split('\n');
  return [
    title === path ? path : `${title} (${basename(path)})`,
    ...[problem, ...trace.slice(-3)].map(detail),
  ];
}

function outdatedBlock({ testName }: OutdatedDifference): Block {
  return [testName];
}

function testBlock(group: Group<TestDifference>): Block {
  const [{ changes }] = group;
  const rest = group.length - MAX_TESTS;
  return [
    ...group.slice(0, MAX_TESTS).map(({ testName }) => testName),
    ...(rest > 0 ? [`… ${counted(group.slice(MAX_TESTS), 'more test')} with the same change:`] : []),
    ...changes.map((change) => detail(formatChange(aroundDifference(change)))),
  ];
}

function scenarioBlock(group: Group<ComparedScenario>): Block {
  const [first, ...others] = group;
  const names = others.map(({ path }) => basename(path, '.scenario.txt'));
  const shown = [...names.slice(0, MAX_NAMES), ...(names.length > MAX_NAMES ? ['…'] : [])].join(', ');
  const alike = `The same first change in ${counted(others, 'more scenario')}: ${shown}`;
  return [
    `${first.title} (${basename(first.path)})`,
    ...firstChanges(first),
    ...(others.length === 0 ? [] : [detail(alike)]),
  ];
}

const marks = { same: ' ', removed: '-', added: '+' };

/** The changed lines that a person has written. Behind the first change of a group, nobody would see them. */
function scriptBlocks({ path, lines }: ComparedScenario): readonly Block[] {
  const changed = lines.filter(({ kind, text }) => kind !== 'same' && /^\w/.test(text));
  if (changed.length === 0) return [];
  return [[basename(path), ...changed.map(({ kind, text }) => shortened(`  ${marks[kind]} ${text}`))]];
}

/**
 * The first changed lines of a transcript. For context, they are preceded by the scenario command that was
 * running, the line that caused them (see `isCause`), and the line directly above them.
 */
function firstChanges(scenario: ComparedScenario): readonly string[] {
  const { lines } = scenario;
  const start = lines.findIndex(({ kind }) => kind !== 'same');
  const length = lines.slice(start).findIndex(({ kind }) => kind === 'same');
  const end = Math.min(length === -1 ? lines.length : start + length, start + MAX_CHANGED_LINES);
  const command = lines.slice(0, start).findLastIndex(({ text }) => /^\w/.test(text));
  const cause = lines.slice(0, start).findLastIndex(({ text }) => isCause(text));
  const above = [...new Set([command, cause, start - 1])].filter((index) => index >= command);
  const shown = [...above.map((index) => lines[index] as ChangedLine), ...lines.slice(start, end)];
  const rest = changedCount(scenario) - (end - start);
  return [
    ...shown.map(({ kind, text }) => shortened(`  ${marks[kind]} ${text}`)),
    ...(rest === 0 ? [] : [detail(`… ${rest} more changed ${rest === 1 ? 'line' : 'lines'}`)]),
  ];
}

function detail(text: string): string {
  return shortened(`    ${text}`);
}

function shortened(line: string): string {
  return line.length <= MAX_COLUMNS ? line : `${line.slice(0, MAX_COLUMNS - 1)}…`;
}

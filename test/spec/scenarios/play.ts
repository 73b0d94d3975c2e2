/** Plays the script of a scenario, command by command. */

import { Refinement } from '../../../spec/proof/refinement.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { type Expectation, revised } from '../../../tools/verification/scenario/expectations.ts';
import { perform } from '../../../tools/verification/scenario/perform.ts';
import { ScenarioCluster } from '../../../tools/verification/scenario/scenario-cluster.ts';
import {
  defaultObserver,
  type ScenarioObserver,
} from '../../../tools/verification/scenario/scenario-observer.ts';
import { ImpossibleCommand, ScenarioError } from '../../../tools/verification/scenario/script.ts';
import { parseScript, type ScriptLine } from '../../../tools/verification/scenario/script-lines.ts';
import type { Condition } from '../../../tools/verification/scenario/task-conditions.ts';

type GuideLine = Extract<ScriptLine, { readonly kind: 'guide' }>;
type CommandLine = Extract<ScriptLine, { readonly kind: 'command' }>;

const observer: ScenarioObserver = { ...defaultObserver, refinementOf: (first) => new Refinement(first) };

/** Returns the script with the trace that it leaves. Throws ScenarioError where it cannot go on. */
export const play = (text: string, file: string) => playLines(text, file, false);

/**
 * Returns the script as the servers behave now: with the new traces, with the values that they have where an
 * expectation does not hold, and without the commands that are impossible. If nothing has changed, this is
 * the same text. Throws ScenarioError after harm, and where no command can go on.
 */
export const revise = (text: string, file: string) => playLines(text, file, true);

function playLines(text: string, file: string, isRevised: boolean): string {
  const lines: string[] = [];
  let cluster: ScenarioCluster | null = null;
  let task: Task | null = null;
  for (const line of parseScript(text, file)) {
    if (line.kind !== 'command') {
      lines.push(line.kind === 'blank' ? '' : line.text);
      if (line.kind === 'guide') task = openTask(line, cluster) ?? task;
      continue;
    }
    const command = isRevised ? withActualValues(line, cluster) : line;
    const next = attempt(cluster, command, isRevised);
    if (next === null) continue;
    cluster = next;
    lines.push(command.text, ...cluster.trace.map((one) => `    ${one}`));
    cluster.trace = [];
  }
  if (task !== null && !isSolved(task, cluster))
    throw new ScenarioError(task.location, 'The commands below the task do not solve it.');
  return lines.join('\n');
}

interface Task {
  readonly location: string;
  readonly conditions: readonly Condition[];
}

const isSolved = ({ conditions }: Task, cluster: ScenarioCluster | null) =>
  cluster !== null && conditions.every((holds) => holds(cluster));

/** Null: it is no task. Throws ScenarioError if it is solved already. */
function openTask({ guide, location }: GuideLine, cluster: ScenarioCluster | null): Task | null {
  if (guide.verb !== 'task') return null;
  const task = { location, conditions: guide.conditions };
  if (cluster === null)
    throw new ScenarioError(location, 'A task needs a cluster. Start with: cluster n1 n2 n3');
  if (isSolved(task, cluster))
    throw new ScenarioError(location, 'The task is solved before it begins. Choose another condition.');
  return task;
}

/** Null: the command is impossible, and has changed nothing. A revised script leaves it out. */
function attempt(
  cluster: ScenarioCluster | null,
  command: CommandLine,
  isRevised: boolean,
): ScenarioCluster | null {
  try {
    return carryOut(cluster, command);
  } catch (error) {
    const isImpossible = cluster?.trace.length === 0 && (error as Error).cause instanceof ImpossibleCommand;
    if (isRevised && isImpossible) return null;
    throw error;
  }
}

/** Throws ScenarioError with the error as its cause. */
function carryOut(cluster: ScenarioCluster | null, { command, location }: CommandLine): ScenarioCluster {
  try {
    if (command.verb === 'cluster') return new ScenarioCluster(command.servers, command.limits, observer);
    if (cluster === null) throw new Error('A scenario begins with: cluster n1 n2 n3');
    perform(cluster, command);
    return cluster;
  } catch (cause) {
    const trace = cluster?.trace.map((line) => `\n    ${line}`).join('') ?? '';
    throw new ScenarioError(location, `${cause instanceof Error ? cause.message : cause}${trace}`, { cause });
  }
}

function withActualValues(line: CommandLine, cluster: ScenarioCluster | null): CommandLine {
  const { command } = line;
  const server = command.verb === 'expect' ? cluster?.servers.get(command.server as NodeId) : undefined;
  if (command.verb !== 'expect' || server === undefined) return line;
  const expectations = command.expectations.map((one) => revised(server, one));
  if (expectations.every((one, position) => one === command.expectations[position])) return line;
  const text = `expect ${command.server} ${expectations.map(formatExpectation).join(' ')}`;
  return { ...line, text, command: { ...command, expectations } };
}

/** As in a script: `leader`, `term 2`, `next n2 3`. */
function formatExpectation({ field, of, value }: Expectation): string {
  return [...(field === 'role' ? [] : [field]), ...(of === null ? [] : [of]), value].join(' ');
}

/** Reads settings from the environment: RAFTCHART_DATA_DIR, or ETCD_DATA_DIR as for etcd. */

import { CommandLineError } from '../command-errors.ts';
import {
  closestVariable,
  describesService,
  nameOfVariable,
  protectiveSettingLike,
  settingNamed,
  variableOf,
} from './setting-names.ts';
import { DEFAULTS_PREFIX, ENVIRONMENT_PREFIX } from './setting-table.ts';
import type { SettingNote, SettingValue } from './setting-value.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface EnvironmentSettings {
  readonly settings: ReadonlyMap<string, SettingValue>;
  /** Warnings about environment variables with the prefix that match no setting. */
  readonly notes: readonly SettingNote[];
  /** By the name of a protective setting, the error for a variable that resembles it. */
  readonly misspelt: ReadonlyMap<string, CommandLineError>;
}

/**
 * The prefix of the environment variables that define the cluster. A misspelt one is an error, because
 * ignoring it would bootstrap a separate, empty cluster.
 */
const CLUSTER_VARIABLE = `${ENVIRONMENT_PREFIX}INITIAL_CLUSTER`;

/**
 * Reads the environment variables with this prefix. An empty variable counts as unset. Throws
 * CommandLineError if a variable that configures the cluster is misspelt.
 */
export function settingsInEnvironment(environment: Environment, prefix: string): EnvironmentSettings {
  const settings = new Map<string, SettingValue>();
  const unknown: string[] = [];
  for (const [variable, text = ''] of Object.entries(environment)) {
    if (!variable.startsWith(prefix) || text === '') continue;
    if (prefix !== DEFAULTS_PREFIX && variable.startsWith(DEFAULTS_PREFIX)) continue;
    const name = settingNamed(nameOfVariable(variable, prefix));
    if (name === undefined) unknown.push(variable);
    else settings.set(name, { text, source: variable });
  }
  return { settings, notes: notesOn(unknown, prefix), misspelt: misspeltAmong(unknown, prefix) };
}

function misspeltAmong(unknown: readonly string[], prefix: string): EnvironmentSettings['misspelt'] {
  const errors = new Map<string, CommandLineError>();
  for (const variable of unknown) {
    const meant = protectiveSettingLike(nameOfVariable(variable, prefix));
    if (meant !== undefined) errors.set(meant, misspeltError(variable, variableOf(meant, prefix)));
  }
  return errors;
}

const misspeltError = (variable: string, meant: string) =>
  new CommandLineError(
    `Cannot use ${variable}: no setting has this name. Did you mean ${meant}? Correct the name, or unset ` +
      'the variable.',
  );

function notesOn(unknown: readonly string[], prefix: string): readonly SettingNote[] {
  const ofServices = unknown.filter(describesService);
  const others = unknown.filter((variable) => !describesService(variable));
  const notes = others.map((variable): SettingNote => {
    const closest = closestVariable(variable, prefix);
    if (closest?.startsWith(CLUSTER_VARIABLE)) throw misspeltError(variable, closest);
    const next = closest === null ? '' : ` Did you mean ${closest}?`;
    return { level: 'warn', text: `${variable} has no effect: no setting has this name.${next}` };
  });
  if (ofServices.length === 0) return notes;
  const text = `${ofServices.join(', ')}: no effect. Kubernetes sets these variables for a Service.`;
  return [...notes, { level: 'warn', text }];
}

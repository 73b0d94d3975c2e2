/** Reads settings from the environment: RAFTCHART_DATA_DIR, or ETCD_DATA_DIR as for etcd. */

import { CommandLineError } from '../command-errors.ts';
import {
  closestSetting,
  closestVariable,
  describesService,
  nameOfVariable,
  settingNamed,
} from './setting-names.ts';
import { DEFAULTS_PREFIX } from './setting-table.ts';
import type { SettingNote, SettingValue } from './setting-value.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface EnvironmentSettings {
  readonly settings: ReadonlyMap<string, SettingValue>;
  /** Warnings about environment variables with the prefix that match no setting. */
  readonly notes: readonly SettingNote[];
  /** The variables that the warnings are about, except those of Services. */
  readonly unknown: readonly string[];
}

export const ETCD_PREFIX = 'ETCD_';

/** The variables of `raftchart admin`, and those that Docker sets for a linked container. */
const OF_OTHER_PROGRAMS = /^RAFTCHART_(ADMIN_|(\w+_)?ENV_|\w+_NAME$|(\w+_)?PORT_\d+_)/;

/** The settings without which a server would start all the same, but with other data or for more clients. */
const PROTECTIVE_SETTING = /^data-dir$|trusted-ca-file|cert-auth|crl-file|cert-allowed/;

/**
 * Reads the environment variables with this prefix. An empty variable counts as unset. Throws
 * CommandLineError if a RAFTCHART_… variable names no setting, because it may be a misspelt one.
 */
export function settingsInEnvironment(environment: Environment, prefix: string): EnvironmentSettings {
  const settings = new Map<string, SettingValue>();
  const unknown: string[] = [];
  const ofServices: string[] = [];
  for (const [variable, text = ''] of Object.entries(environment)) {
    if (!variable.startsWith(prefix) || text === '') continue;
    if (prefix !== DEFAULTS_PREFIX && variable.startsWith(DEFAULTS_PREFIX)) continue;
    const name = settingNamed(nameOfVariable(variable, prefix));
    if (name !== undefined) settings.set(name, { text, source: variable });
    else if (describesService(variable)) ofServices.push(variable);
    else if (prefix === ETCD_PREFIX) unknown.push(variable);
    else if (!OF_OTHER_PROGRAMS.test(variable)) throw unknownVariable(variable, prefix);
  }
  return { settings, unknown, notes: notesOn(unknown, ofServices) };
}

/**
 * Throws CommandLineError if an unknown ETCD_… variable resembles a protective setting that is not given.
 * Other unknown ones are no error, because clients and images use that prefix too, as in ETCD_VERSION.
 */
export function throwIfMisspelt(unknown: readonly string[], given: ReadonlyMap<string, SettingValue>): void {
  for (const variable of unknown) {
    const meant = closestSetting(nameOfVariable(variable, ETCD_PREFIX)) ?? '';
    if (PROTECTIVE_SETTING.test(meant) && !given.has(meant)) throw unknownVariable(variable, ETCD_PREFIX);
  }
}

function unknownVariable(variable: string, prefix: string): CommandLineError {
  return new CommandLineError(
    `Cannot use ${variable}: ${noSuchSetting(variable, prefix)} Correct the name, or unset the variable.`,
  );
}

function noSuchSetting(variable: string, prefix: string): string {
  const closest = closestVariable(variable, prefix);
  return `no setting has this name.${closest === null ? '' : ` Did you mean ${closest}?`}`;
}

function notesOn(unknown: readonly string[], ofServices: readonly string[]): readonly SettingNote[] {
  const notes = unknown.map((variable): SettingNote => {
    return { level: 'warn', text: `${variable} has no effect: ${noSuchSetting(variable, ETCD_PREFIX)}` };
  });
  if (ofServices.length === 0) return notes;
  const text = `${ofServices.join(', ')}: no effect. Kubernetes sets these variables for a Service.`;
  return [...notes, { level: 'warn', text }];
}

/**
 * Collects the settings with their sources. In order of precedence: flags, RAFTCHART_… environment variables,
 * the config file, ETCD_… variables, and RAFTCHART_DEFAULT_… variables.
 */

import { CommandLineError } from '../command-errors.ts';
import { hasUnusedDocuments, parseConfigurationFile, readConfiguration } from './configuration-file.ts';
import { type Environment, settingsInEnvironment } from './environment-settings.ts';
import { etcdFlagGroupOf, requestsFeature } from './etcd-flags.ts';
import { closestSetting, isSettingName, nameOfKey, settingNamed } from './setting-names.ts';
import { DEFAULTS_PREFIX, ENVIRONMENT_PREFIX, type SettingName, settingNames } from './setting-table.ts';
import type { SettingNote, SettingValue } from './setting-value.ts';

export type { Environment } from './environment-settings.ts';

export interface GatheredSettings {
  get(name: SettingName): SettingValue | undefined;
  /** The values of all sources, in order of precedence. */
  all(name: SettingName): readonly SettingValue[];
  readonly notes: readonly SettingNote[];
}

/** By flag name, without the dashes. */
export type Flags = Readonly<Record<string, string | undefined>>;

/** Throws CommandLineError if the file is invalid, or if ignoring a setting would be unsafe. */
export function gatherSettings(flags: Flags, environment: Environment): GatheredSettings {
  const own = settingsInEnvironment(environment, ENVIRONMENT_PREFIX);
  const etcd = settingsInEnvironment(environment, 'ETCD_');
  const defaults = settingsInEnvironment(environment, DEFAULTS_PREFIX);
  const belowFile = [...defaults.settings, ...etcd.settings];
  const aboveFile = [...own.settings, ...settingsInFlags(flags)];
  const path = new Map([...belowFile, ...aboveFile]).get('config-file')?.text;
  // As in etcd, the config file overrides the ETCD_… environment variables.
  const text = path === undefined ? '' : readConfiguration(path);
  const file = path === undefined ? [] : settingsInFile(path, text);
  // A default does not count, because the misspelt variable was meant to override it.
  const explicit = new Map([...etcd.settings, ...file, ...aboveFile]);
  for (const [name, error] of [own, etcd, defaults].flatMap(({ misspelt }) => [...misspelt]))
    if (!explicit.has(name)) throw error;
  const given = [...belowFile, ...file, ...aboveFile];
  const chosen = new Map(given);
  const notes = [
    ...own.notes,
    ...etcd.notes,
    ...defaults.notes,
    ...(hasUnusedDocuments(text) ? [noteOnDocuments(path)] : []),
    ...notesOnDifferences(etcd.settings, chosen),
    ...notesOnEtcdFlags([...chosen].filter(([name]) => !isSettingName(name))),
  ];
  const all = (name: SettingName) => given.flatMap(([key, value]) => (key === name ? [value] : [])).reverse();
  return { get: (name) => chosen.get(name), all, notes };
}

const noteOnDocuments = (path: string | undefined): SettingNote => ({
  level: 'warn',
  text: `${path} has several YAML documents. Only the first one has an effect: move all settings there.`,
});

function settingsInFlags(flags: Flags): [string, SettingValue][] {
  return Object.entries(flags).flatMap(([flag, text]): [string, SettingValue][] => {
    const name = settingNamed(flag);
    return name === undefined || text === undefined ? [] : [[name, { text, source: `--${flag}` }]];
  });
}

/**
 * Warns about each ETCD_… environment variable that another source overrides with a different value, because
 * the environment may have been meant for another server.
 */
function notesOnDifferences(
  etcd: ReadonlyMap<string, SettingValue>,
  chosen: ReadonlyMap<string, SettingValue>,
): readonly SettingNote[] {
  return [...etcd].flatMap(([name, { text, source }]): SettingNote[] => {
    const used = chosen.get(name);
    if (used === undefined || used.text === text) return [];
    return [
      {
        level: 'warn',
        text: `${source}=${text} has no effect: ${used.source} overrides it with ${used.text}.`,
      },
    ];
  });
}

/** Parses the settings in a YAML file's content. Throws CommandLineError. */
export function settingsInFile(path: string, text: string): readonly [string, SettingValue][] {
  return parseConfigurationFile(path, text).map(([key, written]) => {
    const name = settingNamed(nameOfKey(key));
    if (name !== undefined && name !== 'config-file')
      return [name, { text: written, source: `"${key}" in ${path}` }];
    const closest = closestSetting(nameOfKey(key));
    const known = settingNames.filter((one) => one !== 'config-file').join(', ');
    const next = closest === null ? `Known are ${known}.` : `Did you mean ${closest}?`;
    throw new CommandLineError(`Cannot use "${key}" in ${path}: no setting has this name. ${next}`);
  });
}

/**
 * Throws CommandLineError if ignoring one of the settings would make the server less safe than configured.
 */
function notesOnEtcdFlags(given: readonly (readonly [string, SettingValue])[]): readonly SettingNote[] {
  return given.flatMap(([name, { text, source }]): SettingNote[] => {
    const group = etcdFlagGroupOf(name);
    if (group === undefined) return [];
    const isRequested = requestsFeature(name, group, text);
    if (!isRequested && group.fate !== 'noEffect') return [];
    if (group.fate === 'refused')
      throw new CommandLineError(`Cannot use ${source}: ${group.reason}. ${group.next}.`);
    return [
      { level: isRequested ? 'warn' : 'info', text: `No effect here: ${source}. Reason: ${group.reason}.` },
    ];
  });
}

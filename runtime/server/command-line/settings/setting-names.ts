/** The names of a setting on the command line, in the environment and in the config file. */

import { closestName, distance } from '../../../base/closest-name.ts';
import { etcdFlagNames, withoutExperimental } from './etcd-flags.ts';
import { type SettingName, settingNames } from './setting-table.ts';

const known: ReadonlySet<string> = new Set([...settingNames, ...etcdFlagNames]);

/** Returns the name of the setting, or undefined if neither raftchart nor etcd has it. */
export function settingNamed(name: string): string | undefined {
  return [name, withoutExperimental(name)].find((candidate) => known.has(candidate));
}

export const isSettingName = (name: string): name is SettingName =>
  settingNames.some((each) => each === name);

/** Converts RAFTCHART_DATA_DIR to data-dir. */
export function nameOfVariable(variable: string, prefix: string): string {
  return variable.slice(prefix.length).toLowerCase().replaceAll('_', '-');
}

/**
 * True for the environment variables, such as RAFTCHART_SERVICE_HOST, that Kubernetes sets in every container
 * for each Service.
 */
export function describesService(variable: string): boolean {
  return /_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$/.test(
    variable,
  );
}

/** Returns the setting that was probably meant; null if no name is similar. */
export function closestSetting(name: string): string | null {
  return settingNamed(`${name}-file`) ?? closestName(name, known);
}

/** Returns the environment variable that was probably meant; null if none is similar. */
export function closestVariable(variable: string, prefix: string): string | null {
  const closest = closestSetting(nameOfVariable(variable, prefix));
  return closest === null ? null : variableOf(closest, prefix);
}

/** The inverse of {@link nameOfVariable}. */
export const variableOf = (name: string, prefix: string) => prefix + name.toUpperCase().replaceAll('-', '_');

/** The settings without which a server would start all the same, but with other data or for more callers. */
const protectiveSettings = settingNames.filter((name) =>
  /^(data-dir|config-file)$|secret-file|trusted-ca-file|cert-auth|crl-file|cert-allowed/.test(name),
);

/** Leaves out what people often get wrong: hyphens, and whether a name begins with "client". */
const lettersOf = (name: string) => name.replace(/^client-/, '').replaceAll('-', '');

/**
 * The protective setting that an unknown name stands for: with another ending, or with one wrong letter. A
 * looser test would refuse the variables of clients and scripts, which use the same prefixes.
 */
export function protectiveSettingLike(name: string): SettingName | undefined {
  const letters = lettersOf(name);
  return protectiveSettings.find((setting) => {
    const own = lettersOf(setting);
    const stem = setting === 'config-file' ? own : own.replace(/file$/, '');
    // A crt file is no misspelt crl file.
    return letters.startsWith(stem) || (distance(letters, own) <= 1 && !letters.includes('crt'));
  });
}

/** Returns the flag name for a key in a section of etcd's config file. */
export function nameOfKey(key: string): string {
  const [section = '', name] = key.split('.');
  if (name === undefined) return key;
  if (section === 'socket-options') return `socket-${name}`;
  if (section === 'discovery-config') return `discovery-${name}`;
  const side = section === 'peer-transport-security' ? 'peer-' : '';
  if (name === 'crl-file') return `${side || 'client-'}${name}`;
  if (name.startsWith('allowed-')) return `${side || 'client-'}cert-${name}`;
  return `${side}${name}`;
}

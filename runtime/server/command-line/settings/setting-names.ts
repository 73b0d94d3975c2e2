/** The names of a setting on the command line, in the environment and in the config file. */

import { closestName } from '../../../base/closest-name.ts';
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
  return closest === null ? null : prefix + closest.toUpperCase().replaceAll('-', '_');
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

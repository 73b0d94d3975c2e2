/** The settings for TLS: which ports have it, and with which certificates. */

import { MIN_TLS_SECRET_LENGTH } from '../../../node/tls/shared-secrets.ts';
import {
  hasSecret,
  type SecretTls,
  type TlsOptions,
  type TlsProtocol,
} from '../../../node/tls/tls-options.ts';
import { type Endpoint, isThisMachine, urlOf } from '../../../node/transport/endpoint.ts';
import { CommandLineError } from '../command-errors.ts';
import type { GatheredSettings } from './gathered-settings.ts';
import { secretsInFile } from './secrets-file.ts';
import type { ServerAddresses } from './server-addresses.ts';
import type { ParsedSettings } from './setting-table.ts';
import type { SettingNote } from './setting-value.ts';

/** The names of the settings for peers begin with `peer-`. */
type Side = '' | 'peer-';

const urlSettings = { '': 'listen-client-urls', 'peer-': 'listen-peer-urls' } as const;

/** The settings that restrict which certificates of the trusted CA are accepted. */
const restrictionSettings = {
  '': ['client-crl-file', 'client-cert-allowed-cn', 'client-cert-allowed-hostname'],
  'peer-': ['peer-crl-file', 'peer-cert-allowed-cn', 'peer-cert-allowed-hostname'],
} as const;

/** Throws CommandLineError if the URL schemes and certificates are inconsistent. */
export function tlsSettings(
  gathered: GatheredSettings,
  parsed: ParsedSettings,
  { listenClients, listenMetrics, listenLibrary, listenPeers, cluster, ownAddress }: ServerAddresses,
) {
  checkPeerSchemes(listenPeers, new Map([...cluster, [parsed.name, ownAddress]]));
  return {
    /** The TLS options of the client ports with an https:// URL, or null if there is no such port. */
    clientTls: tlsOf('', gathered, parsed, [...listenClients, ...listenMetrics, ...listenLibrary]),
    /** Null if the servers connect to each other without TLS. */
    peerTls: peerSecretOf(parsed, listenPeers) ?? tlsOf('peer-', gathered, parsed, [listenPeers]),
    /** Without a secret, the URLs and the certificates decide who is admitted, as in etcd. */
    trustsPeerNetwork: parsed['peer-secret-file'] === undefined || parsed['peer-trust-network'],
  };
}

function peerSecretOf(parsed: ParsedSettings, listenPeers: Endpoint): SecretTls | null {
  const path = parsed['peer-secret-file'];
  if (path === undefined) {
    if (!parsed['peer-trust-network']) return null;
    throw new CommandLineError(
      'Cannot use --peer-trust-network without --peer-secret-file. Add that, or remove it.',
    );
  }
  const refuse = (reason: string) => new CommandLineError(`Cannot use --peer-secret-file: ${reason}`);
  if (listenPeers.isTls !== true)
    throw refuse(`${urlOf(listenPeers)} would not be protected. Write https:// in all peer URLs.`);
  const other = certificateSettings('peer-').find((name) => parsed[name]);
  if (other !== undefined)
    throw refuse(`--${other} is for certificates, which a secret replaces. Remove one.`);
  if (parsed['tls-max-version'] === 'TLSv1.2') throw refuse('it needs TLS 1.3. Remove --tls-max-version.');
  return { secret: secretsInFile('peer-secret-file', path, MIN_TLS_SECRET_LENGTH) };
}

function certificateSettings(side: Side) {
  const names = ['cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth', 'auto-tls'] as const;
  return [...names.map((name) => `${side}${name}` as const), ...restrictionSettings[side]];
}

/** Warns about settings for the protocol that no connection uses. */
export function notesOnTls(
  gathered: GatheredSettings,
  parsed: ParsedSettings,
  hasTls: boolean,
): SettingNote[] {
  const isOnlyLatest = parsed['tls-min-version'] === 'TLSv1.3';
  const unused = [
    ...(!hasTls && isOnlyLatest ? (['tls-min-version'] as const) : []),
    ...(!hasTls && parsed['tls-max-version'] === 'TLSv1.2' ? (['tls-max-version'] as const) : []),
    ...((!hasTls || isOnlyLatest) && parsed['cipher-suites'] !== undefined
      ? (['cipher-suites'] as const)
      : []),
  ];
  const reason = hasTls ? 'the suites of TLS 1.3 are not configurable' : 'no URL begins with https://';
  return unused.map((name) => ({
    level: 'warn',
    text: `${gathered.get(name)?.source} has no effect: ${reason}.`,
  }));
}

/** Returns a warning if other machines may reach a port without TLS; null if there is no such port. */
export function openPortsWarning(settings: ServerAddresses & ReturnType<typeof tlsSettings>): string | null {
  const { listenClients, listenPeers, peerTls, trustsPeerNetwork } = settings;
  const admitsPlaintext = peerTls !== null && hasSecret(peerTls) && trustsPeerNetwork;
  const open = [...listenClients, listenPeers].filter(
    (port) => (port.isTls !== true || (port === listenPeers && admitsPlaintext)) && !isThisMachine(port.host),
  );
  if (open.length === 0) return null;
  const steps = open.map(({ isTls }) =>
    isTls
      ? 'Remove --peer-trust-network once all servers have the same secret.'
      : 'Use https:// and certificates, or a network of trusted machines.',
  );
  return (
    `Other machines may reach ${open.map(urlOf).join(' and ')} without TLS, and read and change all data. ` +
    [...new Set(steps)].join(' ')
  );
}

function tlsOf(
  side: Side,
  gathered: GatheredSettings,
  parsed: ParsedSettings,
  endpoints: readonly Endpoint[],
): TlsOptions | null {
  const certFile = parsed[`${side}cert-file`];
  const keyFile = parsed[`${side}key-file`];
  const trustedCaFile = parsed[`${side}trusted-ca-file`];
  const selfSigned = parsed[`${side}auto-tls`];
  const secure = endpoints.find(({ isTls }) => isTls === true);
  if (secure === undefined) {
    throwIfTlsUnused(side, gathered, parsed);
    return null;
  }
  const needsCa = [`${side}client-cert-auth` as const, ...restrictionSettings[side]].find(
    (name) => parsed[name],
  );
  if (needsCa !== undefined && trustedCaFile === undefined)
    throw new CommandLineError(
      `Cannot use --${needsCa}: it requires a CA, but none is configured. ` +
        `Give the CA certificate with --${side}trusted-ca-file.`,
    );
  const [crl, commonNames, hosts] = restrictionSettings[side];
  const restrictions = {
    crlFile: parsed[crl],
    allowedCommonNames: parsed[commonNames],
    allowedHosts: parsed[hosts],
  };
  if (certFile !== undefined && keyFile !== undefined)
    return { certFile, keyFile, trustedCaFile, ...restrictions, ...protocolOf(parsed) };
  if (certFile !== undefined || keyFile !== undefined)
    throw new CommandLineError(
      `Cannot use --${side}${certFile === undefined ? 'key' : 'cert'}-file alone: a certificate and its ` +
        `private key belong together. Add --${side}${certFile === undefined ? 'cert' : 'key'}-file.`,
    );
  const orSecret = side === 'peer-' ? ' Or give all servers the same secret with --peer-secret-file.' : '';
  if (!selfSigned)
    throw new CommandLineError(
      `Cannot listen on ${urlOf(secure)}: https:// needs a certificate. Give its files with ` +
        `--${side}cert-file and --${side}key-file, or generate one with --${side}auto-tls.${orSecret}`,
    );
  if (trustedCaFile === undefined) return { selfSigned, ...protocolOf(parsed) };
  throw new CommandLineError(
    `Cannot use --${side}trusted-ca-file with --${side}auto-tls: a self-signed certificate has no CA. ` +
      `Give a CA-issued one with --${side}cert-file and --${side}key-file.`,
  );
}

function protocolOf(parsed: ParsedSettings): TlsProtocol {
  const { 'tls-min-version': minVersion, 'tls-max-version': maxVersion, 'cipher-suites': ciphers } = parsed;
  if (minVersion === 'TLSv1.3' && maxVersion === 'TLSv1.2')
    throw new CommandLineError(
      'Cannot use --tls-min-version TLS1.3 with --tls-max-version TLS1.2: no version is left. Remove one.',
    );
  return { minVersion, maxVersion, ciphers };
}

/**
 * Throws if a TLS setting is given although every URL is http://, because the operator evidently expects TLS.
 */
function throwIfTlsUnused(side: Side, gathered: GatheredSettings, parsed: ParsedSettings): void {
  const given = certificateSettings(side).find((name) => parsed[name]);
  if (given === undefined) return;
  throw new CommandLineError(
    `Cannot use ${gathered.get(given)?.source ?? `--${given}`}: ` +
      `no URL in --${urlSettings[side]} begins with https://, ` +
      `so connections would not be protected. Write https:// there, or remove this setting.`,
  );
}

/** A server with TLS and one without cannot connect to each other. */
function checkPeerSchemes(listenPeers: Endpoint, cluster: ReadonlyMap<string, Endpoint>): void {
  const other = [...cluster].find(([, { isTls }]) => isTls !== listenPeers.isTls);
  if (other === undefined) return;
  const [name, endpoint] = other;
  throw new CommandLineError(
    `Cannot listen for other servers on ${urlOf(listenPeers)}, because ${name} is at ${urlOf(endpoint)}: ` +
      'all servers of a cluster use TLS, or none does. Write https:// in --listen-peer-urls, ' +
      '--initial-advertise-peer-urls and --initial-cluster, or http:// in all of them.',
  );
}

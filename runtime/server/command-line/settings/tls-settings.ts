/** The settings for TLS: which ports have it, and with which certificates. */

import { type Endpoint, urlOf } from '../../../node/endpoint.ts';
import type { TlsOptions } from '../../../node/tls/tls-options.ts';
import { isThisMachine } from '../../api/pages/local-request.ts';
import { CommandRefusedError } from '../command-errors.ts';
import type { GatheredSettings } from './gathered-settings.ts';
import type { ServerAddresses } from './server-addresses.ts';
import type { ParsedSettings } from './setting-table.ts';

/** The names of the settings for peers begin with `peer-`. */
type Side = '' | 'peer-';

const urlSettings = { '': 'listen-client-urls', 'peer-': 'listen-peer-urls' } as const;

/** Throws CommandRefusedError if the URL schemes and certificates are inconsistent. */
export function tlsSettings(
  gathered: GatheredSettings,
  parsed: ParsedSettings,
  { listenClients, listenMetrics, listenPeers, cluster, ownAddress }: ServerAddresses,
) {
  checkPeerSchemes(listenPeers, new Map([...cluster, [parsed.name, ownAddress]]));
  return {
    /** The TLS options of the client ports with an https:// URL, or null if there is no such port. */
    clientTls: tlsOf('', gathered, parsed, [...listenClients, ...listenMetrics]),
    /** Null if the servers connect to each other without TLS. */
    peerTls: tlsOf('peer-', gathered, parsed, [listenPeers]),
  };
}

/** Returns a warning if other machines may reach a port without TLS; null if there is no such port. */
export function openPortsWarning({ listenClients, listenPeers }: ServerAddresses): string | null {
  const open = [...listenClients, listenPeers].filter(
    ({ host, isTls }) => isTls !== true && !isThisMachine(host),
  );
  if (open.length === 0) return null;
  return (
    `Other machines may reach ${open.map(urlOf).join(' and ')} without TLS, and read and change all data. ` +
    'Use https:// and certificates, or a network of trusted machines.'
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
  const needsCertificates = parsed[`${side}client-cert-auth`];
  const selfSigned = parsed[`${side}auto-tls`];
  const secure = endpoints.find(({ isTls }) => isTls === true);
  if (secure === undefined) {
    throwIfTlsUnused(side, gathered, parsed);
    return null;
  }
  if (needsCertificates && trustedCaFile === undefined)
    throw new CommandRefusedError(
      `Cannot use --${side}client-cert-auth: it requires a CA, but none is configured. ` +
        `Give the CA certificate with --${side}trusted-ca-file.`,
    );
  if (certFile !== undefined && keyFile !== undefined) return { certFile, keyFile, trustedCaFile };
  if (certFile !== undefined || keyFile !== undefined)
    throw new CommandRefusedError(
      `Cannot use --${side}${certFile === undefined ? 'key' : 'cert'}-file alone: a certificate and its ` +
        `private key belong together. Add --${side}${certFile === undefined ? 'cert' : 'key'}-file.`,
    );
  if (!selfSigned)
    throw new CommandRefusedError(
      `Cannot listen on ${urlOf(secure)}: https:// needs a certificate. Give its files with ` +
        `--${side}cert-file and --${side}key-file, or generate one with --${side}auto-tls.`,
    );
  if (trustedCaFile === undefined) return { selfSigned };
  throw new CommandRefusedError(
    `Cannot use --${side}trusted-ca-file with --${side}auto-tls: a self-signed certificate has no CA. ` +
      `Give a CA-issued one with --${side}cert-file and --${side}key-file.`,
  );
}

/**
 * Throws if a TLS setting is given although every URL is http://, because the operator evidently expects TLS.
 */
function throwIfTlsUnused(side: Side, gathered: GatheredSettings, parsed: ParsedSettings): void {
  const names = ['cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth', 'auto-tls'] as const;
  const given = names.map((name) => `${side}${name}` as const).find((name) => parsed[name]);
  if (given === undefined) return;
  throw new CommandRefusedError(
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
  throw new CommandRefusedError(
    `Cannot listen for other servers on ${urlOf(listenPeers)}, because ${name} is at ${urlOf(endpoint)}: ` +
      'all servers of a cluster use TLS, or none does. Write https:// in --listen-peer-urls, ' +
      '--initial-advertise-peer-urls and --initial-cluster, or http:// in all of them.',
  );
}

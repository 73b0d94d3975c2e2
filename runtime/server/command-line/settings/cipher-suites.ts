/** Converts the cipher suites of etcd, which have their IANA names, to OpenSSL's. */

import { InvalidValueError } from './setting-value.ts';

/** As in etcd, the suites of TLS 1.3 are not configurable. */
const OF_TLS_1_3 = ['TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256'];
/** etcd knows these, but Node.js does not offer them. */
const OBSOLETE = /^TLS_\w+_WITH_(RC4_128|3DES_EDE_CBC)_SHA$/;
const CIPHER = /AES_128_(?:CBC|GCM)_SHA256|AES_256_GCM_SHA384|AES_(?:128|256)_CBC_SHA|CHACHA20_POLY1305/;
const OF_TLS_1_2 = new RegExp(
  `^TLS_(?:RSA|(ECDHE_(?:RSA|ECDSA)))_WITH_(${CIPHER.source})(?:(?<=1305)_SHA256)?$`,
);

/** Returns undefined for an empty list. Throws InvalidValueError. */
export function ciphersOf(list: string): string | undefined {
  const names = list.split(/[\s,]+/).filter((name) => name !== '');
  if (names.length === 0) return undefined;
  const configurable = names.filter((name) => !OF_TLS_1_3.includes(name) && !OBSOLETE.test(name));
  return [...OF_TLS_1_3, ...configurable.map(openSslName)].join(':');
}

function openSslName(name: string): string {
  const [, exchange, cipher] = OF_TLS_1_2.exec(name) ?? [];
  if (cipher === undefined)
    throw new InvalidValueError(`"${name}" is not a cipher suite like TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`);
  const short = cipher.replace('AES_', 'AES').replace('_CBC', '');
  return (exchange === undefined ? short : `${exchange}_${short}`).replaceAll('_', '-');
}

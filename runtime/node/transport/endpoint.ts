/** Parses and compares server addresses, given as etcd-style URLs or as host:port. */

import { defined } from '../../base/assert.ts';
import { InvalidOptionsError } from '../../base/errors.ts';
import type { PeerAddress } from './tcp-transport-options.ts';

export interface Endpoint {
  /** An IPv6 address has no brackets here. */
  readonly host: string;
  readonly port: number;
  /** True for https://, absent for http://. */
  readonly isTls?: true;
}

const form = /^(https?):\/\/(?:\[([0-9a-f:.]+(?:%[\w.~-]+)?)\]|([^\s:/@?#[\]]+)):(\d{1,5})\/?$/i;

/** Returns a message that says what is wrong with the URL; null if it is valid. */
export function urlProblem(url: string): string | null {
  const port = form.exec(url)?.[4];
  if (port === undefined)
    return `"${url}" is not a URL of the form http://host:port, like http://127.0.0.1:2379`;
  return Number(port) <= 65_535 ? null : `"${url}" has an invalid port: the maximum is 65535`;
}

/** The URL must be valid. */
export function endpointOf(url: string): Endpoint {
  const [, scheme, bracketed, plain, port] = form.exec(url) as RegExpExecArray;
  // In a URL the % before a network interface is written as %25 (RFC 6874).
  const host = bracketed?.replace(/%25(?=.)/, '%') ?? defined(plain);
  return { host, port: Number(port), ...(scheme?.toLowerCase() === 'https' ? { isTls: true } : {}) };
}

export function hostAndPort({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export const urlOf = (endpoint: Endpoint) =>
  `${endpoint.isTls === true ? 'https' : 'http'}://${hostAndPort(endpoint)}`;

/** True if both have the same canonical host and port. Ignores the scheme, and does not resolve names. */
export function sameEndpoint(one: Endpoint, other: Endpoint): boolean {
  return one.port === other.port && canonicalHost(one.host) === canonicalHost(other.host);
}

/** Like sameEndpoint, for URLs that may be invalid. */
export function sameUrl(one: string, other: string): boolean {
  if (one === other) return true;
  return form.test(one) && form.test(other) && sameEndpoint(endpointOf(one), endpointOf(other));
}

/**
 * Returns the canonical spelling of a host: lower case, no final dot, the shortest form of an address, and
 * IPv4 for an IPv4-mapped IPv6 address. Accepts IPv6 with or without brackets.
 */
export function canonicalHost(host: string): string {
  const [address = '', zone] = host.replace(/^\[(.*)\]$/, '$1').split('%');
  const url = `http://${address.includes(':') ? `[${address}]` : address}`;
  const parsed = URL.canParse(url) ? new URL(url).hostname : address.toLowerCase();
  const plain = parsed.replace(/^\[(.*)\]$/, '$1').replace(/(.)\.$/, '$1');
  return zone === undefined ? withoutMapping(plain) : `${plain}%${zone}`;
}

/** Converts ::ffff:7f00:1 to 127.0.0.1. */
function withoutMapping(host: string): string {
  const [, high, low] = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/.exec(host) ?? [];
  if (high === undefined || low === undefined) return host;
  const [upper, lower] = [Number.parseInt(high, 16), Number.parseInt(low, 16)];
  return [upper >> 8, upper & 255, lower >> 8, lower & 255].join('.');
}

/** Parses 'host:port' or '[IPv6]:port', with an optional URL scheme. Returns undefined if it is neither. */
export function addressIn(text: string): PeerAddress | undefined {
  const match = /^(?:https?:\/\/)?(?:\[([^\]]+)\]|([^:[\]/]+)):(\d{1,5})\/?$/i.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port > 65_535 ? undefined : { host, port };
}

/**
 * Parses 'host:port' or '[IPv6]:port'. Throws InvalidOptionsError, whose message uses `target` to say whose
 * address is invalid.
 */
export function addressOf(target: string, text: string): PeerAddress {
  const address = addressIn(text);
  if (address !== undefined) return address;
  throw new InvalidOptionsError(
    `Cannot reach ${target} at "${text}": that is not an address. Write it as host:port, for example ` +
      '127.0.0.1:2380 or [::1]:2380.',
  );
}

/** True for names and addresses of the loopback interface. IPv6 addresses may have brackets. */
export function isThisMachine(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\]|::1)$/i.test(host);
}

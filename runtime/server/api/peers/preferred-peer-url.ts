/** A member has one peer address, although etcd's flags and API accept several URLs. */

import { type Endpoint, isThisMachine, urlOf } from '../../../node/transport/endpoint.ts';

/**
 * Prefers a URL that other machines can reach, then one with TLS, then the first in alphabetical order. The
 * order of the list is irrelevant, so that `member add` and every server's flags lead to the same choice.
 */
export function preferredPeerUrl(urls: readonly Endpoint[]): Endpoint | undefined {
  const rankOf = (url: Endpoint) => [isThisMachine(url.host), url.isTls !== true, urlOf(url)].join();
  return urls.toSorted((one, other) => (rankOf(one) < rankOf(other) ? -1 : 1))[0];
}

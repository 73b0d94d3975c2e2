/** Options of the first release that have better names now. The old names keep working. */

import type { TypesOf } from '../../base/option-checks.ts';
import type { Transport } from '../../raft/transport/transport.ts';

export interface DeprecatedNodeOptions {
  /** @deprecated Use `joinExisting`. */
  readonly joins?: boolean;
  /** @deprecated Use `onPeerQuery`. */
  readonly onQuestion?: (query: Uint8Array) => Promise<Uint8Array>;
  /** @deprecated Use `wrapTransport`. */
  readonly overTransport?: (transport: Transport) => Transport;
}

export interface DeprecatedTransportOptions {
  /** @deprecated Use `initialVotersId`. */
  readonly founders?: string;
  /** @deprecated Use `onPeerQuery`. */
  readonly onQuestion?: (query: Uint8Array) => Promise<Uint8Array>;
}

export const deprecatedNodeOptions: TypesOf<DeprecatedNodeOptions> = {
  joins: 'unlisted',
  onQuestion: 'unlisted',
  overTransport: 'unlisted',
};

export const deprecatedTransportOptions: TypesOf<DeprecatedTransportOptions> = {
  founders: 'unlisted',
  onQuestion: 'unlisted',
};

const CURRENT_NAMES = {
  joins: 'joinExisting',
  onQuestion: 'onPeerQuery',
  overTransport: 'wrapTransport',
  founders: 'initialVotersId',
} as const;

/** Returns the options under their current names. If both names are given, the current one is used. */
export function withCurrentNames<Options extends object>(options: Options): Options {
  const renamed = Object.entries(CURRENT_NAMES).flatMap(([deprecated, current]) => {
    const value: unknown = Reflect.get(options, deprecated);
    if (value === undefined || Reflect.get(options, current) !== undefined) return [];
    return [[current, { value, enumerable: true }] as const];
  });
  // The options may have getters and inherited properties, which a copy would lack.
  return renamed.length === 0 ? options : Object.create(options, Object.fromEntries(renamed));
}

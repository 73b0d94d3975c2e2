/**
 * Must equal the version in package.json. It is not read from that file, because a bundle would find the
 * application's package.json instead.
 */
export const packageVersion = (): string => '0.5.0';

/** The previous release. This build runs beside it, and refuses the members of any older one. */
export const OLDEST_PEER_RELEASE = '0.5.0';

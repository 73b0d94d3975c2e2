/** The `limits` of an environment. By default, each new member first writes 16 to 32 MiB of zeros. */
export const SMALL_SEGMENTS = { log: { segmentBytes: 2 ** 20 } };

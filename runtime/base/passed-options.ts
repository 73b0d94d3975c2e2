/** Options that the functions which open a node pass through unchanged. */

/** The options that `openNode` and `openGroup` pass on to RaftNode. */
export const commonOptions = [
  'machines',
  'quotaBytes',
  'timers',
  'batchLimits',
  'flowLimits',
  'priorities',
  'requestLimits',
  'leaseReads',
  'compactionLimits',
  'onFailure',
  'core',
] as const;

/** Picks the named options, omitting those that are undefined or null. */
export function definedOptions<Options extends object, Name extends keyof Options>(
  options: Options,
  names: readonly Name[],
): { [Each in Name]?: NonNullable<Options[Each]> } {
  const defined: { [Each in Name]?: NonNullable<Options[Each]> } = {};
  for (const name of names) {
    const option = options[name];
    if (option !== undefined && option !== null) defined[name] = option;
  }
  return defined;
}

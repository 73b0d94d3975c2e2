/**
 * The one definition of health. A member is healthy if no group that it ought to serve has one of these
 * problems there. `isReady()`, the status and the guards against removals all use it.
 */

/** The keys are sent to other members, so they are fixed. `where` names the groups of a host, or is empty. */
const descriptions = {
  stopped: (id, where) =>
    `${id} is not running${where}. Check what its onProblem and onFailure have reported.`,
  closed: (id, where) =>
    `${id} has a vote${where}, but its program has not opened that. Call openGroup there. Or remove ${id} from the members, and call removeGroup.`,
  diskFull: (id) =>
    `The disk of ${id} is full. Free some space. If it has some, raise its limit of open files.`,
  noLeader: (id, where) =>
    `${id} is not connected to a leader${where}. Check its connections, and that a majority of the voters is running.`,
  replaying: (id, where) => `${id} is still replaying its log${where}. Wait until it is ready.`,
  restoring: (id, where) =>
    `${id} takes no writes yet${where}: the restored data is on too few hosts. Start the others, and open your groups there.`,
  behind: (id, where) =>
    `${id} is behind${where}: it does not keep up with the committed entries. Check its disk, CPU and network.`,
  /** Only another member can observe this. */
  silent: (id) =>
    `${id} is connected, but does not respond. Check whether its process is paused or blocked, or lacks file descriptors.`,
} satisfies Record<string, (id: string, where: string) => string>;

export type HealthProblem = keyof typeof descriptions;

/** The problems of a host, by the name of the group. */
export type GroupProblems = Readonly<Record<string, HealthProblem>>;

const MAX_NAMED_GROUPS = 3;

/** What is wrong with the member, and what to do. `groups` is only for hosts. */
export function describeProblem(id: string, problem: HealthProblem, groups: readonly string[] = []): string {
  const more = groups.length > MAX_NAMED_GROUPS ? ` and ${groups.length - MAX_NAMED_GROUPS} more groups` : '';
  const where = groups.length === 0 ? '' : ` in ${groups.slice(0, MAX_NAMED_GROUPS).join(', ')}${more}`;
  // A later release may report a problem that this one does not know.
  return descriptions[problem]?.(id, where) ?? `${id} is not ready${where}: ${problem}.`;
}

/** The names that traces, reports and the inspector give to child charts and to timers. */

/** 'follower:n2' for the child chart of follower n2, or 'n1/follower:n2' with the name of its server. */
export function addressOf(child: string, id: string, server?: string): string {
  return `${server === undefined ? '' : `${server}/`}${child}:${id}`;
}

/**
 * 'electionTimeout' for a timer of the server, 'probeRetry/n2' for a timer of a child chart. `given` holds
 * the arguments of `startTimer`.
 */
export function timerKey(given: readonly unknown[]): string {
  return given.join('/');
}

/** The key of the timer that fired this event, or undefined if the event is not a timeout. */
export function timerKeyOf(event: { readonly type: string }): string | undefined {
  const { timer, id } = event as { readonly timer?: string; readonly id?: string };
  if (!event.type.endsWith('Timeout') || timer === undefined) return undefined;
  return timerKey(id === undefined ? [timer] : [timer, id]);
}

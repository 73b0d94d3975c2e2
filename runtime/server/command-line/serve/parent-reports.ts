/** Messages from a server to the process that forked it. */

export type ServerReport =
  /** Clients can connect. Sent once. */
  | { readonly kind: 'listening'; readonly clientEndpoints: readonly string[] }
  /** The leader has changed; null if none is known. */
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  /** A warning that the user of a local cluster should see without reading the log. */
  | { readonly kind: 'warning'; readonly text: string };

/**
 * Sends a report to the parent process. Does nothing if this process was not forked or the parent has exited;
 * {@link parentIsGone} detects the latter.
 */
export function reportToParent(report: ServerReport): void {
  if (process.send === undefined || !process.connected) return;
  process.send(report, undefined, {}, () => {});
}

/** Resolves when the parent process is gone. Never resolves without a parent. */
export function parentIsGone(): Promise<void> {
  return new Promise((resolve) => {
    if (process.send === undefined) return;
    process.once('disconnect', resolve);
    if (!process.connected) resolve();
  });
}

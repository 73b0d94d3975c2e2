/** Tells the operator that a snapshot lacks events of its compacted revision. */

/** Returns one warning, or none if no revision is incomplete. */
export function lostChangesWarnings({
  incompleteRevision,
}: {
  incompleteRevision: number | undefined;
}): string[] {
  if (incompleteRevision === undefined) return [];
  return [
    `The snapshot lacks events of the compacted revision ${incompleteRevision}, because of a bug in raftchart ` +
      '0.4.0 and earlier. All keys and values are intact. Until a later revision is compacted, this ' +
      'release cancels a watch from that one as compacted; etcd would miss those events.',
  ];
}

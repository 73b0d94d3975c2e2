/** A member refuses a peer that is older than the previous release, although its handshake passes. */

import { beforeAll, expect, it } from 'vitest';
import { OLDEST_PEER_RELEASE, packageVersion } from '../../../runtime/base/package-version.ts';
import * as present from '../../../runtime/entry-points/node.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { editedLibrary, type Library, NAMES, ThreeMembers } from './edited-library.ts';
import { loadRelease } from './released-source.ts';

let old: Library;
let earlier: Library;
beforeAll(async () => {
  earlier = (await loadRelease()).library;
  const edited = await editedLibrary(
    'runtime/base/package-version.ts',
    `=> '${packageVersion()}'`,
    "=> '0.4.0'",
  );
  old = edited.library;
  return edited.remove;
});

it.each(['openNode', 'openHost'] as const)(
  'a member of %s refuses an old peer with the next step, until that is upgraded',
  async (kind) => {
    const cluster = await ThreeMembers.prepare(kind);
    await Promise.all(NAMES.map((id) => cluster.start(id, earlier)));
    await whenPossible(() => cluster.mapOn('n1').set('plums', 0));
    await Promise.all(NAMES.map((id) => cluster.stop(id)));
    const problems: present.TransportProblem[] = [];
    const reachable = new Map<string, boolean>();
    await cluster.start('n1', present, {
      onProblem: (problem) => void problems.push(problem),
      onReachable: (peer, isReachable) => void reachable.set(peer, isReachable),
    });
    const refusals = () => problems.filter((problem) => problem.kind === 'wrongVersion');

    await cluster.start('n2', old, { onProblem: () => undefined });

    await expect.poll(refusals).toMatchObject([{ peer: 'n2' }]);
    expect(refusals()[0]?.detail).toContain('n2 is refused: it runs raftchart 0.4.0');
    expect(refusals()[0]?.detail).toContain(`older than ${OLDEST_PEER_RELEASE}, upgrade all members`);
    expect(reachable.get('n2')).toBe(false);
    // The two would be a majority.
    const writes = await Promise.allSettled(['n1', 'n2'].map((id) => cluster.mapOn(id).set('apples', 1)));
    expect(writes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);

    await cluster.start('n2', present);

    await whenPossible(() => cluster.mapOn('n1').set('pears', 2));
    expect(await whenPossible(() => cluster.mapOn('n2').get('pears'))).toBe(2);
  },
);

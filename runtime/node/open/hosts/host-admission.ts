/** Tells a host what admission and the cluster version say about its directory, with the next step. */

import { type FoundingBar, foundingBarOf } from '../../../../generated/admission-vocabulary.ts';
import { defined } from '../../../base/assert.ts';
import type { HostAdmission } from '../../../groups/host-dependencies.ts';
import { WITH_NAMES_IN_DIRECTORY } from '../../cluster/cluster-version.ts';
import type { DataDirectory } from '../../data-directory/data-directory.ts';

const UPGRADE =
  `It needs cluster version ${WITH_NAMES_IN_DIRECTORY}, for which all hosts must run this release. If one is gone for ` +
  'good, take it out of peers and out of your groups, and call removeHost. If machineVersionDelayMs is set, ' +
  'wait for it, or lower it.';

const texts: Record<FoundingBar['reason'], (hosts: string) => string> = {
  exists: (hosts) =>
    `This host cannot reach the directory. Start ${hosts || 'its peers'}, and check peers. If most of its hosts are ` +
    'gone for good, back up the groups with allowMissing, and restore them on the present hosts.',
  isJoiner: () =>
    'This host has joinExisting, and no host that it reaches has a directory. Start the founders.',
  unmet: (hosts) =>
    `There is no directory yet, and ${hosts} must be running to found it. If that host is gone for good, take ` +
    'it out of peers and out of your groups.',
  otherPeers: (hosts) =>
    `There is no directory yet, and the peers of ${hosts} do not say who founds it. Start all hosts. List all hosts in peers on ` +
    'every host, and restart them one by one.',
};

export function hostAdmission({ history: { admission }, clusterVersion }: DataDirectory): HostAdmission {
  return {
    awaitedUpgrade: () => (clusterVersion.current < WITH_NAMES_IN_DIRECTORY ? UPGRADE : null),
    reasonNotToFound(neighbours) {
      const { id: name } = admission.options;
      const own = { name, ...defined(admission.factsFor(name).host) };
      const bar = foundingBarOf(admission.state, own, [...admission.cards.values()], neighbours);
      return bar && texts[bar.reason](bar.hosts.join(', '));
    },
    peersOfNewHost(name) {
      const facts = admission.cards.get(name)?.host;
      return facts?.hasGroups === false ? facts.peers : undefined;
    },
    becomeJoiner: () => admission.becomeJoiner(),
  };
}

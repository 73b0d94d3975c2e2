/** A build of the library that stands for the next release, and clusters that mix builds. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type * as present from '../../../runtime/entry-points/node.ts';
import { LATEST_CLUSTER_VERSION } from '../../../runtime/node/cluster/cluster-version.ts';
import { clusterVersionOf } from '../../../runtime/node/storage/format-version.ts';
import { repository } from '../../../tools/build/repository.ts';
import { bundleProgram } from '../../../tools/verification/torture/released-program.ts';
import { SpecFixture } from '../../tools/generate/spec-fixture.ts';
import { OpenedNodes } from '../server/opened-nodes.ts';
import { LIBRARY, type Library as ReleasedLibrary } from './released-source.ts';

export type Library = typeof present;
export type MemberKind = 'openNode' | 'openHost';
export type MemberOptions = Partial<present.OpenNodeOptions & present.OpenHostOptions>;
type Member = present.RaftNode | present.RaftHost;

/** The cluster version that only `libraryWithNextVersion` supports. */
export const NEXT = LATEST_CLUSTER_VERSION + 1;

/** Bundles this checkout with one more cluster version. Call `remove` when the last test has used it. */
export async function libraryWithNextVersion() {
  const edited = new SpecFixture();
  for (const folder of ['spec', 'runtime', 'generated'])
    cpSync(join(repository, folder), join(edited.root, folder), {
      recursive: true,
      filter: (file) => !file.endsWith('tsconfig.json'),
    });
  const [last, added] = ['...MESSAGE_LAYOUTS]', `...MESSAGE_LAYOUTS, { since: ${NEXT} }]`];
  edited.plant('runtime/node/cluster/cluster-version.ts', last, added);
  edited.write({ 'library.ts': LIBRARY });
  const library: ReleasedLibrary = await import(await bundleProgram(edited.root, 'library.ts'));
  return { library, remove: () => edited.remove() };
}

export const NAMES = ['n1', 'n2', 'n3'];

/** Three nodes or hosts, each of which can be started with any build. */
export class ThreeMembers {
  readonly #kind: MemberKind;
  readonly #prepared: OpenedNodes;
  readonly #running = new Map<string, { readonly library: Library; readonly member: Member }>();

  private constructor(kind: MemberKind, prepared: OpenedNodes) {
    this.#kind = kind;
    this.#prepared = prepared;
    onTestFinished(async () => void (await Promise.all(NAMES.map((id) => this.stop(id)))));
  }

  static async prepare(kind: MemberKind): Promise<ThreeMembers> {
    return new ThreeMembers(kind, await OpenedNodes.prepare(NAMES));
  }

  /** Starts the member, or restarts it. */
  async start(id: string, library: Library, options: MemberOptions = {}): Promise<Member> {
    await this.stop(id);
    const where = { id, dataDir: this.directoryOf(id), clusterToken: 'shop', peers: this.#prepared.peers };
    const member = await library[this.#kind]({ ...where, ...options });
    this.#running.set(id, { library, member });
    return member;
  }

  async stop(id: string): Promise<void> {
    await this.#running.get(id)?.member.close({ handOver: true });
  }

  /** The map that all members share. */
  mapOn(id: string): present.SharedMap<number> {
    const { library, member } = this.#running.get(id) as { library: Library; member: Member };
    return library.openMap<number>(member, 'stock');
  }

  directoryOf(id: string): string {
    return this.#prepared.directoryOf(id);
  }

  /** The cluster version on the member's disk: the fourth byte of its vote file is the format. */
  versionOf(id: string): number {
    return clusterVersionOf(readFileSync(join(this.directoryOf(id), 'term-and-vote'))[3] as number);
  }
}

/**
 * Publishes this server's name and client URLs in the store, as etcd does, so that any server can list all
 * members.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type ByteString, byteString } from '../../../../store/byte-string.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import { decodeResult } from '../../../../store/result-encoding.ts';
import type { AnnouncedMember } from '../../../../store/results.ts';
import type { EtcdBackend } from '../etcd-backend.ts';

const RETRY_MS = 500;

export interface Announcement {
  /** The id of the server in the configuration. */
  readonly member: string;
  readonly name: string;
  readonly clientUrls: readonly string[];
}

/** Retries until the announcement is stored or `signal` aborts. Writes nothing if it is unchanged. */
export async function announce(
  node: EtcdBackend,
  announcement: Announcement,
  signal: AbortSignal,
): Promise<void> {
  const member = bytesOfText(announcement.member);
  const name = bytesOfText(announcement.name);
  const clientUrls = announcement.clientUrls.map(bytesOfText);
  const command = encodeRequest({ kind: 'announce', member, name, clientUrls });
  while (!signal.aborted) {
    try {
      const announced = await announcementOf(member, node);
      const isSame = announced?.name === name && announced.clientUrls.join() === clientUrls.join();
      if (!isSame) await node.propose(command);
      return;
    } catch {
      // There is no leader at the moment, or the node has stopped and reported why. Only an abort rejects the
      // delay, and that ends the loop.
      await delay(RETRY_MS, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }
}

async function announcementOf(id: ByteString, node: EtcdBackend): Promise<AnnouncedMember | undefined> {
  const result = decodeResult(await node.read(encodeRequest({ kind: 'members' })));
  return result?.kind === 'members' ? result.members.find(({ member }) => member === id) : undefined;
}

const bytesOfText = (text: string) => byteString(Buffer.from(text));

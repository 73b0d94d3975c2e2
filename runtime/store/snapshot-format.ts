/** Constants of the snapshot format, which `README.md` describes. */

/** "RAFTKV" and the number of the format, 1. */
export const PREFACE = Uint8Array.of(0x52, 0x41, 0x46, 0x54, 0x4b, 0x56, 0x01, 0x00);
/** "RAFTKV" and format 2, which adds alarms. */
export const PREFACE_WITH_ALARMS = PREFACE.with(6, 2);
/** "RAFTKV" and format 3, which adds leases. */
export const PREFACE_WITH_LEASES = PREFACE.with(6, 3);
/** "RAFTKV" and format 4, which adds users and roles. */
const PREFACE_WITH_USERS = PREFACE.with(6, 4);
/** "RAFTKV" and format 5, which adds listed revisions. */
const PREFACE_WITH_LISTS = PREFACE.with(6, 5);
/** All known prefaces. Format n is at index n - 1. */
export const PREFACES = [
  PREFACE,
  PREFACE_WITH_ALARMS,
  PREFACE_WITH_LEASES,
  PREFACE_WITH_USERS,
  PREFACE_WITH_LISTS,
] as const;
/** The length of "RAFTKV" in the preface. */
export const NAME_BYTES = 6;

/** A section is: content length, checksum of the previous section, content, checksum of all three. */
export const SECTION_HEAD_BYTES = 8;
export const CHECKSUM_BYTES = 4;
/** The size of the content of each section except the last. Filling one takes about a millisecond. */
export const CONTENT_BYTES = 64 * 1024;
/** The first section has this value instead of the checksum of the previous section. */
export const FIRST_PREVIOUS = 0;

/** The first byte of each item. */
export const ITEM = {
  state: 1,
  announcement: 2,
  key: 3,
  version: 4,
  deletion: 5,
  end: 6,
  alarm: 7,
  expiryToken: 8,
  lease: 9,
  leasedVersion: 10,
  auth: 11,
  role: 12,
  user: 13,
  listedRevision: 14,
  listedPut: 15,
  listedDeletion: 16,
} as const;

/** Converts an offset in the content to an offset in the snapshot. */
export function offsetOf(contentOffset: number): number {
  const section = Math.floor(contentOffset / CONTENT_BYTES);
  const overhead = SECTION_HEAD_BYTES + CHECKSUM_BYTES;
  return PREFACE.length + section * overhead + SECTION_HEAD_BYTES + contentOffset;
}

/** Tells local disks from network and FUSE volumes. */

/**
 * The statfs magic numbers of local Linux file systems: ext2 to ext4, XFS, Btrfs, tmpfs, ramfs, overlay, ZFS,
 * F2FS, bcachefs, JFS, NILFS, UBIFS. Any other volume may be mounted on several machines.
 */
export const LOCAL_FILE_SYSTEMS: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x858458f6, 0x794c7630, 0x2fc12fc1, 0xf2f52010, 0xca451a4e,
  0x3153464a, 0x3434, 0x24051905,
]);

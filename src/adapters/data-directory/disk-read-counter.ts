import { statfsSync } from 'node:fs';

/** The numbers in linux/magic.h of file systems that read a local device on behalf of the process that waits. */
const LOCAL_FILE_SYSTEMS = { ext4: 0xef53, xfs: 0x58465342, btrfs: 0x9123683e, overlay: 0x794c7630 };

/** What the operating system reports. */
export interface DiskAccounting {
  readonly platform: NodeJS.Platform;
  fileSystemType(directory: string): number;
  usage(): Pick<NodeJS.ResourceUsage, 'majorPageFault' | 'fsRead' | 'fsWrite'>;
}

const systemAccounting: DiskAccounting = {
  platform: process.platform,
  fileSystemType: (directory) => statfsSync(directory).type,
  usage: () => process.resourceUsage(),
};

/**
 * Returns a count that grows whenever this process reads a disk. Returns undefined unless the count is known to include
 * the directory's reads: other systems, network file systems and sandboxes may leave them out.
 * @param directory the process must have written to it, because that shows whether the kernel counts at all
 */
export function diskReadCounter(directory: string, system = systemAccounting): (() => number) | undefined {
  if (system.platform !== 'linux' || system.usage().fsWrite === 0) return undefined;
  if (!isLocal(directory, system)) return undefined;
  return () => {
    // LevelDB maps its first 1,000 tables, and reads the others with system calls.
    const { majorPageFault, fsRead } = system.usage();
    return majorPageFault + fsRead;
  };
}

function isLocal(directory: string, system: DiskAccounting): boolean {
  try {
    return Object.values(LOCAL_FILE_SYSTEMS).includes(system.fileSystemType(directory));
  } catch {
    // A file system need not describe itself.
    return false;
  }
}

import { join } from 'node:path';

/** The files of a data directory. */
export interface DataDirectoryLayout {
  root: string;
  /** Says that this is a data directory, and of which format. */
  identityFile: string;
  /** LevelDB's files and the write-ahead log: everything that matters. */
  store: string;
  /** An empty LevelDB whose lock is taken before anything else is read. */
  lock: string;
  /** The working copy of a recovery. It is worthless if the recovery was interrupted. */
  recovering: string;
  /** The working copy once it is complete and accepted. It replaces the store, even after a crash. */
  recovered: string;
  /** Written after a disk failure, so that the store is no longer trusted. */
  suspectFile: string;
}

export function layoutOf(root: string): DataDirectoryLayout {
  return {
    root,
    identityFile: join(root, 'ringfold.json'),
    store: join(root, 'store'),
    lock: join(root, 'lock'),
    recovering: join(root, 'recovering'),
    recovered: join(root, 'recovered'),
    suspectFile: join(root, 'suspect.json'),
  };
}

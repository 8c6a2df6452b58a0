import type { ByteSource } from '../format/records.js';

export type DirectoryEntry =
  | { readonly kind: 'directory'; readonly name: string }
  | {
      readonly kind: 'file';
      readonly name: string;
      readonly sizeBytes: number;
      /** When the file was last written, by the store's clock, which may differ from this machine's. */
      readonly modifiedAtMs: number;
    };

export interface FileReader extends ByteSource {
  /** The offset of the next byte. */
  readonly position: number;
  close(): Promise<void>;
}

/** A file that appears under its name when it is complete. Until then, an earlier file of that name stays. */
export interface FileWriter {
  /** Await each write before the next. The bytes must not change afterwards. */
  write(bytes: Uint8Array): Promise<void>;
  /** Makes the file durable and visible. */
  commit(): Promise<void>;
  /** Drops the unfinished file, and never throws. After `commit` it does nothing. */
  discard(): Promise<void>;
}

/**
 * What backups need from a file system or an object store. Only a definite answer of the store counts as "missing":
 * every other failure is thrown, as a `RingfoldError` that names the location.
 */
export interface FileStore {
  /** Returns the entries in any order; none if the directory is missing. */
  list(directory: string): Promise<DirectoryEntry[]>;
  /** Returns undefined if nothing is there. */
  kindOf(location: string): Promise<DirectoryEntry['kind'] | undefined>;
  /** Returns undefined if the file is missing. */
  readText(file: string): Promise<string | undefined>;
  /** @throws INVALID_ARGUMENT if the file is missing */
  open(file: string, offset: number): Promise<FileReader>;
  create(file: string): Promise<FileWriter>;
  /** A missing file is no error. */
  deleteFile(file: string): Promise<void>;
  /** Also makes the directories above it. Returns whether it is new. */
  makeDirectory(directory: string): Promise<boolean>;
  /**
   * Deletes what killed writers have left in a directory. No other process may be writing there, except to hidden files
   * such as locks, whose drafts stay.
   */
  deleteDrafts(directory: string): Promise<void>;
  /** Does nothing unless the directory is empty. */
  deleteEmptyDirectory(directory: string): Promise<void>;
  /** Whether replaced and deleted files stay as old versions. Returns undefined if the store does not say. */
  keepsOldVersions(location: string): Promise<boolean | undefined>;
}

import { systemFailureOf } from '../../../lib/system/system-failure.js';

/** Keys from `first` to `last`, both included. */
export interface KeySpan {
  first: Uint8Array;
  last: Uint8Array;
}

/** One thing that is wrong in LevelDB's files. */
export interface Finding {
  /** The file's name within the store's directory. */
  file: string;
  /** The offset at which the damage begins, or 0 if it concerns the whole file. */
  offset: number;
  /** Describes the damage for the operator. */
  what: string;
  /** The rows that may be wrong, missing or outdated. Undefined: any row of the store. */
  keys: KeySpan | undefined;
}

/** A finding after which no row of the store can be relied upon. */
export function findingOnAnyRow(file: string, what: string, offset = 0): Finding {
  return { file, offset, what, keys: undefined };
}

/**
 * Whether a failed read says something about the file. A missing permission does not, and must not be mistaken for
 * damage: a recovery would leave the file out.
 */
export function isReadFailure(thrown: unknown): thrown is NodeJS.ErrnoException {
  return thrown instanceof Error && 'syscall' in thrown && systemFailureOf(thrown) === undefined;
}

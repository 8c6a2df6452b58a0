import type { RingfoldError } from '../../core/errors.js';

/**
 * none: there was none. written: in its place. moved: after others that are in its place. repeated: it was there. removed:
 * its stream was removed here.
 */
export type RestoredAs = 'none' | 'written' | 'moved' | 'repeated' | 'removed';

export interface AppendedStream {
  firstRevision: number;
  lastRevision: number;
  /** It had no events before. */
  beganStream: boolean;
}

/** What an entry became when it was applied. The same on every replica. */
export type Outcome =
  /**
   * `index`: of the entry that wrote it. `valueVersion` means nothing unless it had values. `isUnchecked`: it counts as a
   * repeat by its append id alone, because the digest of the first request is not known.
   */
  | {
      kind: 'appended';
      streams: readonly AppendedStream[];
      index: number;
      valueVersion: number;
      repeated: boolean;
      isUnchecked?: boolean;
    }
  /** `firstRevision`: of the commit, where it is now. */
  | { kind: 'restored'; commit: RestoredAs; firstRevision: number; removals: number; index: number }
  /** Of indexes and projections; not applied when somebody else has changed one of them since. */
  | { kind: 'set'; isApplied: boolean; index: number }
  /** Not applied when the stream has changed since in what matters, or somebody still has to count its events. */
  | { kind: 'cut'; isApplied: boolean; index: number }
  | { kind: 'removed'; removedStreams: number; removedValues: number; index: number }
  /** Not applied when it was done before, or a replica is not ready. */
  | { kind: 'split'; isApplied: boolean; index: number }
  /** The step of a restore is done, now or before. */
  | { kind: 'restoration'; index: number }
  | { kind: 'refused'; error: RingfoldError };

import type { RingfoldError } from '../../core/errors.js';

/**
 * What became of a restored commit. `none`: the entry had none. `written`: it has its own revisions. `moved`: it
 * follows other events that have them. `repeated`: it was stored already. `removed`: its stream was removed here.
 */
export type RestoredAs = 'none' | 'written' | 'moved' | 'repeated' | 'removed';

export interface AppendedStream {
  firstRevision: number;
  lastRevision: number;
  /** Whether the stream had no events before this append. */
  beganStream: boolean;
}

/** What an entry became when it was applied. The same on every replica. */
export type Outcome =
  /**
   * `index` is that of the entry that wrote it. `valueVersion` means nothing unless it had values. With `isUnchecked`
   * it counts as a repeat by its append id alone, because the first request's digest is unknown or differs.
   */
  | {
      kind: 'appended';
      streams: readonly AppendedStream[];
      index: number;
      valueVersion: number;
      repeated: boolean;
      isUnchecked?: boolean;
    }
  /** `firstRevision` is where the commit is now. `doubtfulProjections` is as in `RestoreResult`. */
  | {
      kind: 'restored';
      commit: RestoredAs;
      firstRevision: number;
      removals: number;
      index: number;
      doubtfulProjections?: string[];
    }
  /** A change of views or consumers. It is not applied if one of their checkpoints has changed since. */
  | { kind: 'set'; isApplied: boolean; index: number }
  /**
   * A truncation. It is not applied if the stream's start has changed since, or a view or consumer still needs the
   * events.
   */
  | { kind: 'cut'; isApplied: boolean; index: number }
  /** A redaction. It is not applied if the rows that it was made from have changed since. */
  | { kind: 'redacted'; isApplied: boolean; index: number }
  | { kind: 'removed'; removedStreams: number; removedValues: number; index: number }
  /** A split. It is not applied if it was done before, or a replica is not ready. */
  | { kind: 'split'; isApplied: boolean; index: number }
  /** The step of a restore is done, now or before. */
  | { kind: 'restoration'; index: number }
  | { kind: 'refused'; error: RingfoldError };

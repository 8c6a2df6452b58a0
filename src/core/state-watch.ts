import type { GetRequest, GetResult } from './customer-store.js';

/**
 * Serves clients that cache states. The node notifies them when a cached state has changed, and confirms on request
 * that it has sent all notifications.
 */
export interface StateWatches {
  /**
   * Opens the watches of one client stream.
   * @param onEnded is called when `takeEnded` has something to return
   */
  open(onEnded: () => void): StateWatch;
}

/** The watches of one stream. The client learns that a watch has ended before it gets any later answer. */
export interface StateWatch {
  /**
   * Starts to watch a state. Call it before the state is read.
   *
   * @param watch the client's number for it
   * @returns the watch's epoch, or 0 if the state is not watched
   */
  begin(watch: number, request: GetRequest): number;
  /** Ends a watch whose read has failed. */
  cancel(watch: number): void;
  confirm(request: ConfirmRequest): Promise<Confirmation>;
  /** Returns the watches that have ended since the last call, because the state has changed or there is no room. */
  takeEnded(): number[];
  /** The stream is gone. */
  close(): void;
}

/** A state that was read, and where it is watched. */
export interface WatchedLookup {
  readonly found: GetResult;
  /** Identifies, within the stream, the copy of the partition that reports changes. 0 if the state is not watched. */
  readonly epoch: number;
}

export interface ConfirmRequest {
  readonly epochs: readonly number[];
  /** Epochs that cannot be confirmed within this time are left out. */
  readonly waitMs: number;
}

export interface Confirmation {
  /** In these epochs, every change that was acknowledged before the call has been reported. */
  readonly confirmed: readonly number[];
  /** These epochs no longer watch anything. */
  readonly lost: readonly number[];
}

/** What a partition keeps besides its customers: indexes and projections. The same on every replica. */
export interface Checkpoints {
  readonly keepers: readonly CheckpointRecord[];
  /** Of the next new one. */
  readonly nextNumber: number;
}

export interface CheckpointRecord {
  /** Kind, name and version: `index/email/1`. */
  readonly id: string;
  /** In the keys of its rows; never used again. */
  readonly number: number;
  /** Grows with every change. */
  readonly counter: number;
  /** An encoded `Cursor`: every event before it is counted. */
  readonly cursor: Uint8Array;
  readonly aggregateType: string;
  /** A projection whose keys are customer ids. */
  readonly isByCustomer: boolean;
  /** Of the definition that it was begun with. */
  readonly fingerprint: string;
}

export const NO_CHECKPOINTS: Checkpoints = { keepers: [], nextNumber: 1 };

/** Who is found by a key. Most keys have one customer, which is found without a scan. */
export interface Posting {
  /** Empty: the one that was here is gone. */
  readonly customerId: string;
  /** Others, who have rows of their own. */
  readonly more: number;
}

/** What a projection says of a key, in one partition. */
export interface Total {
  /** JSON in UTF-8. */
  readonly value: Uint8Array;
  /** 0: it stays. */
  readonly expiresAtMs: number;
}

/** A partition's record of the restore that filled it. It is the same on every replica. */
export interface RestorationRecord {
  /** Empty: there was none, or its reservation was released. */
  readonly restoreId: string;
  /** reserved: closed while the cluster makes sure that all partitions are empty. filling: closed, and taking rows. */
  readonly phase: 'open' | 'reserved' | 'filling';
  /** The log index that all restored rows have. */
  readonly restoredAtIndex: number;
  /** No restored commit has a higher origin index. */
  readonly indexBase: number;
}

export const NEVER_RESTORED: RestorationRecord = {
  restoreId: '',
  phase: 'open',
  restoredAtIndex: 0,
  indexBase: 0,
};

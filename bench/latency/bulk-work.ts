/** In the order in which they run: the read finds nothing cached, and the index covers only the stored customers. */
export const BULK_KINDS = ['a bulk read', 'an index build', 'a bulk write'] as const;
export type BulkKind = (typeof BULK_KINDS)[number];

/** The same work for every system. */
export interface BulkPlan {
  /** The stored customers. The index has the name of each. */
  readonly customers: number;
  readonly eventCount: number;
  /** The customers whose states are read, batch by batch. */
  readonly readBatches: readonly (readonly string[])[];
  /** Each batch of the write appends one event to each of these customers. */
  readonly writers: readonly string[];
  readonly writeBatches: number;
}

export interface BulkWork {
  readonly how: string;
  run(): Promise<unknown>;
  /** Checks what `run` has stored, outside the measured time. A read checks its answers itself. */
  check?(): Promise<void>;
}

export type BulkWorks = Record<BulkKind, BulkWork>;

export function besideTitle(kind: BulkKind | 'no other work'): string {
  return `lookups beside ${kind}, one node`;
}

import type { Consistency } from './history.js';

/** One value that a client wants a customer to have. */
export interface PutRecord {
  readonly client: string;
  readonly key: string;
  /** What it is, and the append id of every attempt to put it. */
  readonly id: string;
  /** It ends by itself. */
  readonly hasEnd: boolean;
  readonly invokedAt: number;
  completedAt: number;
  /** pending: it may have been done, or be done yet. refused: certainly not done, and never will be. */
  outcome: 'pending' | 'ok' | 'refused';
  version: number | undefined;
}

/** An attempt to delete a value, or to remove the customer with all there is. */
export interface EndRecord {
  readonly key: string;
  readonly invokedAt: number;
  /** Infinite: it may be done yet. */
  completedAt: number;
}

export interface ValueReadRecord {
  readonly client: string;
  readonly key: string;
  readonly consistency: Consistency;
  readonly invokedAt: number;
  /** Infinite: it failed. */
  completedAt: number;
  /** Undefined: there was none. */
  found: { readonly id: string; readonly version: number } | undefined;
}

/** What clients know of values. Times are steps, the same clock for all. */
export class ValueHistory {
  readonly puts: PutRecord[] = [];
  readonly ends: EndRecord[] = [];
  readonly reads: ValueReadRecord[] = [];
  private steps = 0;

  put(client: string, key: string, id: string, hasEnd: boolean): PutRecord {
    const invokedAt = this.steps++;
    const completedAt = Number.POSITIVE_INFINITY;
    const record: PutRecord = {
      client,
      key,
      id,
      hasEnd,
      invokedAt,
      completedAt,
      outcome: 'pending',
      version: undefined,
    };
    this.puts.push(record);
    return record;
  }

  isPut(record: PutRecord, version: number): void {
    if (record.outcome === 'ok') return;
    Object.assign(record, { outcome: 'ok', version, completedAt: this.steps++ });
  }

  isRefused(record: PutRecord): void {
    Object.assign(record, { outcome: 'refused', completedAt: this.steps++ });
  }

  end(key: string): EndRecord {
    const record = { key, invokedAt: this.steps++, completedAt: Number.POSITIVE_INFINITY };
    this.ends.push(record);
    return record;
  }

  read(client: string, key: string, consistency: Consistency): ValueReadRecord {
    const times = { invokedAt: this.steps++, completedAt: Number.POSITIVE_INFINITY };
    const record: ValueReadRecord = { client, key, consistency, ...times, found: undefined };
    this.reads.push(record);
    return record;
  }

  isOver(record: EndRecord | ValueReadRecord): void {
    record.completedAt = this.steps++;
  }
}

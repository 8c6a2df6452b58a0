import { customerDigest } from '../../../client/customer-digest.js';
import {
  decodeAppendRecord,
  decodeCommit,
  decodeFoldedState,
  decodeStoredValue,
} from '../../../codec/rows.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { customerHash } from '../../../core/hash.js';
import { type FoldedState, knownAppend } from '../../../core/stream/records.js';
import { latin1Text } from '../../../lib/binary/bytes.js';
import { type BackupRow, storeKeyOf, streamOf } from '../../../partition/backup/backup-rows.js';
import { eventsOfRow } from '../../../partition/backup/commit-events.js';
import { parseDigestKey } from '../../../partition/rows/keys.js';
import type { Backup } from '../format/manifest.js';
import { digestOfRow } from './customer-heads.js';
import { mergedRows } from './merged-rows.js';

/** Reads one customer of a chain of format 2 as the histories that `Restore` takes. Each method reads the chain again. */
export class SingleCustomerReader {
  readonly #chain: readonly Backup[];
  readonly #untilMs: number | undefined;
  readonly #empty: CustomerHistory;
  readonly #digest: string;

  constructor(chain: readonly Backup[], customerId: string, untilMs: number | undefined) {
    this.#chain = chain;
    this.#untilMs = untilMs;
    this.#digest = customerDigest(customerId);
    this.#empty = {
      customerId,
      customerHash: customerHash('', customerId),
      customerDigest: Buffer.from(this.#digest, 'hex'),
      removals: [],
      removedAppends: [],
      events: [],
    };
  }

  /** Yields the customer's values, and then its events. */
  async *histories(): AsyncGenerator<CustomerHistory> {
    // With `untilMs`, the truncation rows come after the commits, so they need a separate pass.
    const cuts = new Map<string, FoldedState>();
    for await (const rows of this.#rowsOf('cut', 'value')) {
      for (const row of rows) {
        const { aggregateType: name } = streamOf(row);
        if (row.kind === 'cut') {
          cuts.set(name, decodeFoldedState(row.value));
          continue;
        }
        const { value, version, expiresAtMs } = decodeStoredValue(row.value);
        yield { ...this.#empty, values: [{ name, value, version, expiresAtMs }] };
      }
    }
    for await (const rows of this.#rowsOf('commit'))
      for (const row of rows) yield { ...this.#empty, events: eventsOfRow(row, cuts) };
  }

  /** Yields the customer's append ids. Restore them after its events. */
  async *appendIds(): AsyncGenerator<CustomerHistory> {
    const living = new Set<string>();
    for await (const rows of this.#rowsOf('commit'))
      for (const { value } of rows) living.add(latin1Text(decodeCommit(value).appendId));
    for await (const rows of this.#rowsOf('appendId')) {
      const appends = rows.map((row) => ({
        appendId: parseDigestKey(storeKeyOf(row)).rest,
        ...decodeAppendRecord(row.value),
      }));
      const removedAppends = appends
        .filter(({ appendId, hasNoEvents }) => !hasNoEvents && !living.has(latin1Text(appendId)))
        .map(({ appendId, firstRevision, lastRevision, requestDigest }) => ({
          appendId,
          firstRevision,
          lastRevision,
          requestDigest,
        }));
      const knownAppends = appends.flatMap((append) => knownAppend(append.appendId, append) ?? []);
      if (removedAppends.length > 0) yield { ...this.#empty, removedAppends };
      if (knownAppends.length > 0) yield { ...this.#empty, knownAppends };
    }
  }

  async *#rowsOf(...kinds: BackupRow['kind'][]): AsyncGenerator<BackupRow[]> {
    const { customerHash: hash } = this.#empty;
    const window = { first: hash, last: hash };
    for await (const rows of mergedRows({ chain: this.#chain, untilMs: this.#untilMs, window }))
      yield rows.filter((row) => kinds.includes(row.kind) && digestOfRow(row) === this.#digest);
  }
}

import { decodeAppendRecord, decodeCustomerRecord } from '../../codec/rows.js';
import type { CustomerHistory, KnownAppend } from '../../core/customer-store.js';
import type { Stage } from '../../core/model/stage.js';
import { type CustomerRecord, knownAppend } from '../../core/stream/records.js';
import type { Digest } from '../../ports/digest.js';
import type { Row } from '../partition-scope.js';
import { customerDigest, hashOf, parseCustomerKey, parseDigestKey } from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import type { RowReader } from '../rows/row-reader.js';

/** Append ids in one history; a customer may have any number. */
const IDS_PER_HISTORY = 1000;

interface KnownAppendsOptions {
  /** Appends after this index are left out. */
  lastIndex: number;
  intake: readonly Stage[];
}

/**
 * Picks the append ids that an export needs besides its events: ids without events, and all ids of a customer who has values
 * or a stream with stages. A retry of any other append can be compared with its events (compare-retry.ts), so an export of
 * plain events has one line for each event and nothing else.
 */
export class KnownAppends {
  private readonly digest: Digest;
  private readonly options: KnownAppendsOptions;
  private readonly customers: RowCursor;
  private ofHash: { hash: number; rows: Row[] } | undefined;

  /** @param firstHash no append id has a lower one */
  constructor(
    { rows, digest }: { rows: RowReader; digest: Digest },
    options: KnownAppendsOptions,
    firstHash = 0,
  ) {
    this.digest = digest;
    this.options = options;
    const { start, end } = rows.keys.range;
    this.customers = new RowCursor(
      rows,
      rows.keys.ofHashes('customer', { start: Math.max(start, firstHash), end }),
    );
  }

  /** Reads at least one row, and only rows of one customer. The history is undefined if none of them is needed. */
  async take(appendIds: RowCursor): Promise<{ history: CustomerHistory | undefined; lastKey: Uint8Array }> {
    let lastKey = (await appendIds.peek())!.key;
    const { hash, customerDigest: digest } = parseDigestKey(lastKey);
    const { customerId = '', record } = (await this.customerOf(hash, digest)) ?? {};
    const hasValues = record !== undefined && record.values.length > 0;
    const needsAll = hasValues || this.hasStages(record);
    const isOwn = ({ key }: Row) => hashOf(key) === hash && parseDigestKey(key).customerDigest.equals(digest);
    const knownAppends: KnownAppend[] = [];
    while (knownAppends.length < IDS_PER_HISTORY) {
      const row = await appendIds.nextIf(isOwn);
      if (row === undefined) break;
      lastKey = row.key;
      const append = decodeAppendRecord(row.value);
      if (append.index > this.options.lastIndex || !(needsAll || append.hasNoEvents)) continue;
      const known = knownAppend(parseDigestKey(row.key).rest, append);
      if (known !== undefined)
        knownAppends.push(hasValues || known.hasNoEvents ? known : { ...known, valueVersion: 0 });
    }
    if (knownAppends.length === 0) return { history: undefined, lastKey };
    const named = { customerId, customerHash: hash, customerDigest: digest };
    return { history: { ...named, removals: [], removedAppends: [], events: [], knownAppends }, lastKey };
  }

  private hasStages(record: CustomerRecord | undefined): boolean {
    return this.options.intake.some((stage) =>
      record?.streams.some(({ aggregateType }) => aggregateType === stage.aggregateType),
    );
  }

  private async customerOf(
    hash: number,
    digest: Buffer,
  ): Promise<{ customerId: string; record: CustomerRecord } | undefined> {
    if (this.ofHash?.hash !== hash) {
      this.ofHash = { hash, rows: [] };
      const isReached = ({ key }: Row) => hashOf(key) <= hash;
      for (
        let row = await this.customers.nextIf(isReached);
        row;
        row = await this.customers.nextIf(isReached)
      )
        if (hashOf(row.key) === hash) this.ofHash.rows.push(row);
    }
    for (const { key, value } of this.ofHash.rows) {
      const { space, customerId } = parseCustomerKey(key)!;
      if (digest.equals(customerDigest(this.digest, space, customerId)))
        return { customerId, record: decodeCustomerRecord(value) };
    }
    return undefined;
  }
}

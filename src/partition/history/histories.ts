import { decodeExportCursor, type ExportCursor } from '../../codec/export-cursor.js';
import { decodeCommit } from '../../codec/rows.js';
import type { SnapshotPiece } from '../../core/cluster-admin.js';
import type { CustomerHistory, ExportChunk } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Model } from '../../core/model/model.js';
import type { AppendEntry, RestoreEntry } from '../../core/stream/log-entry.js';
import { customerAddress, hashAfterSlot } from '../rows/keys.js';
import type { Outcome } from '../write/outcome.js';
import { exportHistories, type HistorySource, livingCustomer } from './export-history.js';
import { type RestoredCounts, restoreHistory } from './restore-history.js';
import { restoreValues } from './restore-values.js';
import { type SnapshotOptions, snapshotHistories } from './snapshot-history.js';

export interface RestoreContext {
  stampedAtMs: number;
  principal: string;
  /** As in RestoreOptions. */
  keepsAudits: boolean;
  keepsImportMarks: boolean;
  keepsVersions: boolean;
  propose: (entry: RestoreEntry | AppendEntry) => Promise<Outcome>;
  /** Resolves when all that was committed before the call can be read. */
  caughtUp: () => Promise<unknown>;
}

interface HistoriesEnvironment {
  model: Model;
  featureLevel: () => number;
}

/** What is stored of a partition's customers, taken out and put in as it is. */
export class Histories {
  private readonly source: HistorySource;
  private readonly environment: HistoriesEnvironment;

  constructor(source: HistorySource, environment: HistoriesEnvironment) {
    this.source = source;
    this.environment = environment;
  }

  /** Of one customer, or of all. @param lastIndex commits after it are left out */
  export(customerId: string | undefined, after: Uint8Array, lastIndex: number): AsyncIterable<ExportChunk> {
    const cursor = after.length === 0 ? undefined : decodeExportCursor(after);
    // That of another partition says only that all of this one is wanted.
    const start = cursor?.partition === this.source.partition ? cursor : undefined;
    if (start !== undefined) this.checkPlaces(start);
    const { model, featureLevel } = this.environment;
    // Until the upgrade an export has only lines that the older release can import.
    const hasKnownAppends = featureLevel() >= FEATURE_LEVELS.keptVersions;
    return exportHistories(this.source, {
      lastIndex,
      customerId,
      start,
      hasKnownAppends,
      intake: model.intake,
    });
  }

  /** As of one moment, and only what is new if that is wanted. */
  snapshot(options: SnapshotOptions): AsyncIterable<SnapshotPiece> {
    return snapshotHistories(this.source, options);
  }

  async restore(history: CustomerHistory, context: RestoreContext): Promise<RestoredCounts> {
    const customerId = history.customerId || (await this.livingCustomerOf(history, context));
    const result = await this.restoreAs(customerId, history, context);
    if (customerId !== '') return { ...result, ...(await this.restoreValues(history, context)) };
    // An append may have come between the look and the removal, which must not be held against it.
    const appended = await this.livingCustomerOf(history, context);
    return appended === '' ? result : await this.restoreAs(appended, history, context);
  }

  private async restoreValues(
    { customerId, customerHash, values = [], revivesValues = false }: CustomerHistory,
    context: RestoreContext,
  ): Promise<Partial<RestoredCounts>> {
    if (values.length === 0) return {};
    const address = customerAddress('', customerId, customerHash);
    return await restoreValues(address, values, { ...context, revivesValues, rows: this.source.rows });
  }

  /** Whoever was removed elsewhere may live here: then the id is known after all. Empty: nobody does. */
  private async livingCustomerOf(
    { customerHash, customerDigest }: CustomerHistory,
    { caughtUp }: RestoreContext,
  ): Promise<string> {
    await caughtUp();
    return (await livingCustomer(this.source, customerHash, customerDigest))?.customerId ?? '';
  }

  private restoreAs(
    customerId: string,
    history: CustomerHistory,
    context: RestoreContext,
  ): Promise<RestoredCounts> {
    const { storage, keys, digest } = this.source;
    const address = customerAddress('', customerId, history.customerHash);
    return restoreHistory(
      { ...history, customerId },
      {
        ...{ ...context, digest },
        commitAt: (aggregateType, firstRevision) => {
          const row = storage.getSync(keys.commit(address, aggregateType, firstRevision));
          return row === undefined ? undefined : decodeCommit(row);
        },
      },
    );
  }

  /** One of a store that is divided otherwise would leave customers out. */
  private checkPlaces({ commit, tombstone, value, appendId }: ExportCursor): void {
    const { start, end } = this.source.keys.range;
    const isFrom = (place: Uint8Array) => place.length === 0 || (hashAfterSlot(place) ?? -1) >= start;
    // Removals and values may be done further than events, and the partition have been split in between.
    if ([commit, tombstone, value, appendId].every(isFrom) && (hashAfterSlot(commit) ?? 0) < end) return;
    const { partition } = this.source;
    const message = `\`after\` is no cursor of partition ${partition} of this cluster; begin the export anew without it`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
}

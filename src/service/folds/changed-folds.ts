import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import { hasNewFolds, type RecordedFolds, sameVersionIn } from '../../core/cluster/recorded-folds.js';
import { RingfoldError } from '../../core/errors.js';
import { type ChangedFold, changedFoldText } from '../../core/fold-problems.js';
import { authorStateVersion } from '../../core/model/built-in-versions.js';
import { changedEvents } from '../../core/model/fold-fingerprints.js';
import type { Model } from '../../core/model/model.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';

/** Notices folds that were changed without a new `stateVersion`, by comparing the node's model with the cluster record. */
export class ChangedFolds {
  readonly #own: readonly RecordedFolds[];
  readonly #catalog: Catalog;
  readonly #logger: Logger;
  readonly #loggedAggregates = new Set<string>();
  /** The last record that needed no proposal. */
  #complete: ClusterRecord | undefined;
  #isProposing = false;

  constructor({ aggregates }: Model, catalog: Catalog, logger: Logger) {
    this.#own = aggregates.flatMap(({ type, stateVersion, foldFingerprints }) =>
      foldFingerprints ? { aggregate: type, stateVersion, ...foldFingerprints } : [],
    );
    this.#catalog = catalog;
    this.#logger = logger;
  }

  get status(): ChangedFold[] {
    return this.#own.flatMap((own) => {
      const recorded = sameVersionIn(this.#catalog.record?.folds ?? [], own);
      if (recorded === undefined) return [];
      const isInitialChanged = recorded.initial !== own.initial;
      const events = changedEvents(recorded, own);
      if (!isInitialChanged && events.length === 0) return [];
      return { aggregate: own.aggregate, stateVersion: authorStateVersion(own), isInitialChanged, events };
    });
  }

  /** Logs each change once, and records new folds. Call it at intervals. */
  poll(): void {
    const { record } = this.#catalog;
    if (record === undefined || record === this.#complete) return;
    for (const change of this.status) {
      const { aggregate } = change;
      if (!this.#loggedAggregates.has(aggregate)) this.#logger.warn({ aggregate }, changedFoldText(change));
      this.#loggedAggregates.add(aggregate);
    }
    if (!hasNewFolds(record.folds ?? [], this.#own)) this.#complete = record;
    else if (!this.#isProposing) void this.#propose();
  }

  async #propose(): Promise<void> {
    this.#isProposing = true;
    try {
      await this.#catalog.propose({ kind: 'record_folds', folds: this.#own });
    } catch (thrown) {
      this.#logger.debug({}, `the model's folds are not recorded yet: ${RingfoldError.from(thrown).message}`);
    } finally {
      this.#isProposing = false;
    }
  }
}

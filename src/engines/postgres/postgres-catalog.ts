import { applyClusterCommand } from '../../core/cluster/apply-command.js';
import type { ClusterRecord, Member } from '../../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../core/cluster/commands.js';
import { RingfoldError } from '../../core/errors.js';
import { checkFeatureLevel } from '../../core/feature-levels.js';
import { markOf } from '../../core/stream/term-marks.js';
import type { Cancel } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Random } from '../../ports/random.js';
import type { ClusterTables, StoredRecord } from './cluster-tables.js';

export interface PostgresCatalogOptions {
  tables: ClusterTables;
  random: Random;
  /** Resolves when this node has read the database after the call. */
  refresh(): Promise<void>;
  /** Asks the other nodes to read the database too. */
  nudge(): Promise<void>;
}

/** The retry limit for conflicting updates of the record. */
const ATTEMPTS_MAX = 100;

/** The cluster's record: its row in the database, with the nodes that have leases as its members. */
export class PostgresCatalog implements Catalog {
  readonly clusterId: string;
  /**
   * The record as listeners see it. Its index is a local counter, which never falls even if the database loses commits.
   */
  private published: ClusterRecord | undefined;
  private highestLevel: number;
  private stored: StoredRecord;
  private readonly options: PostgresCatalogOptions;
  private readonly listeners = new Set<(record: ClusterRecord) => void>();

  constructor(stored: StoredRecord, options: PostgresCatalogOptions) {
    this.stored = stored;
    this.clusterId = stored.record.clusterId;
    this.highestLevel = stored.record.featureLevel;
    this.options = options;
  }

  get record(): ClusterRecord | undefined {
    return this.published;
  }

  get featureLevel(): number {
    return this.highestLevel;
  }

  /** It is known before the node is a member. */
  get recordedModel(): ClusterRecord['model'] {
    return this.stored.record.model;
  }

  /** The mark of the stored record that this node knows. */
  get mark(): number {
    return this.stored.mark;
  }

  follow(listener: (record: ClusterRecord) => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Publishes the record and members that a poll has read. `changed` is undefined if the record is unchanged. */
  learn(changed: StoredRecord | undefined, members: readonly Member[]): void {
    if (changed === undefined && members === this.published?.members) return;
    this.stored = changed ?? this.stored;
    this.highestLevel = Math.max(this.highestLevel, this.stored.record.featureLevel);
    this.published = { ...this.stored.record, index: (this.published?.index ?? 0) + 1, members };
    for (const listener of this.listeners) listener(this.published);
  }

  async propose(command: ClusterCommand): Promise<number> {
    const { tables, random, refresh, nudge } = this.options;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      await refresh();
      const { mark, record: before } = this.stored;
      const { record, outcome } = applyClusterCommand(this.record, command, before.index + 1);
      if (outcome.kind === 'refused') throw outcome.error;
      if (record === this.record) return record!.index;
      const after = { mark: markOf(random.uuid()), record: { ...record!, members: [] } };
      if (!(await tables.replaceRecord(mark, after))) continue;
      await Promise.all([refresh(), nudge()]);
      return this.record!.index;
    }
    throw new RingfoldError('UNAVAILABLE', "other changes of the cluster's record came first; try again");
  }

  async requireLevel(needed: number, what: string): Promise<void> {
    if (this.featureLevel < needed) await this.options.refresh();
    checkFeatureLevel(this.featureLevel, needed, what);
  }

  async confirmRefusal(error: unknown): Promise<unknown> {
    const needed = error instanceof RingfoldError ? error.details.neededFeatureLevel : undefined;
    if (needed === undefined) return error;
    await this.options.refresh();
    if (this.featureLevel < Number(needed)) return error;
    return new RingfoldError(
      'UNAVAILABLE',
      `a node has only now learned of feature level ${needed}; try again`,
    );
  }
}

import { decodeReplicaState, encodeMark } from '../../../codec/replica-rows.js';
import {
  decodeApplied,
  decodeQuarantine,
  decodeStoredValue,
  decodeVersionOffset,
  encodeApplied,
  encodeVersionOffset,
} from '../../../codec/rows.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';
import type { RecoveredPartition } from '../../../core/recovery-report.js';
import { removedValueVersion } from '../../../core/stream/records.js';
import { INDEXES_SKIPPED } from '../../../core/stream/term-marks.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import { customerAddress, parseStreamKey, SlotKeys } from '../../../partition/rows/keys.js';
import { cellOf, HASHED_KINDS, kindsWhere, type RowKind } from '../../../partition/rows/row-kinds.js';
import { partitionOf } from '../group-ids.js';
import { CheckpointRecovery } from './checkpoint-recovery.js';
import { countEvents, diagnoseCustomer } from './diagnose-customer.js';
import { type CustomerEvidence, customersOf } from './intact-customer-rows.js';
import { repairCustomer } from './repair-customer.js';
import { reportCustomerDamage } from './report-customer-damage.js';
import type { FoundReplica } from './store-layout.js';
import { decodeIntact, type Recovery } from './store-under-recovery.js';

/**
 * Returns the index at which a recovered log continues. It is a multiple of `INDEXES_SKIPPED`, so that a later recovery
 * does not mistake the jump for lost entries.
 */
export function indexAfterJump(highestIndex: number): number {
  return (Math.floor(highestIndex / INDEXES_SKIPPED) + 2) * INDEXES_SKIPPED;
}

/** How far a restore has filled a partition. */
type Restored = 'partly' | 'wholly' | undefined;

/** Checks and repairs one partition. */
export class PartitionRecovery {
  private readonly recovery: Recovery;
  private readonly number: number;
  private readonly keys: SlotKeys;
  private readonly useless = new Map<RowKind, number>();
  /** The number of indexes found in rows, per block of `INDEXES_SKIPPED` indexes. The first block is 1. */
  private readonly seen = new Map<number, number>();
  private highestIndex = 0;
  /** The highest version of a value that is ahead of the log. Only a restore or an import stores such versions. */
  private highestVersion = 0;
  /** After a split, some entries of the log belong to customers of another partition. */
  private readonly wasSplit: boolean;
  private readonly restored: Restored;
  /** The highest term found in rows. */
  private term = 0;

  /** @param range the range since a split. Rows outside it are leftovers. */
  constructor(
    recovery: Recovery,
    { group, slot, ...rows }: FoundReplica,
    range: KeyRange | undefined,
    restored: Restored,
  ) {
    this.restored = restored;
    this.recovery = recovery;
    this.number = partitionOf(group);
    this.keys = new SlotKeys(slot);
    this.keys.range = range ?? this.keys.range;
    this.wasSplit = range !== undefined;
    // Start from the split or the log's start, because all earlier entries may belong to customers that a split moved.
    this.highestIndex = Math.max(rows.range.value?.index ?? 0, rows.state.value?.logStart.index ?? 0);
  }

  /**
   * @param isSuspect the whole store is damaged, so this partition may have lost rows without a trace
   * @param mark is stored if the partition is repaired, so that no earlier backup is continued
   */
  async run(isSuspect: boolean, mark: number): Promise<RecoveredPartition> {
    const { recovery, keys, number: partition } = this;
    const { log } = recovery;
    const before = { problems: log.problems, customers: recovery.customers, events: recovery.events };
    const quarantine = await recovery.read(keys.quarantine(), decodeQuarantine);
    if (quarantine.value !== undefined || quarantine.isDamaged)
      log.warning(
        this.where,
        `it was taken out of service: ${quarantine.value?.reason ?? 'the reason cannot be read'}`,
      );
    const recordUseless = (kind: RowKind, key: Uint8Array) => {
      this.useless.set(kind, (this.useless.get(kind) ?? 0) + 1);
      recovery.delete(key);
    };
    if (this.restored === 'partly') await this.checkPartlyRestored(recordUseless);
    else
      for await (const customer of customersOf(recovery, keys, recordUseless))
        await this.recoverCustomer(customer);
    // These rows do not affect the diagnosis, but a damaged one would still fail its reader.
    for (const kind of kindsWhere('recover', 'kept', 'rebuilt'))
      for await (const page of recovery.pages(keys.all(kind)))
        for (const { key, damaged } of page) if (damaged) recordUseless(kind, key);
    const checkpoints = new CheckpointRecovery(recovery, keys, this.where);
    await checkpoints.check();
    await this.checkLeftovers();
    await this.checkApplied();
    this.countMissingEntries();
    for (const [kind, count] of [...this.useless].toSorted()) {
      const rows = count === 1 ? `a ${kind} row is damaged` : `${count} ${kind} rows are damaged`;
      if (kind === 'cut') log.damage(this.where, `${rows}; states are counted from the events that are left`);
      else if (cellOf(kind, 'recover') === 'rebuilt')
        log.warning(this.where, `${rows}; nothing is lost with that`);
      else log.damage(this.where, rows);
    }
    const isDamaged = log.problems > before.problems;
    if (isDamaged || isSuspect) await this.repair(checkpoints, mark);
    const repaired = recovery.parts.acceptsLoss ? 'recovered' : 'damaged';
    return {
      partition,
      state: isDamaged ? repaired : 'healthy',
      customers: recovery.customers - before.customers,
      events: recovery.events - before.events,
    };
  }

  /** Deletes the damaged rows of a partly restored partition. Nothing is lost: the restore writes all rows again. */
  private async checkPartlyRestored(recordUseless: (kind: RowKind, key: Uint8Array) => void): Promise<void> {
    const { recovery, keys } = this;
    recovery.log.note(
      this.where,
      'its restore is not finished: start the node, and run `ringfold restore` again',
    );
    for (const kind of kindsWhere('recover', 'judged'))
      for await (const page of recovery.pages(keys.all(kind)))
        for (const { key, damaged } of page) if (damaged) recordUseless(kind, key);
  }

  /** Deletes damaged rows among those that a split left behind. The node's own cleanup would stop at them. */
  private async checkLeftovers(): Promise<void> {
    const { recovery, keys } = this;
    const { start, end } = keys.range;
    const left = [
      { start: 0, end: start },
      { start: end, end: HASH_SPACE_SIZE },
    ];
    let damaged = 0;
    for (const range of left.filter((one) => one.end > one.start))
      for (const kind of HASHED_KINDS)
        for await (const page of recovery.pages(keys.ofHashes(kind, range))) {
          for (const row of page.filter((one) => one.damaged)) {
            recovery.delete(row.key);
            damaged++;
          }
        }
    if (damaged > 0)
      recovery.log.warning(
        this.where,
        `rows that a split has left over are damaged: ${damaged}; nothing is lost`,
      );
  }

  private get where(): string {
    return `partition ${this.number}`;
  }

  private async recoverCustomer(evidence: CustomerEvidence): Promise<void> {
    const { recovery } = this;
    this.recordIndexes(evidence);
    this.recordVersions(evidence);
    const diagnosis = diagnoseCustomer(evidence);
    reportCustomerDamage(diagnosis, this.number, recovery.log);
    const events = diagnosis.streams.reduce((sum, { kept }) => sum + countEvents(kept), 0);
    recovery.events += events;
    if (events > 0) recovery.customers++;
    await repairCustomer(recovery, diagnosis, this.keys);
  }

  /** Counts the log indexes in a customer's rows. An entry's rows belong to one customer, so none is counted twice. */
  private recordIndexes({ commits, appends, tombstone }: CustomerEvidence): void {
    const indexes = new Set<number>();
    for (const ofStream of commits.values()) for (const { index } of ofStream) indexes.add(index);
    for (const { record } of appends) indexes.add(record.index);
    for (const { index } of [...(tombstone?.streams ?? []), ...(tombstone?.cuts ?? [])]) indexes.add(index);
    for (const index of indexes) {
      const stretch = Math.ceil(index / INDEXES_SKIPPED);
      this.seen.set(stretch, (this.seen.get(stretch) ?? 0) + 1);
      this.highestIndex = Math.max(this.highestIndex, index);
    }
  }

  private recordVersions({ values, appends, tombstone }: CustomerEvidence): void {
    const raise = (version: number, index: number) => {
      if (version > index) this.highestVersion = Math.max(this.highestVersion, version);
    };
    for (const { head, index } of values.values()) raise(head.version, index);
    for (const { record } of appends) raise(record.valueVersion ?? 0, record.index);
    raise(removedValueVersion(tombstone), tombstone?.customerRemovedIndex ?? 0);
  }

  /** Rebuilds a lost offset of value versions, so that new versions are above all that were given out. */
  private async repairVersions(): Promise<void> {
    const { recovery, keys, highestVersion } = this;
    await recovery.flush();
    const { value: offset = 0 } = await recovery.read(keys.valueVersions(), decodeVersionOffset);
    if (highestVersion > this.highestIndex + offset)
      recovery.put(keys.valueVersions(), encodeVersionOffset(highestVersion));
  }

  private async checkApplied(): Promise<void> {
    const { recovery, keys, highestIndex } = this;
    const { value: applied, isDamaged } = await recovery.read(keys.applied(), decodeApplied);
    const { value: state } = await recovery.read(keys.replicaState(), decodeReplicaState);
    this.term = Math.max(applied?.term ?? 0, state?.hardState.term ?? 0);
    this.highestIndex = Math.max(highestIndex, applied?.index ?? 0);
    if (isDamaged || (applied?.index ?? 0) < highestIndex)
      recovery.log.warning(
        this.where,
        `how far its log was applied is not known; there are rows up to index ${highestIndex}`,
      );
  }

  /**
   * Counts entries that left no rows. All rows of an entry are written in one batch, so this happens only when batches
   * are missing. (A superseded removal and the deletion of an expired value leave no rows either.) Losses before the
   * last jump were reported at that time. Nothing can be counted in a partition that was split or restored.
   */
  private countMissingEntries(): void {
    const { log } = this.recovery;
    if (log.lost.batches === undefined || this.wasSplit || this.restored !== undefined) return;
    let stretch = Math.floor(this.highestIndex / INDEXES_SKIPPED);
    const inLast = (this.highestIndex % INDEXES_SKIPPED) - (this.seen.get(stretch + 1) ?? 0);
    // Each term begins with an entry that leaves no row, and a lone node leads every term. `repair` rounds the term up,
    // so its remainder is the number of terms since the jump.
    let missing = inLast - (this.term % INDEXES_SKIPPED);
    for (let seen = this.seen.get(stretch); seen; seen = this.seen.get(--stretch))
      missing += INDEXES_SKIPPED - seen;
    if (missing <= 0) return;
    log.lose('logEntries', missing);
    const entries = missing === 1 ? '1 append or removal' : `${missing} appends or removals`;
    log.damage(this.where, `nothing but the place in the log is left of ${entries}`);
  }

  private async repair(checkpoints: CheckpointRecovery, mark: number): Promise<void> {
    const { recovery, keys } = this;
    await checkpoints.repair();
    // Delete all rows that the node can rebuild. It is not worth finding out which were derived from lost rows.
    for (const kind of kindsWhere('recover', 'rebuilt'))
      for await (const page of recovery.pages(keys.all(kind)))
        for (const { key } of page) recovery.delete(key);
    // Every value that expires needs an expiry row.
    for await (const page of recovery.pages(keys.all('value'))) {
      for (const row of page) {
        const place = parseStreamKey(row.key);
        const { expiresAtMs = 0 } = decodeIntact(row, decodeStoredValue) ?? {};
        if (place === undefined || expiresAtMs === 0) continue;
        const address = customerAddress(place.space, place.customerId, place.hash);
        recovery.put(keys.expiry(address, place.aggregateType, expiresAtMs), NO_BYTES);
      }
    }
    await this.repairVersions();
    recovery.delete(keys.quarantine());
    const term = (Math.floor(this.term / INDEXES_SKIPPED) + 1) * INDEXES_SKIPPED;
    const index = indexAfterJump(this.highestIndex);
    recovery.put(keys.applied(), encodeApplied({ index, term }));
    recovery.put(keys.mark(index), encodeMark(mark));
    await recovery.flush();
  }
}

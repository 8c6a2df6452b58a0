import { RingfoldError } from '../../../src/core/errors.js';
import type { AppendEntry, LogEntry, RemoveEntry, SplitEntry } from '../../../src/core/stream/log-entry.js';
import { latin1Text } from '../../../src/lib/binary/bytes.js';
import type { Partition } from '../../../src/partition/partition.js';
import type { Outcome } from '../../../src/partition/write/outcome.js';
import type { PartitionLog } from '../../../src/ports/partition-log.js';
import { checkOneHolder } from '../checkers/unique-keys.js';
import { type IndexedKey, keysAfter } from './holders.js';
import type { KeyWrite, Surroundings } from './surroundings.js';

type Log = PartitionLog<LogEntry, Outcome>;

/** The moments that faults and callers aim at. `nodeId` is the partition's leader. */
export interface LogMoments {
  writeOffered(nodeId: string): void;
  splitOffered(entry: SplitEntry, partition: Partition, nodeId: string): void;
  /** The leader has applied a split, and these writes follow it in the log. */
  splitOvertook(writes: readonly KeyWrite[]): void;
}

/**
 * Fills the oracle from the partitions' logs. A write takes effect when the first replica applies it, as in
 * readings/applied-writes.ts. So the oracle also has the writes whose callers got no answer.
 */
export class LogWatcher {
  readonly #surroundings: Surroundings;
  readonly #moments: LogMoments;
  /** A partition that is split off continues its parent's indexes, so a customer's indexes only grow. */
  readonly #lastIndexes = new Map<string, number>();
  /** The unanswered writes of each log. A log outlives its partition when a snapshot replaces that. */
  readonly #offered = new Map<Log, KeyWrite[]>();

  constructor(surroundings: Surroundings, moments: LogMoments) {
    this.#surroundings = surroundings;
    this.#moments = moments;
  }

  /** Call it for each partition of each node, before it has a log. */
  watch(partition: Partition, nodeId: string): void {
    const { machine } = partition;
    const [attach, apply] = [partition.attach.bind(partition), machine.apply.bind(machine)];
    partition.attach = (log) => {
      if (!this.#offered.has(log)) this.#watchOffers(log, partition, nodeId);
      attach(log);
    };
    machine.apply = (entry, index, batch) => {
      const outcome = apply(entry, index, batch);
      try {
        if (outcome.kind === 'split' && outcome.isApplied) this.#split(partition.copy.log);
        if (entry.kind === 'append' || entry.kind === 'remove') this.#applied(entry, index, outcome);
      } catch (violation) {
        // A node would take it for an error of its own.
        this.#surroundings.network.time.fail(violation);
      }
      return outcome;
    };
  }

  #watchOffers(log: Log, partition: Partition, nodeId: string): void {
    const offered: KeyWrite[] = [];
    this.#offered.set(log, offered);
    const [propose, proposeAll] = [log.propose.bind(log), log.proposeAll.bind(log)];
    log.propose = (entry, options) => {
      if (entry.kind === 'split') this.#moments.splitOffered(entry, partition, nodeId);
      return propose(entry, options);
    };
    log.proposeAll = (entries, options) => {
      const proposed = proposeAll(entries, options);
      for (const [at, entry] of entries.entries()) {
        const write = entry.kind === 'append' && log.tenure !== undefined && this.#writeOf(entry);
        if (!write || !this.#addsKey(write)) continue;
        offered.push(write);
        write.offeredCount++;
        write.onOffered?.();
        this.#moments.writeOffered(nodeId);
        void proposed.then((outcomes) => {
          offered.splice(offered.indexOf(write), 1);
          write.offeredCount--;
          const outcome = outcomes[at];
          if (outcome instanceof RingfoldError && outcome.code === 'UNAVAILABLE')
            this.#surroundings.counts['offered entry with an unknown fate']++;
        });
      }
      return proposed;
    };
  }

  #writeOf({ appendId }: AppendEntry): KeyWrite | undefined {
    return this.#surroundings.writes.get(latin1Text(appendId));
  }

  #addsKey({ customerId, events, storedAtMs }: KeyWrite): boolean {
    const { holders } = this.#surroundings;
    return (
      storedAtMs === undefined && keysAfter([], events).some((key) => holders.holderOf(key) !== customerId)
    );
  }

  #split(log: Log): void {
    const undecided = this.#offered.get(log)!.filter((write) => write.storedAtMs === undefined);
    if (undecided.length === 0) return;
    this.#surroundings.counts['split with an offered entry']++;
    this.#moments.splitOvertook(undecided);
  }

  #applied(entry: AppendEntry | RemoveEntry, index: number, outcome: Outcome): void {
    const { customerId } = entry;
    const { holders, counts, network } = this.#surroundings;
    if (outcome.kind === 'refused' || index <= (this.#lastIndexes.get(customerId) ?? 0)) return;
    this.#lastIndexes.set(customerId, index);
    const before = holders.keysOf(customerId);
    if (entry.kind === 'remove') {
      const kept = before.filter((key) => key.index !== (entry.aggregateType ?? key.index));
      counts['key freed by a removal'] += this.#set(customerId, kept).freed.length;
      return;
    }
    const write = this.#writeOf(entry);
    if (write === undefined || (outcome.kind === 'appended' && outcome.repeated)) return;
    write.storedAtMs = network.time.nowMs;
    const { taken, freed } = this.#set(customerId, keysAfter(before, write.events));
    counts['key taken'] += taken.length;
    counts['key freed by an event'] += freed.length;
    if (taken.length > 1) counts['write that took several keys']++;
    if (new Set(taken.map((key) => key.index)).size > 1)
      counts['write that took keys in several aggregates']++;
  }

  #set(customerId: string, keys: readonly IndexedKey[]) {
    const { holders, network } = this.#surroundings;
    const change = holders.set(customerId, keys, network.time.nowMs);
    for (const { index, key } of change.freed) network.trace.tell(customerId, 'frees', `${index} ${key}`);
    for (const taken of change.taken) {
      network.trace.tell(customerId, 'takes', `${taken.index} ${taken.key}`);
      checkOneHolder(holders, taken);
    }
    return change;
  }
}

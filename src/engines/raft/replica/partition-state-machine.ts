import { decodeLogEntry, encodeLogEntry, logEntrySizeBytes } from '../../../codec/log-entry.js';
import type { RingfoldError } from '../../../core/errors.js';
import type { LogEntry } from '../../../core/stream/log-entry.js';
import type { Partition } from '../../../partition/partition.js';
import type { Outcome } from '../../../partition/write/outcome.js';
import type { PartitionLog } from '../../../ports/partition-log.js';
import type { CommandCodec } from './command.js';
import type { ReplicatedMachine } from './replica.js';

const CODEC: CommandCodec<LogEntry> = {
  encode: encodeLogEntry,
  decode: decodeLogEntry,
  sizeBytes: logEntrySizeBytes,
};

/** Adapts a partition to the state machine of a Raft group. */
export class PartitionMachine implements ReplicatedMachine<LogEntry, Outcome> {
  readonly codec = CODEC;
  readonly waitingMax: number;
  readonly partition: Partition;

  constructor(partition: Partition, waitingMax: number) {
    this.partition = partition;
    this.waitingMax = waitingMax;
  }

  get keys() {
    return this.partition.keys;
  }

  get machine() {
    return this.partition.machine;
  }

  /** Followers must not lag during a split, because the new partition cannot serve until they have applied it. */
  get mayLag(): boolean {
    return this.partition.splitting.copy === undefined;
  }

  get quarantine(): RingfoldError | undefined {
    return this.partition.quarantine;
  }

  attach(log: PartitionLog<LogEntry, Outcome>): void {
    this.partition.attach(log);
  }

  reportDamage(error: RingfoldError): RingfoldError {
    return this.partition.reportDamage(error);
  }

  endSplitCopy(): number {
    return this.partition.splitting.end();
  }

  retire(error: RingfoldError): void {
    this.partition.retire(error);
  }
}

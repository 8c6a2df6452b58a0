import {
  decodeClusterCommand,
  decodeClusterRecord,
  encodeClusterCommand,
  encodeClusterRecord,
} from '../../../codec/cluster-record.js';
import { applyClusterCommand, type ClusterCommandOutcome } from '../../../core/cluster/apply-command.js';
import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SlotKeys } from '../../../partition/rows/keys.js';
import type { PartitionLog, StateMachine } from '../../../ports/partition-log.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import type { CommandCodec } from '../replica/command.js';
import type { ReplicatedMachine } from '../replica/replica.js';

/** The most commands that may wait in the cluster group's mailbox. Operators and failure detectors produce few. */
const WAITING_MAX = 1000;

const CODEC: CommandCodec<ClusterCommand> = {
  encode: encodeClusterCommand,
  decode: decodeClusterCommand,
  sizeBytes: () => 200,
};

/** The state machine of the cluster group. It stores the cluster record in one row. */
export class ClusterState implements ReplicatedMachine<ClusterCommand, ClusterCommandOutcome> {
  readonly codec = CODEC;
  readonly waitingMax = WAITING_MAX;
  readonly machine: StateMachine<ClusterCommand, ClusterCommandOutcome>;
  quarantine: RingfoldError | undefined;
  readonly keys: SlotKeys;
  private readonly onRecord: (record: ClusterRecord) => void;
  private current: ClusterRecord | undefined;
  private staged: ClusterRecord | undefined;
  private sealed: ClusterRecord | undefined;
  private attachedLog: PartitionLog<ClusterCommand, ClusterCommandOutcome> | undefined;

  /** @throws STORAGE_FAILED when the record cannot be read */
  constructor(storage: Storage, keys: SlotKeys, onRecord: (record: ClusterRecord) => void) {
    this.keys = keys;
    this.onRecord = onRecord;
    try {
      const row = storage.getSync(keys.record());
      this.current = row === undefined ? undefined : decodeClusterRecord(row);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Rethrow a failed read: the record may be intact, so the node must not continue without it.
      if (error.code !== 'STORAGE_DAMAGED') throw error;
      this.quarantine = error;
    }
    this.staged = this.current;
    this.sealed = this.current;
    this.machine = {
      stoppedBy: undefined,
      apply: (command, index, batch) => this.apply(command, index, batch),
      seal: () => {
        this.sealed = this.staged;
      },
      publish: () => this.publish(),
      discard: () => {
        this.staged = this.current;
        this.sealed = this.current;
      },
    };
  }

  /** Undefined until the node has received the record. */
  get record(): ClusterRecord | undefined {
    return this.current;
  }

  get log(): PartitionLog<ClusterCommand, ClusterCommandOutcome> | undefined {
    return this.attachedLog;
  }

  attach(log: PartitionLog<ClusterCommand, ClusterCommandOutcome>): void {
    this.attachedLog = log;
  }

  reportDamage(error: RingfoldError): RingfoldError {
    this.quarantine ??= error;
    return this.quarantine;
  }

  endSplitCopy(): number {
    return 0;
  }

  retire(): void {
    this.attachedLog = undefined;
  }

  private apply(command: ClusterCommand, index: number, batch: RowBatch): ClusterCommandOutcome {
    const { record, outcome } = applyClusterCommand(this.staged, command, index);
    if (record !== undefined && record !== this.staged)
      batch.put(this.keys.record(), encodeClusterRecord(record));
    this.staged = record;
    return outcome;
  }

  private publish(): void {
    if (this.sealed === undefined || this.sealed === this.current) return;
    this.current = this.sealed;
    this.onRecord(this.current);
  }
}

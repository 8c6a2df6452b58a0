import { CheckedStorage } from '../../../src/adapters/checked-storage.js';
import { LoggedStorage } from '../../../src/adapters/logged-storage.js';
import { MemoryLogFiles } from '../../../src/adapters/memory/memory-log-files.js';
import { encodeConfiguration } from '../../../src/codec/replica-rows.js';
import { encodeApplied } from '../../../src/codec/rows.js';
import { RingfoldError } from '../../../src/core/errors.js';
import type { GroupMessage, ReplicaFailure } from '../../../src/core/raft/frame.js';
import type { Configuration, Message, MessageBody, SnapshotMetadata } from '../../../src/core/raft/types.js';
import { BackgroundWriter } from '../../../src/engines/raft/commit/background-writer.js';
import { GroupCommit } from '../../../src/engines/raft/commit/group-commit.js';
import { OutgoingFrames } from '../../../src/engines/raft/commit/outgoing-frames.js';
import { ReadRounds } from '../../../src/engines/raft/commit/read-index-rounds.js';
import type { Command, CommandCodec } from '../../../src/engines/raft/replica/command.js';
import { RaftTiming } from '../../../src/engines/raft/replica/raft-timing.js';
import { RemovedReplicaDetector } from '../../../src/engines/raft/replica/removed-replica-detector.js';
import type { Replica, ReplicatedMachine } from '../../../src/engines/raft/replica/replica.js';
import { ReplicaMessages } from '../../../src/engines/raft/replica/replica-messages.js';
import { Replicas } from '../../../src/engines/raft/replica/replicas.js';
import { SlotRegistry } from '../../../src/engines/raft/replica/slot-registry.js';
import { utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { SlotKeys } from '../../../src/partition/rows/keys.js';
import { SLOT_KINDS } from '../../../src/partition/rows/row-kinds.js';
import type { LogFiles } from '../../../src/ports/log-files.js';
import type { RowBatch, Storage } from '../../../src/ports/storage.js';
import { CrashStore } from '../../support/crash-store.js';
import { knownCluster } from '../../support/known-cluster.js';
import { ManualClock } from '../../support/manual-clock.js';
import { nobody } from '../../support/nobody.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { seededRandom } from '../../support/seeds.js';
import { waitUntil } from '../../support/wait-until.js';

const NO_OLD_REPLICAS = { hasLostWrites: false, isOld: () => false, isKept: () => false };

/** The group, the leader of it elsewhere, and its term. */
export const GROUP = 1;
const LEADER = { id: 1, nodeId: 'other' };
const TERM = 3;
const ROWS_MAX = 1000;

const CODEC: CommandCodec<string> = {
  encode: utf8Bytes,
  decode: utf8Text,
  sizeBytes: ({ length }) => length,
};

/** Takes commands, and keeps nothing of them but what it was told. */
export class Words implements ReplicatedMachine<string, string> {
  readonly codec = CODEC;
  readonly waitingMax = 10;
  mayLag = false;
  quarantine: RingfoldError | undefined;
  retiredBy: RingfoldError | undefined;
  readonly keys: SlotKeys;
  readonly machine = {
    stoppedBy: undefined,
    apply: (word: string) => word,
    seal: () => undefined,
    publish: () => undefined,
    discard: () => undefined,
  };

  constructor(slot: number) {
    this.keys = new SlotKeys(slot);
  }

  attach(): void {}

  reportDamage(error: RingfoldError): RingfoldError {
    this.quarantine = error;
    return error;
  }

  endSplitCopy(): number {
    return 0;
  }

  retire(error: RingfoldError): void {
    this.retiredBy = error;
  }
}

/** The replicas of one node, `self`, with a store that a test holds or fills up, and nobody at the other end. */
export class ReplicasAlone {
  readonly store = new CrashStore({ seed: 1 });
  readonly logger = new RecordingLogger();
  readonly slots: SlotRegistry;
  readonly writes: BackgroundWriter;
  readonly cluster = knownCluster('self');
  readonly replicas: Replicas;
  readonly messages: ReplicaMessages;
  readonly belonging: RemovedReplicaDetector;
  readonly sent: { nodeId: string; message: Message<Command<unknown>> }[] = [];
  readonly troubles: { nodeId: string; trouble: ReplicaFailure }[] = [];
  readonly clock = new ManualClock();
  /** Rows cannot be read one by one. */
  isUnreadable = false;
  /** Only this row cannot be. */
  unreadableKey: Uint8Array | undefined;
  /** The slot of the replica of `GROUP` when a change of it was last announced. */
  announcedSlot: number | undefined;
  /** What groups are about. */
  isRecordKnown = true;
  /** Nodes that were told of the leader here. */
  readonly toldOfLeader: string[] = [];
  private scansBegun = 0;
  private scansMayGoOn: Promise<void> = Promise.resolve();
  readonly loop: GroupCommit;
  private readonly logFiles: LogFiles;
  private current: Storage;

  /** Until this is set, entries are rows, as in a store of an early release. */
  hasEntryLog = false;

  static async open(): Promise<ReplicasAlone> {
    const store = new CrashStore({ seed: 1 });
    const logFiles = new MemoryLogFiles();
    return new ReplicasAlone(store, logFiles, await openStorage(store, logFiles));
  }

  private constructor(store: CrashStore, logFiles: LogFiles, storage: Storage) {
    this.logFiles = logFiles;
    this.store = store;
    this.current = storage;
    const { clock, cluster } = this;
    const shown = this.shownStorage();
    const frames = this.recordingFrames();
    const open = new Map<number, Replica>();
    const supervised = Object.assign(this.shownStorage(), { handleFailure: () => undefined });
    this.loop = new GroupCommit({ storage: supervised, clock, batchSizeBytesMax: 1e6, frames });
    this.writes = new BackgroundWriter(this.loop, new ManualClock());
    this.slots = new SlotRegistry(shown, this.writes);
    const replicas = new Replicas({
      cluster,
      oldReplicas: NO_OLD_REPLICAS,
      open,
      frames,
      clock,
      rounds: new ReadRounds({
        clock,
        frames,
        replicas: open,
        roundTimeoutMs: 150,
        waitMaxMs: 2000,
        firstRound: 1,
        promise: () => undefined,
      }),
      storage: shown,
      writes: this.writes,
      groupCommit: this.loop,
      slots: this.slots,
      random: seededRandom,
      logger: this.logger,
      isSick: () => false,
      timing: new RaftTiming({ tickMs: 50, heartbeatMs: 100, electionTimeoutMs: 500, seed: 1 }),
      logTailBytesPerGroup: 1e6,
      machineOf: (_, slot) => (this.isRecordKnown ? new Words(slot) : undefined),
    });
    replicas.follow((group) => {
      if (group === GROUP) this.announcedSlot = this.replica?.slot;
    });
    this.replicas = replicas;
    const snapshots = { fetch: () => undefined };
    this.messages = new ReplicaMessages({
      clock,
      cluster,
      replicas,
      frames,
      snapshots,
      oldReplicas: NO_OLD_REPLICAS,
      hasMissedSplit: () => true,
    });
    this.belonging = new RemovedReplicaDetector(cluster, replicas, frames);
  }

  /** Records what would be sent, as soon as it is handed over. */
  private recordingFrames(): OutgoingFrames {
    const { sent, troubles, toldOfLeader } = this;
    class RecordingFrames extends OutgoingFrames {
      override message(nodeId: string, { message }: GroupMessage<Command<unknown>>): void {
        sent.push({ nodeId, message });
      }

      override failure(nodeId: string, trouble: ReplicaFailure): void {
        troubles.push({ nodeId, trouble });
      }

      override leaders(nodeId: string): void {
        toldOfLeader.push(nodeId);
      }
    }
    return new RecordingFrames({ clock: this.clock, peers: nobody, diskReportFor: () => undefined });
  }

  get replica(): Replica | undefined {
    return this.replicas.get(GROUP);
  }

  /** The next scan stands still until it is let go. */
  async holdScan(begin: () => void): Promise<{ letGo: () => void }> {
    const begunBefore = this.scansBegun;
    let letGo = () => {};
    this.scansMayGoOn = new Promise((resolve) => {
      letGo = resolve;
    });
    begin();
    await waitUntil(() => this.scansBegun > begunBefore, 'a scan has begun');
    this.scansMayGoOn = Promise.resolve();
    return { letGo };
  }

  /** The leader, which is replica 1 elsewhere, writes to the replica here, of that id. */
  hear(to: number, body: MessageBody<string>, group = GROUP, isToLearner = true): void {
    const message = { ...body, from: LEADER.id, to, term: TERM } as unknown as Message<Command<unknown>>;
    const frame = { messages: [{ group, message, isToLearner }], troubles: [], leaders: [] };
    this.messages.receive(LEADER.nodeId, frame);
  }

  /** A learner that has nothing yet. */
  async make(replicaId: number, group = GROUP): Promise<Replica> {
    this.hear(replicaId, { kind: 'heartbeat', commit: 0 }, group);
    await waitUntil(() => this.replicas.get(group)?.replicaId === replicaId, 'the replica is made');
    return this.replicas.get(group)!;
  }

  /** Entries 1 to `count` come, and are committed. */
  async append(to: number, count: number): Promise<void> {
    const entries = Array.from({ length: count }, (_, at) => {
      return { kind: 'empty' as const, index: at + 1, term: TERM };
    });
    this.hear(to, { kind: 'append_request', previous: { index: 0, term: 0 }, entries, commit: count });
    await this.replica!.log!.caughtUp(count);
  }

  /** The rows of a snapshot, in a slot of their own. */
  async snapshot(index: number, learner: number): Promise<{ slot: number; metadata: SnapshotMetadata }> {
    const slot = await this.slots.allocate();
    const keys = new SlotKeys(slot);
    const configuration: Configuration = {
      replicas: [
        { ...LEADER, role: 'voter' },
        { id: learner, nodeId: 'self', role: 'learner' },
      ],
      nextReplicaId: learner + 1,
    };
    await this.writes.write((batch: RowBatch) => {
      batch.put(keys.applied(), encodeApplied({ index, term: TERM }));
      batch.put(keys.configuration(), encodeConfiguration(configuration));
    });
    return { slot, metadata: { index, term: TERM, configuration } };
  }

  /** The row gets a value whose checksum is wrong. */
  async damage(key: Uint8Array): Promise<void> {
    const batch = this.store.batch();
    batch.put(key, utf8Bytes('damaged'));
    await batch.write();
  }

  /** Of whatever kind. */
  async rowsIn(slot: number): Promise<number> {
    const keys = new SlotKeys(slot);
    let count = 0;
    for (const kind of SLOT_KINDS) {
      const scan = this.current.scan(keys.all(kind));
      count += (await scan.next(ROWS_MAX)).length;
      await scan.close();
    }
    return count;
  }

  /** The number of the slot's entries in the write-ahead log. */
  loggedEntriesIn(slot: number): number {
    return this.current.entryLog!.entriesOf(slot).length;
  }

  /** There are rows of a replica in that slot. */
  isFilled(slot: number): boolean {
    return this.current.getSync(new SlotKeys(slot).applied()) !== undefined;
  }

  /** As a node does after its disk was full. */
  async reopen(): Promise<void> {
    await this.current.close();
    this.current = await openStorage(this.store, this.logFiles);
    this.slots.reload();
    this.loop.resume();
    await this.replicas.reopen();
  }

  private shownStorage(): Storage {
    const storage = () => this.current;
    const hasEntryLog = () => this.hasEntryLog;
    return {
      get state() {
        return storage().state;
      },
      get entryLog() {
        return hasEntryLog() ? storage().entryLog : undefined;
      },
      getSync: (key) => {
        const isThisOne = this.unreadableKey !== undefined && Buffer.compare(key, this.unreadableKey) === 0;
        if (this.isUnreadable || isThisOne) throw new RingfoldError('STORAGE_FAILED', 'Input/output error');
        return storage().getSync(key);
      },
      scan: (range, options) => {
        const scan = storage().scan(range, options);
        const mayGoOn = this.scansMayGoOn;
        this.scansBegun++;
        const next = async (rowsMax: number) => {
          await mayGoOn;
          return await scan.next(rowsMax);
        };
        return { next, close: () => scan.close() };
      },
      get scansBegun() {
        return storage().scansBegun;
      },
      get scansEnded() {
        return storage().scansEnded;
      },
      batch: () => storage().batch(),
      commit: (batch) => storage().commit(batch),
      compact: (ranges, skipsLog) => storage().compact(ranges, skipsLog),
      sizeBytes: (range) => storage().sizeBytes(range),
      close: () => storage().close(),
    };
  }
}

async function openStorage(store: CrashStore, logFiles: LogFiles): Promise<Storage> {
  const { storage } = await CheckedStorage.open(store, { unmergedSizeBytesMax: 1024 * 1024 });
  return (await LoggedStorage.open(storage, logFiles, { newLogId: () => 1 })).storage;
}

import { crc32 } from 'node:zlib';
import { encodePeerRequest } from '../../../codec/peer-request.js';
import { decodeConfiguration, decodeRange } from '../../../codec/replica-rows.js';
import { decodeApplied } from '../../../codec/rows.js';
import { encodeSnapshotChunk } from '../../../codec/snapshot-chunk.js';
import { RingfoldError } from '../../../core/errors.js';
import type { SnapshotMetadata } from '../../../core/raft/types.js';
import { SlotKeys } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import type { RowScan, Storage } from '../../../ports/storage.js';
import { BandwidthLimit } from './bandwidth-limit.js';
import type { Replica } from './replica.js';
import type { Replicas } from './replicas.js';
import type { SlotRegistry } from './slot-registry.js';
import { loadByCommits, SnapshotInstaller } from './snapshot-installer.js';
import { packRows, SNAPSHOT_KINDS } from './snapshot-rows.js';

export interface SnapshotsOptions {
  storage: Storage;
  writes: BackgroundWrites;
  slots: SlotRegistry;
  peers: PeerTransport;
  clock: Clock;
  logger: Logger;
  replicas: Replicas;
  bytesPerSecond: number;
}

/** Replicas that a node receives at a time. Past this limit, further copies wait. */
const FETCHED_AT_ONCE_MAX = 4;
/** Replicas that a node sends at a time. Past this limit, further copies wait. */
const SENT_AT_ONCE_MAX = 4;
/** Time to copy a replica. Past this limit, the copy starts again. */
const FETCH_TIMEOUT_MS = 3_600_000;
/** Time for which the entries after a sent snapshot are kept, unless they grow too large. */
const HOLD_AFTER_SENT_MS = 10_000;
/** Time for which even erasure keeps the entries after a sent snapshot, so that its receiver can catch up. */
const SWITCHED_ON_MS = 1000;
/** Rows per chunk. The store bounds the bytes. */
const CHUNK_ROWS_MAX = 512;

/** One outgoing snapshot. Erasure compares these by identity. */
interface Sending {
  readonly group: number;
}

/** Sends and fetches snapshots, bounded in number and bandwidth. */
export class Snapshots {
  private readonly options: SnapshotsOptions;
  private readonly bandwidth: BandwidthLimit;
  private readonly fetching = new Set<number>();
  private readonly stopping = new AbortController();
  private sending = 0;
  private readonly work = new Set<Promise<void>>();
  /** Timers that release held entries. They are cancelled on stop, or they would keep the process alive. */
  private readonly holds = new Set<Cancel>();
  /** Snapshots that are in flight or have just arrived. */
  private readonly beingSent = new Set<Sending>();
  bytesSent = 0;
  bytesReceived = 0;

  constructor(options: SnapshotsOptions) {
    this.options = options;
    this.bandwidth = new BandwidthLimit(options.clock, options.bytesPerSecond);
  }

  /** Fetches a snapshot that a leader has offered. If that fails, the leader offers it again. */
  fetch(replica: Replica, fromNodeId: string): void {
    const { group } = replica;
    if (this.fetching.has(group) || this.fetching.size >= FETCHED_AT_ONCE_MAX) return;
    if (this.stopping.signal.aborted) return;
    this.fetching.add(group);
    const work = this.fetchOne(replica, fromNodeId)
      .catch((thrown: unknown) => {
        if (this.stopping.signal.aborted) return;
        const { code, message } = RingfoldError.from(thrown);
        // A sender that is busy with other copies only makes this one wait.
        const level = code === 'RESOURCE_EXHAUSTED' ? 'debug' : 'warn';
        this.options.logger[level]({ group, from: fromNodeId }, `fetching a snapshot failed: ${message}`);
      })
      .finally(() => {
        this.fetching.delete(group);
        this.work.delete(work);
      });
    this.work.add(work);
  }

  isFetching(group: number): boolean {
    return this.fetching.has(group);
  }

  /** Returns the group's outgoing snapshots that are in flight or have just arrived. */
  sentNow(group: number): ReadonlySet<Sending> {
    return new Set([...this.beingSent].filter((sending) => sending.group === group));
  }

  /** Streams a local replica's rows to another node. @throws UNAVAILABLE, RESOURCE_EXHAUSTED */
  async *send(group: number): AsyncGenerator<Uint8Array> {
    const replica = this.options.replicas.get(group);
    if (replica?.activeLog === undefined) {
      throw new RingfoldError('UNAVAILABLE', `this node has no healthy replica of group ${group}`);
    }
    if (this.sending >= SENT_AT_ONCE_MAX) {
      const message = `this node is sending ${SENT_AT_ONCE_MAX} snapshots already; try again`;
      throw new RingfoldError('RESOURCE_EXHAUSTED', message, { retryAfterMs: 100 });
    }
    this.sending++;
    const release = replica.activeLog.holdTail();
    const sending: Sending = { group };
    this.beingSent.add(sending);
    try {
      yield* this.chunksOf(replica.keys);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // Quarantine now. No other reader may ever find the damage, and while this replica leads, none can be added.
      if (error.code === 'STORAGE_DAMAGED') replica.quarantine(error);
      throw error;
    } finally {
      // The receiver still has to switch to the snapshot, and then needs the entries after it.
      this.later(HOLD_AFTER_SENT_MS, release);
      this.later(SWITCHED_ON_MS, () => this.beingSent.delete(sending));
      this.sending--;
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    for (const cancel of this.holds) cancel();
    this.holds.clear();
    await Promise.all(this.work);
  }

  /** Yields a replica's rows as of one moment, at the pace of the receiver and the bandwidth limit. */
  private async *chunksOf(keys: SlotKeys): AsyncGenerator<Uint8Array> {
    const { metadata, scans } = await this.open(keys);
    let rowCount = 0;
    try {
      yield encodeSnapshotChunk({ kind: 'header', metadata });
      for (const scan of scans) {
        for (;;) {
          const page = await scan.next(CHUNK_ROWS_MAX);
          if (page.length === 0) break;
          rowCount += page.length;
          const rows = packRows(page);
          await this.bandwidth.take(rows.length);
          this.bytesSent += rows.length;
          yield encodeSnapshotChunk({ kind: 'rows', rows, checksum: crc32(rows) });
        }
      }
      yield encodeSnapshotChunk({ kind: 'end', rowCount });
    } finally {
      await Promise.all(scans.map((scan) => scan.close()));
    }
  }

  /** Opens the scans between two batches, so that all of them see the same applied index. */
  private async open(keys: SlotKeys): Promise<OpenSnapshot> {
    const { storage, writes } = this.options;
    let opened: OpenSnapshot | undefined;
    await writes.write(() => {
      opened = { metadata: metadataOf(storage, keys), scans: scansOf(storage, keys.slot) };
    });
    return opened!;
  }

  private later(delayMs: number, release: () => unknown): void {
    if (this.stopping.signal.aborted) return;
    const cancel = this.options.clock.schedule(delayMs, () => {
      this.holds.delete(cancel);
      release();
    });
    this.holds.add(cancel);
  }

  private async fetchOne(replica: Replica, nodeId: string): Promise<void> {
    const { storage, slots, writes, peers, clock, replicas, logger } = this.options;
    const { group, log } = replica;
    const slot = await slots.allocate();
    try {
      logger.debug({ group, from: nodeId }, 'fetching a snapshot');
      const request = encodePeerRequest({ kind: 'snapshot', group });
      const deadlineMs = clock.monotonicMs() + FETCH_TIMEOUT_MS;
      const { signal } = this.stopping;
      const chunks = peers.stream({ nodeId }, request, { deadlineMs, signal, isBulk: true });
      const load = storage.bulkLoad ?? loadByCommits(writes);
      const metadata = await new SnapshotInstaller(load, slot).install(
        chunks,
        (offered) => log?.raft.wantsSnapshot(offered) ?? false,
        (count) => {
          this.bytesReceived += count;
        },
      );
      if (metadata === undefined) return;
      await replicas.switchTo(replica, slot, metadata);
      logger.debug({ group, from: nodeId, index: metadata.index }, 'a snapshot was installed');
    } finally {
      slots.abandon(slot);
    }
  }
}

interface OpenSnapshot {
  metadata: SnapshotMetadata;
  scans: readonly RowScan[];
}

function metadataOf(storage: Storage, keys: SlotKeys): SnapshotMetadata {
  const applied = storage.getSync(keys.applied());
  const configuration = storage.getSync(keys.configuration());
  if (applied === undefined || configuration === undefined) {
    throw new RingfoldError('UNAVAILABLE', 'the replica has nothing yet that a snapshot could be made of');
  }
  return { ...decodeApplied(applied), configuration: decodeConfiguration(configuration) };
}

/** Opens a snapshot's scans. It uses the range on disk, because an applied split may not be durable yet. */
function scansOf(storage: Storage, slot: number): RowScan[] {
  const keys = new SlotKeys(slot);
  const range = storage.getSync(keys.rangeRow());
  if (range !== undefined) keys.range = decodeRange(range);
  return SNAPSHOT_KINDS.map((kind) => storage.scan(keys.all(kind)));
}

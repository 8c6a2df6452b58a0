import type { BackupCalls } from '../../../client/admin-types.js';
import type { CallOptions } from '../../../client/types.js';
import type {
  BackupItem,
  BackupMoment,
  BeginBackupRequest,
  OpenMoment,
  OpenPart,
  PartSummary,
} from '../../../core/backup-admin.js';
import { RingfoldError } from '../../../core/errors.js';
import type { MarkedPosition } from '../../../core/stream/term-marks.js';

/** The time between keep-alive calls. Nodes close a snapshot after a minute of silence. */
const KEEP_INTERVAL_MS = 15_000;
/** The deadline of the call that closes a snapshot. A node that misses the call closes it later by itself. */
const END_MS_MAX = 1000;

/** A snapshot ("moment") of a cluster, kept open on all nodes while its parts are read. The caller closes it. */
export class ClusterSnapshot {
  readonly description: BackupMoment;
  readonly #calls: BackupCalls;
  readonly #clusterId: string;
  readonly #signal: AbortSignal | undefined;
  readonly #unread: Set<OpenPart>;
  readonly #timer: NodeJS.Timeout;
  /**
   * Whether data has arrived since the last keep-alive call. A stuck backup lets its snapshot expire, because an open
   * snapshot keeps removed data on the nodes' disks.
   */
  #hasProgressed = true;
  #isPausing = false;

  private constructor(
    calls: BackupCalls,
    clusterId: string,
    description: BackupMoment,
    signal?: AbortSignal,
  ) {
    this.description = description;
    this.#calls = calls;
    this.#clusterId = clusterId;
    this.#signal = signal;
    this.#unread = new Set(description.parts);
    this.#timer = setInterval(() => this.#keep(), KEEP_INTERVAL_MS).unref();
  }

  static async open(
    calls: BackupCalls,
    request: BeginBackupRequest,
    options: CallOptions,
  ): Promise<ClusterSnapshot> {
    return new ClusterSnapshot(calls, request.clusterId, await calls.begin(request, options), options.signal);
  }

  /** Passes the rows of a part to `take`, and returns its summary. */
  async read(
    part: OpenPart,
    since: MarkedPosition | undefined,
    take: (item: Exclude<BackupItem, PartSummary>) => Promise<void>,
  ): Promise<PartSummary> {
    const { partition, nodeId } = part;
    const request = {
      clusterId: this.#clusterId,
      momentId: this.description.momentId,
      partition,
      nodeId,
      since,
    };
    let summary: PartSummary | undefined;
    for await (const item of this.#calls.read(request, { signal: this.#signal })) {
      this.#hasProgressed = true;
      if (item.kind === 'summary') summary = item;
      else await take(item);
    }
    if (summary === undefined)
      throw new RingfoldError('UNAVAILABLE', `the node ended partition ${partition} before it was complete`);
    this.#unread.delete(part);
    return summary;
  }

  /** Keeps the snapshot open during a pause that the backup makes on purpose. */
  async keepDuring(pause: Promise<void>): Promise<void> {
    this.#isPausing = true;
    try {
      await pause;
    } finally {
      this.#isPausing = false;
    }
  }

  /** Closes the snapshot on the nodes that still have unread parts. Never rejects. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#unread.size > 0)
      await this.#calls.end(this.#rest(), { deadlineMs: END_MS_MAX }).catch(() => undefined);
  }

  #keep(): void {
    if (!this.#hasProgressed && !this.#isPausing) return;
    this.#hasProgressed = false;
    // If this fails, reading the next part reports it.
    this.#calls
      .keep(this.#rest(), { signal: this.#signal, deadlineMs: KEEP_INTERVAL_MS })
      .catch(() => undefined);
  }

  #rest(): OpenMoment {
    const nodeIds = new Set([...this.#unread].map(({ nodeId }) => nodeId));
    return { momentId: this.description.momentId, nodeIds: [...nodeIds] };
  }
}

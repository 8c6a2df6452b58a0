/**
 * The client of the control plane. Any node answers these calls, so it talks to one address and keeps no routes. It
 * retries a call with a single answer until the deadline, and reconnects a watch. A stream of stored data is retried
 * only before its first item, because it cannot be resumed.
 */

import { CONTROL_CALLS } from '../../api/control-calls.js';
import type { Method } from '../../codec/method.js';
import type { AccessChange } from '../../core/access/access-admin.js';
import type { Account } from '../../core/access/account.js';
import { checkReplicationFactor } from '../../core/cluster/check-command.js';
import type {
  MemberEvent,
  MemberList,
  NodeView,
  PartitionList,
  SnapshotPiece,
  SplitView,
  TopologyUpdate,
  UpgradeView,
} from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type {
  AdminClient,
  BackupCalls,
  DescribeNodeOptions,
  MovePartitionOptions,
  RecordBackupOptions,
  SnapshotOptions,
  SplitPartitionOptions,
  UpgradeOptions,
} from '../admin-types.js';
import { CALL_OPTIONS, checkRequest } from '../calls/check-request.js';
import { checkedArguments, checkOptionNames, checkText, invalid, shown } from '../check-arguments.js';
import { refuseOldCluster } from '../old-cluster.js';
import { traced, tracedStream } from '../tracing/call-trace.js';
import { type CallBounds, callBounds } from '../transport/call-bounds.js';
import type { CalledMethod, Connection } from '../transport/connection.js';
import { isTransient, withRetries } from '../transport/retry.js';
import { unlessSilent } from '../transport/silence-timeout.js';
import { StreamBreaks } from '../transport/stream-breaks.js';
import { type WatchMethod, watch } from '../transport/watch.js';
import type { CallOptions } from '../types.js';
import { accessControl } from './access-control.js';
import { changeAccess } from './change-access.js';
import { writeKeyControl } from './write-key-control.js';

const NOTHING = {};
/** An old cluster would carry out a part of these calls. The others stay open, so that an operator can upgrade it. */
const CHECKED_CALLS: ReadonlySet<unknown> = new Set([
  CONTROL_CALLS.changeAccess,
  CONTROL_CALLS.createWriteKey,
]);
const DESCRIBE_OPTIONS: readonly string[] = [...CALL_OPTIONS, 'nodeId', 'withBusiest'];
const UPGRADE_OPTIONS: readonly string[] = [...CALL_OPTIONS, 'checkOnly'];
const SPLIT_OPTIONS: readonly string[] = [...CALL_OPTIONS, 'partition', 'atHash'];
const SNAPSHOT_OPTIONS: readonly string[] = [
  ...CALL_OPTIONS,
  'partition',
  'since',
  'removalsOnly',
  'withSuppressions',
];
const RECORD_BACKUP_OPTIONS: readonly string[] = [...CALL_OPTIONS, 'clusterId', 'backup'];
const MOVE_OPTIONS: readonly string[] = [...CALL_OPTIONS, 'partition', 'fromNodeId', 'toNodeId'];

/** The control plane's client over one connection. The methods are documented in admin-types.ts. */
export class GrpcAdminClient implements AdminClient {
  readonly access = accessControl({
    list: (options) => this.call(CONTROL_CALLS.listAccounts, options, () => NOTHING),
    change: (...call) => this.changeAccounts(...call),
  });
  readonly writeKeys = writeKeyControl((...call) => this.call(...call));
  readonly backups: BackupCalls = {
    begin: async (request, options = {}) => this.call(CONTROL_CALLS.beginBackup, options, () => request),
    // Retries only when the node is busy. After any other failure, the part is lost.
    read: (request, options = {}) =>
      this.stream(CONTROL_CALLS.readBackup, options, () => request, CALL_OPTIONS, isBusy),
    keep: async (moment, options = {}) => {
      await this.call(CONTROL_CALLS.keepBackup, options, () => moment);
    },
    end: async (moment, options = {}) => {
      await this.call(CONTROL_CALLS.endBackup, options, () => moment);
    },
  };
  private readonly connect: (token?: string) => Connection;
  private readonly connection: Connection;
  private readonly deadlineMs: number;

  /** @param connect uses the caller's credentials, unless it is given a token */
  constructor(connect: (token?: string) => Connection, deadlineMs: number) {
    this.connect = connect;
    this.connection = connect();
    this.deadlineMs = deadlineMs;
  }

  async listMembers(options: CallOptions = {}): Promise<MemberList> {
    return this.call(CONTROL_CALLS.listMembers, options, () => NOTHING);
  }

  async listPartitions(options: CallOptions = {}): Promise<PartitionList> {
    return this.call(CONTROL_CALLS.listPartitions, options, () => NOTHING);
  }

  async describeNode(options: DescribeNodeOptions = {}): Promise<NodeView> {
    const request = () => ({
      ...(options.nodeId === undefined ? NOTHING : nodeRequest(options.nodeId)),
      withBusiest: options.withBusiest === true,
    });
    return this.call(CONTROL_CALLS.describeNode, options, request, DESCRIBE_OPTIONS);
  }

  watchTopology(options: CallOptions = {}): AsyncIterable<TopologyUpdate> {
    return this.watch(CONTROL_CALLS.watchTopology, options);
  }

  watchMembers(options: CallOptions = {}): AsyncIterable<MemberEvent> {
    return this.watch(CONTROL_CALLS.watchMembers, options);
  }

  async transferLeader(partition: number, toNodeId: string, options: CallOptions = {}): Promise<void> {
    await this.call(CONTROL_CALLS.transferLeader, options, () => {
      checkPartition(partition);
      checkText(toNodeId, 'toNodeId');
      return { partition, toNodeId };
    });
  }

  async drain(nodeId: string, options: CallOptions = {}): Promise<void> {
    await this.call(CONTROL_CALLS.drain, options, () => nodeRequest(nodeId));
  }

  async undrain(nodeId: string, options: CallOptions = {}): Promise<void> {
    await this.call(CONTROL_CALLS.undrain, options, () => nodeRequest(nodeId));
  }

  async upgrade(options: UpgradeOptions = {}): Promise<UpgradeView> {
    const request = () => {
      const { checkOnly = false } = options;
      if (typeof checkOnly === 'boolean') return { checkOnly };
      throw invalid(`checkOnly must be true or false, not ${shown(checkOnly)}`);
    };
    return this.call(CONTROL_CALLS.upgrade, options, request, UPGRADE_OPTIONS);
  }

  async splitPartition(options: SplitPartitionOptions): Promise<SplitView> {
    const request = () => {
      const { partition, atHash } = options;
      checkPartition(partition);
      if (atHash !== undefined && !isHash(atHash))
        throw invalid(`atHash must be a whole number from 0 to 4294967295, not ${shown(atHash)}`);
      return { partition, atHash };
    };
    return this.call(CONTROL_CALLS.splitPartition, options, request, SPLIT_OPTIONS);
  }

  async recordBackup(options: RecordBackupOptions): Promise<void> {
    const request = () => {
      const { clusterId, backup } = options;
      checkText(clusterId, 'clusterId');
      checkText(backup?.id, 'backup.id');
      checkText(backup.location, 'backup.location');
      if (!Number.isSafeInteger(backup.takenAtMs))
        throw invalid(`backup.takenAtMs must be a whole number, not ${shown(backup.takenAtMs)}`);
      return { clusterId, backup };
    };
    await this.call(CONTROL_CALLS.recordBackup, options, request, RECORD_BACKUP_OPTIONS);
  }

  async movePartition(options: MovePartitionOptions): Promise<void> {
    const request = () => {
      const { partition, fromNodeId, toNodeId } = options;
      checkPartition(partition);
      checkText(fromNodeId, 'fromNodeId');
      checkText(toNodeId, 'toNodeId');
      return { partition, fromNodeId, toNodeId };
    };
    await this.call(CONTROL_CALLS.movePartition, options, request, MOVE_OPTIONS);
  }

  async setReplicationFactor(replicationFactor: number, options: CallOptions = {}): Promise<void> {
    await this.call(CONTROL_CALLS.setReplicationFactor, options, () => {
      if (typeof replicationFactor !== 'number')
        throw invalid(`replicationFactor must be a number, not ${shown(replicationFactor)}`);
      checkReplicationFactor(replicationFactor);
      return { replicationFactor };
    });
  }

  snapshot(options: SnapshotOptions): AsyncGenerator<SnapshotPiece, void, undefined> {
    const request = () => {
      const { partition, since, removalsOnly, withSuppressions } = options;
      checkPartition(partition);
      return { partition, since, removalsOnly, withSuppressions };
    };
    return this.stream(CONTROL_CALLS.snapshot, options, request, SNAPSHOT_OPTIONS, isTransient);
  }

  async close(): Promise<void> {
    this.connection.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Makes a call with retries. The control plane's calls are safe to retry: they either read, or set a desired state.
   */
  private call<Request, Response>(
    method: Method<Request, unknown, Response>,
    options: CallOptions,
    request: () => Request,
    known = CALL_OPTIONS,
  ): Promise<Response> {
    const { bounds, attempt } = this.prepare(method, options, request, known);
    return traced(method, bounds, () => withRetries(this.connection, bounds, attempt));
  }

  /** Streams stored data. It retries only before the first item. */
  private async *stream<Request, Item>(
    method: Method<Request, unknown, Item>,
    options: CallOptions,
    request: () => Request,
    known: readonly string[],
    mayRepeat: (error: RingfoldError) => boolean,
  ): AsyncGenerator<Item, void, undefined> {
    const { bounds, encoded } = checkedArguments(() => {
      checkOptionNames(options, known);
      const encoded = method.requestSerialize(request());
      return { encoded, bounds: callBounds(options, Number.POSITIVE_INFINITY) };
    });
    yield* tracedStream(method, bounds, this.#items(method, encoded, bounds, mayRepeat));
  }

  async *#items<Item>(
    method: CalledMethod<Item>,
    encoded: Buffer,
    bounds: CallBounds,
    mayRepeat: (error: RingfoldError) => boolean,
  ): AsyncGenerator<Item, void, undefined> {
    const { connection, deadlineMs } = this;
    const breaks = new StreamBreaks(connection, bounds);
    for (let hasBegun = false; ;) {
      try {
        const items = connection.serverStream(method, encoded, bounds);
        for await (const item of unlessSilent(items, connection.address, () => deadlineMs)) {
          hasBegun = true;
          yield item;
        }
        return;
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (hasBegun || !mayRepeat(error)) throw error;
        await breaks.wait(error, deadlineMs);
      }
    }
  }

  private prepare<Request, Response>(
    method: Method<Request, unknown, Response>,
    options: CallOptions,
    request: () => Request,
    known: readonly string[],
  ): { bounds: CallBounds; attempt: () => Promise<Response> } {
    const { connection, deadlineMs } = this;
    const { request: encoded, bounds } = checkRequest(options, known, deadlineMs, () =>
      method.requestSerialize(request()),
    );
    const attempt = async () => {
      if (CHECKED_CALLS.has(method)) {
        const { listMembers } = CONTROL_CALLS;
        const list = await connection.unary(listMembers, listMembers.requestSerialize(NOTHING), bounds);
        refuseOldCluster(list.featureLevel);
      }
      return await connection.unary(method, encoded, bounds);
    };
    return { bounds, attempt };
  }

  private changeAccounts(
    change: () => AccessChange,
    options: CallOptions,
    known: readonly string[],
    newToken?: string,
  ): Promise<readonly Account[]> {
    const { bounds, attempt } = this.prepare(CONTROL_CALLS.changeAccess, options, change, known);
    return traced(CONTROL_CALLS.changeAccess, bounds, () =>
      changeAccess(change(), newToken, {
        send: () => withRetries(this.connection, bounds, attempt),
        list: (token) => this.listAccounts(bounds, token),
      }),
    );
  }

  private async listAccounts(bounds: CallBounds, token?: string): Promise<readonly Account[]> {
    const method = CONTROL_CALLS.listAccounts;
    const connection = token === undefined ? this.connection : this.connect(token);
    try {
      return await withRetries(this.connection, bounds, () =>
        connection.unary(method, method.requestSerialize(NOTHING), bounds),
      );
    } finally {
      if (connection !== this.connection) connection.close();
    }
  }

  private watch<Item>(method: WatchMethod<Item>, options: CallOptions): AsyncIterable<Item> {
    const bounds = checkedArguments(() => {
      checkOptionNames(options, CALL_OPTIONS);
      return callBounds(options, Number.POSITIVE_INFINITY);
    });
    return tracedStream(method, bounds, watch(this.connection, method, bounds, this.deadlineMs));
  }
}

function isBusy({ code }: RingfoldError): boolean {
  return code === 'RESOURCE_EXHAUSTED';
}

function nodeRequest(nodeId: string): { nodeId: string } {
  checkText(nodeId, 'nodeId');
  return { nodeId };
}

function checkPartition(partition: number): void {
  if (!isHash(partition))
    throw invalid(`partition must be a whole number of at least 0, not ${shown(partition)}`);
}

/** Partition numbers have the same 32-bit range as hashes. */
function isHash(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value < HASH_SPACE_SIZE;
}

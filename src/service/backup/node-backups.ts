/**
 * The nodes' side of a backup. The node that gets the call fixes one moment in three rounds: the owners hold back the
 * writes of consumers, open a snapshot of each partition, and release those writes. Each part can then be read once. An
 * owner ends a moment that it no longer hears about (local-moments.ts), because an open snapshot keeps deleted rows.
 */
import { CONTROL_CALLS } from '../../api/control-calls.js';
import {
  type BackupStep,
  decodeBackupStep,
  decodeOpenParts,
  encodeBackupStep,
  encodeOpenParts,
} from '../../codec/backup-step.js';
import type {
  BackupAdmin,
  BackupItem,
  BackupMoment,
  BeginBackupRequest,
  OpenMoment,
  OpenPart,
  ReadBackupRequest,
} from '../../core/backup-admin.js';
import { clusterChanged } from '../../core/backup-admin.js';
import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { ModelSummary } from '../../core/model/model-summary.js';
import { shortId } from '../../core/short-id.js';
import { asBuffer, hexText } from '../../lib/binary/bytes.js';
import { callerCancelled, nodeIsJoining } from '../../ports/call-checks.js';
import type { Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import type { Random } from '../../ports/random.js';
import type { LocalMoments } from './local-moments.js';

export interface NodeBackupsOptions {
  engine: Engine;
  moments: LocalMoments;
  model: ModelSummary;
  clock: Clock;
  random: Random;
}

/** The names of the calls between nodes. */
const STEP_METHOD = 'BackupStep';
const PART_METHOD = 'ReadBackup';

/** Time for a node to answer while a backup is starting. Past this limit, the attempt fails with `UNAVAILABLE`. */
const STEP_MS_MAX = 4000;

/** Serves backups through any node: directs the owners of the partitions, and passes on what they read. */
export class NodeBackups implements BackupAdmin {
  private readonly options: NodeBackupsOptions;

  constructor(options: NodeBackupsOptions) {
    this.options = options;
    const { engine, moments } = options;
    engine.peers.handle(STEP_METHOD, async (step) =>
      encodeOpenParts(await moments.step(decodeBackupStep(step))),
    );
    engine.peers.handleStream(PART_METHOD, (request, _, context) => this.servePart(request, context));
  }

  async begin(request: BeginBackupRequest, context: CallContext): Promise<BackupMoment> {
    const { clusterId, fromHash, digestsOnly } = request;
    const { model, random } = this.options;
    this.recordOf(clusterId);
    const momentId = hexText(random.uuid());
    const owned = this.partitionsByOwner(fromHash);
    try {
      await this.askOwners({ step: 'hold', momentId, digestsOnly }, owned, context);
      const parts = await this.askOwners({ step: 'open', momentId }, owned, context);
      await this.askOwners({ step: 'release', momentId }, owned, context);
      const {
        foundedPartitionCount,
        accounts,
        origins = [],
        model: recordedModel,
        recoveredFromIds = [],
      } = this.recordOf(clusterId);
      return {
        momentId,
        foundedPartitionCount,
        model,
        accounts,
        origins,
        recoveredFromIds,
        recordedModel,
        parts: inOrder(parts, fromHash),
      };
    } catch (thrown) {
      // End the moment without waiting. A node that has just failed to answer must not delay the next attempt.
      void this.end({ momentId, nodeIds: [...owned.keys()] }, context);
      throw thrown;
    }
  }

  async *read(request: ReadBackupRequest, context: CallContext): AsyncIterable<BackupItem> {
    const { engine, moments } = this.options;
    const { clusterId, nodeId } = request;
    const { members } = this.recordOf(clusterId);
    if (nodeId === engine.nodeId) return yield* moments.read(request, context);
    if (!members.some((member) => member.nodeId === nodeId))
      throw new RingfoldError('INVALID_ARGUMENT', `cluster ${clusterId} has no node ${nodeId}`);
    const { readBackup } = CONTROL_CALLS;
    const { principal, deadlineMs, signal } = context;
    const options = { principal, deadlineMs, signal, isBulk: true };
    for await (const item of engine.peers.stream(
      nodeId,
      PART_METHOD,
      readBackup.requestSerialize(request),
      options,
    ))
      yield readBackup.responseDeserialize(item);
  }

  keep(moment: OpenMoment, { principal }: CallContext): Promise<void> {
    return this.notify('keep', moment, principal);
  }

  end(moment: OpenMoment, { principal }: CallContext): Promise<void> {
    return this.notify('end', moment, principal);
  }

  /** Sends a part to the node that passes it on. */
  private async *servePart(
    bytes: Uint8Array,
    context: Pick<CallContext, 'signal' | 'deadlineMs'>,
  ): AsyncIterable<Uint8Array> {
    const { readBackup } = CONTROL_CALLS;
    const request = readBackup.requestDeserialize(asBuffer(bytes));
    if (request instanceof RingfoldError) throw request;
    for await (const item of this.options.moments.read(request, context))
      yield readBackup.responseSerialize(item);
  }

  private recordOf(clusterId: string): ClusterRecord {
    const record = this.options.engine.catalog.record;
    if (record === undefined) throw nodeIsJoining();
    if (record.clusterId !== clusterId) throw clusterChanged(clusterId, record.clusterId);
    return record;
  }

  private partitionsByOwner(fromHash: number): Map<string, number[]> {
    const { ownership } = this.options.engine;
    const { inOrder: partitions, ranges } = ownership.map;
    const owned = new Map<string, number[]>();
    for (const partition of partitions) {
      if (ranges[partition]!.end <= fromHash) continue;
      const nodeId = ownership.ownerOf(partition);
      if (nodeId === undefined)
        throw new RingfoldError('UNAVAILABLE', `partition ${partition} has no leader at the moment`);
      if (!owned.has(nodeId)) owned.set(nodeId, []);
      owned.get(nodeId)!.push(partition);
    }
    return owned;
  }

  /** Waits for every node even if one fails, so that no step arrives after the end of the moment. */
  private async askOwners(
    step: BackupStep,
    owned: ReadonlyMap<string, readonly number[]>,
    { principal, signal }: CallContext,
  ): Promise<OpenPart[]> {
    const answers = await Promise.allSettled(
      [...owned].map(([nodeId, partitions]) =>
        this.ask(nodeId, step.step === 'hold' ? { ...step, partitions } : step, principal),
      ),
    );
    if (signal?.aborted) throw callerCancelled();
    const errors = answers.flatMap((one) =>
      one.status === 'rejected' ? RingfoldError.from(one.reason) : [],
    );
    const error = errors.find(({ retryable }) => !retryable) ?? errors[0];
    if (error !== undefined) throw error;
    return answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  }

  private async notify(step: 'keep' | 'end', moment: OpenMoment, principal: string): Promise<void> {
    const { momentId, nodeIds } = moment;
    const members = this.options.engine.catalog.record?.members ?? [];
    const asked = members.filter(({ nodeId }) => nodeIds.includes(nodeId));
    await Promise.allSettled(asked.map(({ nodeId }) => this.ask(nodeId, { step, momentId }, principal)));
  }

  private async ask(nodeId: string, step: BackupStep, principal: string): Promise<readonly OpenPart[]> {
    const { engine, moments, clock } = this.options;
    if (nodeId === engine.nodeId) return await moments.step(step);
    try {
      const deadlineMs = clock.monotonicMs() + STEP_MS_MAX;
      return decodeOpenParts(
        await engine.peers.call(nodeId, STEP_METHOD, encodeBackupStep(step), { principal, deadlineMs }),
      );
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'DEADLINE_EXCEEDED') throw thrown;
      throw new RingfoldError(
        'UNAVAILABLE',
        `node ${shortId(nodeId)} did not answer within ${STEP_MS_MAX} ms`,
      );
    }
  }
}

/** Sorts the parts, and throws if they leave a gap. That happens after a split that this node has not heard of yet. */
function inOrder(parts: readonly OpenPart[], fromHash: number): OpenPart[] {
  const sorted = parts.filter(({ end }) => end > fromHash).sort((a, b) => a.start - b.start);
  const isWhole =
    sorted.every(({ start }, at) => (at === 0 ? start <= fromHash : start === sorted[at - 1]!.end)) &&
    sorted.at(-1)?.end === HASH_SPACE_SIZE;
  if (isWhole) return sorted;
  throw new RingfoldError('UNAVAILABLE', 'a partition was split while the backup began');
}

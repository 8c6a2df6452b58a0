import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import type { ConsumerInventory, ConsumerSettings } from '../../core/consumers.js';
import { customerHash } from '../../core/hash.js';
import type { Model } from '../../core/model/model.js';
import type { CheckpointRecord, Checkpoints } from '../../core/stream/checkpoints.js';
import { type ConsumedStream, writeTargets } from '../../core/stream/consumer-stream-state.js';
import type { JobHandle, JobRunner } from '../jobs.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import { saveCheckpoints } from '../write/save-checkpoints.js';
import { checkpointIdOf, consumersOf, recordsOf } from './consumer-checkpoints.js';
import type { ConsumedPartition, Consumer, ConsumerEnvironment } from './consumer-context.js';
import { ConsumerJob } from './consumer-job.js';
import type { ConsumerRun } from './consumer-run.js';
import { IdleWatch } from './idle-watch.js';
import { type OutboxHold, OutboxHolds } from './outbox-holds.js';
import { storedStreams } from './stream-state-rows.js';

/** Customers that a receipt names for each consumer and partition. The next receipt names further ones. */
const NAMED_WRITERS_MAX = 5;

export interface ServedConsumer {
  readonly job: ConsumerJob;
  readonly handle: JobHandle;
}

/** The consumers of one partition. */
export class PartitionConsumers {
  private readonly copy: PartitionCopy;
  private readonly jobs: JobRunner;
  private readonly shared: ConsumedPartition;
  readonly #running = new Map<Consumer, ConsumerRun>();
  /** The node polls the settings several times a second, so they are parsed only when they have changed. */
  #parsed: { keepers: Checkpoints['keepers']; settings: readonly ConsumerSettings[] } = {
    keepers: [],
    settings: [],
  };

  constructor(
    copy: PartitionCopy,
    jobs: JobRunner,
    writes: ConsumedPartition['writes'],
    environment: ConsumerEnvironment,
  ) {
    this.copy = copy;
    this.jobs = jobs;
    this.shared = { environment, writes, holds: new OutboxHolds(), idle: new IdleWatch(copy) };
  }

  /** The consumers that have begun here. Empty while the copy cannot be read. */
  get settings(): readonly ConsumerSettings[] {
    try {
      const checkpoints = new PartitionScope(this.copy).checkpoints();
      const { keepers } = checkpoints;
      if (!haveSameDefinitions(keepers, this.#parsed.keepers))
        this.#parsed = { keepers, settings: consumersOf(checkpoints) };
      return this.#parsed.settings;
    } catch {
      // Do not throw, because timers call this getter. The scope has reported any damage, and the next call repeats a
      // failed read.
      return [];
    }
  }

  serve(consumer: Consumer): ServedConsumer {
    const job = new ConsumerJob(this.shared, consumer, this.#running);
    return { job, handle: this.jobs.add(this.copy, job) };
  }

  /** Whether the checkpoint belongs to a consumer whose job runs here, with or without a process. */
  isRunning({ id, aggregateType }: CheckpointRecord): boolean {
    return this.#running.keys().some(({ name }) => checkpointIdOf(name, aggregateType) === id);
  }

  /** For a receipt: says which consumer keeps a failed write to one of the customers. Only the leader knows. */
  async keptWrites(isTarget: (customerHash: number) => boolean): Promise<string | undefined> {
    const { model } = this.shared.environment;
    for (const { name, aggregateTypes } of this.settings) {
      const run = this.#running.entries().find(([consumer]) => consumer.name === name)?.[1];
      if (!run?.isResumed || run.isEnded) {
        const lacking = aggregateTypes.find((type) => lacks(model, type));
        if (lacking === undefined) return `the consumer '${name}' has not loaded its parked writes yet`;
        const scope = new PartitionScope(this.copy);
        if (!(await scope.read(() => hasStoredWrite(scope, name, isTarget)))) continue;
        return (
          `the consumer '${name}' keeps writes, and cannot run without the aggregate '${lacking}'; ` +
          `restore that in the model, or delete the consumer with \`ringfold consumers forget ${name}\``
        );
      }
      const ids = await run.failures.writersTo(isTarget, NAMED_WRITERS_MAX);
      if (ids.length > 0)
        return (
          `the consumer '${name}' keeps parked or refused writes, caused by ${ids.map((id) => JSON.stringify(id)).join(', ')}; ` +
          `delete each with \`ringfold consumers skip ${name} --customer ID\``
        );
    }
    return undefined;
  }

  /** For a backup: pauses the writes of all consumers, including consumers that begin meanwhile. */
  holdOutboxes(durationMs: number): OutboxHold {
    return this.shared.holds.hold(new PartitionScope(this.copy), durationMs);
  }

  async inventory(name: string): Promise<ConsumerInventory> {
    const scope = new PartitionScope(this.copy);
    return await scope.read(() => inventoryOf(scope, name));
  }

  /** Drops the consumer's position and rows. Stop its job first. */
  async forget(name: string): Promise<void> {
    const scope = new PartitionScope(this.copy);
    const storedIds = () => recordsOf(scope.checkpoints(), name).map(({ id }) => id);
    // Repeat until no checkpoint is left, because the stopped job's last entry may still be in the log and add one.
    do {
      const changes = { keepers: [], derivedAtIndex: 0, dropped: storedIds() };
      await saveCheckpoints(scope, { fromIndex: 0, sentEvents: 0 }, changes);
    } while (storedIds().length > 0);
  }
}

function haveSameDefinitions(some: Checkpoints['keepers'], others: Checkpoints['keepers']): boolean {
  return (
    some.length === others.length &&
    some.every(({ id, fingerprint }, at) => id === others[at]!.id && fingerprint === others[at]!.fingerprint)
  );
}

/** `model.aggregates` would not do, because it leaves out the reserved aggregates. */
function lacks(model: Model, aggregateType: string): boolean {
  try {
    model.aggregate(aggregateType);
    return false;
  } catch {
    return true;
  }
}

async function hasStoredWrite(
  scope: PartitionScope,
  name: string,
  isTarget: (customerHash: number) => boolean,
): Promise<boolean> {
  await scope.readIndex();
  for await (const stream of streamsOf(scope, name))
    if (writeTargets(stream).some((id) => isTarget(customerHash('', id)))) return true;
  return false;
}

async function* streamsOf(scope: PartitionScope, name: string): AsyncIterable<ConsumedStream> {
  for await (const { row, hasMoved } of storedStreams(scope, recordsOf(scope.checkpoints(), name)))
    if (!hasMoved) yield decodeConsumedStream(decodeTotal(row.value).value);
}

async function inventoryOf(scope: PartitionScope, name: string): Promise<ConsumerInventory> {
  const inventory = { states: 0, timers: 0, writes: 0, failures: 0 };
  for await (const { state, timers, writes, waiting, parked } of streamsOf(scope, name)) {
    const failedTimers = timers.filter(({ attempts }) => attempts > 0).length;
    inventory.states += state.length > 0 ? 1 : 0;
    inventory.timers += timers.length - failedTimers;
    inventory.writes += writes.length;
    inventory.failures += failedTimers + parked.length + (waiting === undefined ? 0 : 1);
  }
  return inventory;
}

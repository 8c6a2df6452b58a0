import { type ClaimedFilter, joinClaims } from '../../core/consumer-filter.js';
import { RingfoldError } from '../../core/errors.js';
import type { Job } from '../jobs.js';
import type { PartitionScope } from '../partition-scope.js';
import { checkFilter, consumersOf } from './consumer-checkpoints.js';
import type { ConsumedPartition, Consumer } from './consumer-context.js';
import { ConsumerRun } from './consumer-run.js';
import { Pacer } from './loop-pacer.js';

/** Serves one consumer in one partition. */
export class ConsumerJob implements Job {
  readonly name = 'consumer';
  readonly on = 'leader';
  readonly retryMs = 200;
  readonly logFields: { consumer: string };
  private readonly partition: ConsumedPartition;
  private readonly consumer: Consumer;
  readonly #running: Map<Consumer, ConsumerRun>;
  private latest: ConsumerRun | undefined;

  /** @param running has the consumer during each run */
  constructor(partition: ConsumedPartition, consumer: Consumer, running: Map<Consumer, ConsumerRun>) {
    this.#running = running;
    this.partition = partition;
    this.consumer = consumer;
    this.logFields = { consumer: consumer.name };
  }

  /** The current run. Undefined while the job does not run. */
  get consumption(): ConsumerRun | undefined {
    return this.latest?.isEnded ? undefined : this.latest;
  }

  async run(scope: PartitionScope): Promise<void> {
    const { partition, consumer } = this;
    const recorded = consumersOf(scope.checkpoints()).find(({ name }) => name === consumer.name);
    try {
      const context = { ...partition, scope, consumer, pacer: new Pacer(scope) };
      this.latest = new ConsumerRun(context, this.#firstFilter(recorded));
      this.#running.set(consumer, this.latest);
      await this.latest.run();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // If the consumer has begun, other nodes know its aggregates, and it is this node's model that is out of date.
      const isUnknown = error.code === 'UNKNOWN_AGGREGATE' || error.code === 'UNKNOWN_EVENT';
      if (error.code !== 'INVALID_ARGUMENT' && !(isUnknown && recorded === undefined)) throw error;
      // The processes are at fault, not the node. The job starts again, since the next process may be right.
      consumer.refuse(error);
      throw new RingfoldError('UNAVAILABLE', error.message, { cause: error });
    } finally {
      this.latest = undefined;
      this.#running.delete(consumer);
    }
  }

  /** @throws UNKNOWN_AGGREGATE, UNKNOWN_EVENT */
  #firstFilter(recorded: ClaimedFilter | undefined): ClaimedFilter {
    const { model } = this.partition.environment;
    const { filters } = this.consumer.demand;
    const asked = filters.length > 0 ? joinClaims(filters) : recorded;
    if (asked === undefined) throw new RingfoldError('UNAVAILABLE', 'it has no process, and has not begun');
    if (recorded === undefined) checkFilter(model, asked);
    else for (const aggregateType of asked.aggregateTypes) model.aggregate(aggregateType);
    return recorded ?? asked;
  }
}

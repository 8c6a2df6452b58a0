import { encodeCursor } from '../../codec/checkpoint.js';
import type { ConsumerFilter } from '../../core/consumer-filter.js';
import type { ConsumerInventory, ConsumerSettings, ConsumerStart } from '../../core/consumers.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { customerHash } from '../../core/hash.js';
import { checkEventsKnown } from '../../core/model/chosen-events.js';
import { headOf } from '../../core/stream/records.js';
import { assert } from '../../lib/assert.js';
import { customerAddress } from '../rows/keys.js';
import { keeping, type ViewHost } from '../views/view-host.js';
import type { StreamName } from './consumed-streams.js';
import { consumersOf, recordsOf } from './consumer-checkpoints.js';
import { Consumption } from './consumption.js';
import type { ConsumptionGroup, ConsumptionOptions } from './consumption-options.js';
import { inventoryOf } from './inventory.js';
import { type OutboxHold, OutboxHolds } from './outbox-holds.js';

/** The consumers of one partition. */
export class PartitionConsumers {
  private readonly host: ViewHost;
  private readonly outboxHolds: OutboxHolds;

  constructor(host: ViewHost) {
    this.host = host;
    const { partition, environment } = host;
    this.outboxHolds = new OutboxHolds({
      clock: environment.clock,
      range: () => partition.range,
      isRetired: () => partition.isRetired,
    });
  }

  /** A consumer's way through the partition, for as long as this replica leads. */
  consume(settings: ConsumerSettings, start: ConsumerStart, group: ConsumptionGroup): Consumption {
    const { model, digest } = this.host.environment;
    const streamHead = ({ customerId, aggregateType }: StreamName) =>
      headOf(
        this.host.rows.published(customerAddress('', customerId, customerHash('', customerId))),
        aggregateType,
      );
    const firstRevisionOf = (customerId: string, aggregateType: string) =>
      streamHead({ customerId, aggregateType })?.firstRevision;
    const options: ConsumptionOptions = {
      ...{ settings, digest, ...keeping(this.host), ...group, firstRevisionOf, headOf: streamHead },
      holds: this.outboxHolds,
      canChangeFilter: () => this.host.environment.featureLevel() >= FEATURE_LEVELS.consumerFilters,
      removedAtIndex: ({ customerId, aggregateType }) => {
        const address = customerAddress('', customerId, customerHash('', customerId));
        const customer = this.host.rows.published(address);
        if (customer !== undefined && !customer.hasTombstone) return 0;
        const removed = this.host.rows.tombstone(address)?.streams;
        return removed?.find((stream) => stream.aggregateType === aggregateType)?.index ?? 0;
      },
      follow: (listener) => this.host.partition.follow(listener),
      countAfter: (index) => this.host.partition.machine.tail.countAfter(index),
      indexBefore: (recordedFromMs) => this.host.partition.machine.tail.indexBefore(recordedFromMs),
      nextEvent: async ({ customerId, aggregateType }, revision, isWanted) => {
        const fromRevision = Math.max(revision, firstRevisionOf(customerId, aggregateType) ?? 0);
        const request = { customerId, aggregateType, direction: 'forwards', fromRevision } as const;
        // Most often the first event is the one, and a whole batch need not be read.
        for (const limit of [1, Number.POSITIVE_INFINITY]) {
          const read = { ...request, limit, consistency: 'eventual', sessionToken: '' } as const;
          for await (const { events } of this.host.partition.read(read, customerHash('', customerId))) {
            const event = events.find((one) => isWanted?.(one) ?? true);
            if (event !== undefined || events.length === 0) return event;
          }
        }
        return undefined;
      },
      check: (write) => this.host.partition.writes.deferred(write),
    };
    if (this.settings.some(({ name }) => name === settings.name))
      for (const aggregateType of settings.aggregateTypes) model.aggregate(aggregateType);
    else this.checkFilter(settings);
    return new Consumption(options, start);
  }

  /** For a backup: pauses the writes of all consumers, including consumers that begin meanwhile. */
  holdOutboxes(durationMs: number): OutboxHold {
    return this.outboxHolds.hold(durationMs);
  }

  /** @throws UNKNOWN_AGGREGATE, UNKNOWN_EVENT unless the model has all that a consumer's filter names */
  checkFilter({ aggregateTypes, eventTypes }: ConsumerFilter): void {
    checkEventsKnown(
      aggregateTypes.map((type) => this.host.environment.model.aggregate(type)),
      eventTypes,
    );
  }

  async inventory(name: string): Promise<ConsumerInventory> {
    const source = keeping(this.host);
    return await this.host.guard.run(() => inventoryOf(source, recordsOf(source.keepers(), name)));
  }

  /** Those that have begun here; none while their row cannot be read. */
  get settings(): readonly ConsumerSettings[] {
    if (this.host.partition.quarantine !== undefined || this.host.partition.isRetired) return [];
    try {
      return consumersOf(keeping(this.host).keepers());
    } catch {
      // Timers ask for this. The guard has noted any damage, and a failed read is repeated with the next call.
      return [];
    }
  }

  /** All that it keeps goes, and its position. */
  async forget(name: string): Promise<void> {
    const keepers = recordsOf(keeping(this.host).keepers(), name);
    if (keepers.length === 0) return;
    const outcome = await keeping(this.host).propose({
      ...{
        kind: 'set',
        space: '',
        customerId: '',
        actor: '',
        stampedAtMs: this.host.environment.clock.nowMs(),
      },
      ...{ keepers: [], derivedAtIndex: 0, dropped: keepers.map(({ id }) => id) },
      cursor: encodeCursor({ fromIndex: 0, sentEvents: 0 }),
    });
    if (outcome.kind === 'refused') throw outcome.error;
    assert(outcome.kind === 'set', 'a set entry becomes a change of keepers');
    await this.host.partition.whenApplied(outcome.index);
  }
}

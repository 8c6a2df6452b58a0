import type { ClaimedFilter, ConsumerFilter } from '../../core/consumer-filter.js';
import type { ConsumerSettings } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { checkEventsKnown } from '../../core/model/event-type-selection.js';
import type { Model } from '../../core/model/model.js';
import { SEGMENTS_AGGREGATE } from '../../core/reserved-names.js';
import type { CheckpointRecord, Checkpoints } from '../../core/stream/checkpoints.js';

const CHECKPOINT_KIND = 'consumer';

export function checkpointIdOf(consumer: string, aggregateType: string): string {
  return `${CHECKPOINT_KIND}/${consumer}/${aggregateType}`;
}

/** The name of the checkpoint's consumer. Undefined for the checkpoint of a view. */
export function consumerOf({ id }: Pick<CheckpointRecord, 'id'>): string | undefined {
  const [kind, name] = id.split('/');
  return kind === CHECKPOINT_KIND ? name : undefined;
}

/**
 * Returns a consumer's checkpoints, one for each aggregate that it has ever asked for. They have the same cursor and
 * fingerprint.
 */
export function recordsOf({ keepers }: Checkpoints, consumer: string): CheckpointRecord[] {
  return keepers.filter((record) => consumerOf(record) === consumer);
}

/** Where a consumer has begun in a partition. */
export interface Beginning {
  /** Events recorded before this time are not delivered. */
  readonly recordedFromMs: number;
  /**
   * The log index at which a consumer with `from: 'now'` began. Later entries are new to the consumer, even if a clock
   * that is behind has stamped them.
   */
  readonly beganAtIndex?: number;
}

/** The consumer's settings, as its checkpoints store them. A node of level 12 ignores `claims`. */
export function fingerprintOf(
  { aggregateTypes, eventTypes, skipsImported, keepsWithdrawals, claims }: ClaimedFilter,
  { recordedFromMs, beganAtIndex }: Beginning,
): string {
  return JSON.stringify({
    aggregates: aggregateTypes,
    eventTypes,
    skipsImported,
    keepsWithdrawals,
    claims,
    recordedFromMs,
    beganAtIndex,
  });
}

export function settingsOf({
  fingerprint,
}: Pick<CheckpointRecord, 'fingerprint'>): ClaimedFilter & Beginning {
  const { aggregates: aggregateTypes, ...others } = JSON.parse(fingerprint);
  return { aggregateTypes, ...others };
}

/** Consumers that the partition knows. */
export function consumersOf({ keepers }: Checkpoints): (ConsumerSettings & ClaimedFilter)[] {
  const all = new Map<string, ConsumerSettings & ClaimedFilter>();
  for (const record of keepers) {
    const name = consumerOf(record);
    if (name === undefined || all.has(name)) continue;
    const { recordedFromMs: _, beganAtIndex: __, ...filter } = settingsOf(record);
    all.set(name, { name, ...filter });
  }
  return [...all.values()];
}

/** @throws UNKNOWN_AGGREGATE, UNKNOWN_EVENT unless the model has all that the filter names; INVALID_ARGUMENT */
export function checkFilter(model: Model, { aggregateTypes, eventTypes }: ConsumerFilter): void {
  // A consumer of segments must name its event types. Otherwise a handler that sends mail would also get the backfill
  // events of every new segment.
  if (eventTypes.length === 0 && aggregateTypes.includes(SEGMENTS_AGGREGATE)) {
    const message =
      `a consumer of ${SEGMENTS_AGGREGATE} must name its eventTypes: entered, left, and if it wants them ` +
      'backfill-entered and backfill-left';
    throw new RingfoldError('INVALID_ARGUMENT', message);
  }
  checkEventsKnown(
    aggregateTypes.map((type) => model.aggregate(type)),
    eventTypes,
  );
}

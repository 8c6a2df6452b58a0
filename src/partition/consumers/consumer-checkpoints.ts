import { areAlike, type ConsumerFilter, filterText } from '../../core/consumer-filter.js';
import type { ConsumerSettings } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { CheckpointRecord, Checkpoints } from '../../core/stream/checkpoints.js';

const CHECKPOINT_KIND = 'consumer';

export function checkpointIdOf(consumer: string, aggregateType: string): string {
  return `${CHECKPOINT_KIND}/${consumer}/${aggregateType}`;
}

/** The consumer that the keeper is of; undefined: it is none's. */
export function consumerOf({ id }: Pick<CheckpointRecord, 'id'>): string | undefined {
  const [kind, name] = id.split('/');
  return kind === CHECKPOINT_KIND ? name : undefined;
}

/** One for each aggregate that the consumer has ever asked for. They have the same cursor and fingerprint. */
export function recordsOf({ keepers }: Checkpoints, consumer: string): CheckpointRecord[] {
  return keepers.filter((record) => consumerOf(record) === consumer);
}

/** Where a consumer has begun in a partition. */
export interface Beginning {
  /** What was recorded before is none of its business. */
  readonly recordedFromMs: number;
  /** If it began `now`: entries after this one are new, also by a clock that is behind. */
  readonly beganAtIndex?: number;
}

/** What a keeper's record says of its consumer. */
export function fingerprintOf(
  { aggregateTypes, eventTypes, skipsImported }: ConsumerFilter,
  { recordedFromMs, beganAtIndex }: Beginning,
): string {
  return JSON.stringify({
    aggregates: aggregateTypes,
    eventTypes,
    skipsImported,
    recordedFromMs,
    beganAtIndex,
  });
}

export function settingsOf({
  fingerprint,
}: Pick<CheckpointRecord, 'fingerprint'>): ConsumerFilter & Beginning {
  const { aggregates: aggregateTypes, ...others } = JSON.parse(fingerprint);
  return { aggregateTypes, ...others };
}

/** Consumers that the partition knows. */
export function consumersOf({ keepers }: Checkpoints): ConsumerSettings[] {
  const all = new Map<string, ConsumerSettings>();
  for (const record of keepers) {
    const name = consumerOf(record);
    if (name === undefined || all.has(name)) continue;
    const { recordedFromMs: _, beganAtIndex: __, ...filter } = settingsOf(record);
    all.set(name, { name, ...filter });
  }
  return [...all.values()];
}

/** @throws INVALID_ARGUMENT if the filter differs from the recorded one. For clusters that cannot record a change yet. */
export function checkAlike(settings: ConsumerSettings, recorded: ConsumerFilter): void {
  if (areAlike(settings, recorded)) return;
  const { name } = settings;
  const message =
    `the consumer '${name}' was begun for ${filterText(recorded)}, not for ${filterText(settings)}. This cluster cannot ` +
    'change a filter yet: run `ringfold upgrade` once all its nodes have the new software';
  const details = { consumer: name, neededFeatureLevel: FEATURE_LEVELS.consumerFilters };
  throw new RingfoldError('INVALID_ARGUMENT', message, { details });
}

import type { ConsumerSettings } from '../../core/consumers.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeeperRecord, Keepers } from '../../core/stream/keepers.js';

const KEEPER_KIND = 'consumer';

export function keeperIdOf(consumer: string, aggregateType: string): string {
  return `${KEEPER_KIND}/${consumer}/${aggregateType}`;
}

/** The consumer that the keeper is of; undefined: it is none's. */
export function consumerOf({ id }: Pick<KeeperRecord, 'id'>): string | undefined {
  const [kind, name] = id.split('/');
  return kind === KEEPER_KIND ? name : undefined;
}

/** One for each aggregate; they stand at the same place. */
export function recordsOf({ keepers }: Keepers, consumer: string): KeeperRecord[] {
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
  { aggregateTypes, eventTypes }: ConsumerSettings,
  { recordedFromMs, beganAtIndex }: Beginning,
): string {
  return JSON.stringify({ aggregates: aggregateTypes, eventTypes, recordedFromMs, beganAtIndex });
}

export function settingsOf({ fingerprint }: KeeperRecord): Omit<ConsumerSettings, 'name'> & Beginning {
  const { aggregates: aggregateTypes, ...others } = JSON.parse(fingerprint);
  return { aggregateTypes, ...others };
}

/** Consumers that the partition knows. */
export function consumersOf({ keepers }: Keepers): ConsumerSettings[] {
  const all = new Map<string, ConsumerSettings>();
  for (const record of keepers) {
    const name = consumerOf(record);
    if (name === undefined || all.has(name)) continue;
    const { aggregateTypes, eventTypes } = settingsOf(record);
    all.set(name, { name, aggregateTypes, eventTypes });
  }
  return [...all.values()];
}

export function areAlike(one: ConsumerSettings, other: ConsumerSettings): boolean {
  return textOf(one) === textOf(other);
}

/** @throws INVALID_ARGUMENT unless all processes of a consumer want the same */
export function checkAlike(settings: ConsumerSettings, begun: Omit<ConsumerSettings, 'name'>): void {
  const wanted = textOf(settings);
  if (wanted === textOf(begun)) return;
  const { name } = settings;
  const message =
    `the consumer '${name}' was begun for ${textOf(begun)}, not for ${wanted}: give this one another name, or let it begin ` +
    `anew after \`ringfold consumers forget ${name}\``;
  throw new RingfoldError('INVALID_ARGUMENT', message, { details: { consumer: name } });
}

function textOf({ aggregateTypes, eventTypes }: Omit<ConsumerSettings, 'name'>): string {
  const events = eventTypes.length === 0 ? 'all events' : `the events ${eventTypes.toSorted().join(', ')}`;
  return `${events} of ${aggregateTypes.toSorted().join(', ')}`;
}

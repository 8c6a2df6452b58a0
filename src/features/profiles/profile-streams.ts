import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, ReadRequest, RecordedEvent } from '../../core/customer-store.js';
import { asCounted } from '../../core/event-time.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { isBillingName } from '../../core/shop/profile/billing-names.js';
import {
  eventsOf,
  type NewFact,
  type ProfileChange,
  RESTATED,
  timesOf,
} from '../../core/shop/profile/change.js';
import type { StoredProfile } from '../../core/shop/profile/facts.js';
import { PROFILE_TYPES, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { overriddenFacts, overriddenTimes } from '../../core/shop/profile/restate.js';
import { hasTagEvents, TAG_EVENTS, type TaggedProfile } from '../../core/shop/profile/tags.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { unlessModelFailure } from '../base/model-failures.js';
import type { Snapshot, StreamChange, Updates, Wanted } from '../base/optimistic-updates.js';
import { currentCustomer } from '../base/read-built-in-customer.js';
import type { Reading } from '../base/reading/reading.js';
import { type FeatureCalls, LINEARIZABLE } from '../base/reserved-streams.js';
import { statedTimes } from '../identity/stated-times.js';
import { canRestate } from './apply-intake-stages.js';

const OPTIONAL_EVENTS = ['traits-changed', 'registration-corrected'];

export interface ReadProfile extends StoredProfile {
  readonly customerId: string;
  /** Whether the stream `customer` has begun anew after a removal. */
  readonly wasRemoved?: boolean;
}

type ProfileEvent = TaggedProfile['events'][number] & Pick<RecordedEvent, 'isImported' | 'isTimeGiven'>;

export interface ProfileParts {
  readonly calls: Pick<FeatureCalls, 'get' | 'read'>;
  readonly updates: Updates;
  readonly model: Model;
}

/** Reads and writes the two streams of a profile: `customer` and `$profile`. */
export class ProfileStreams {
  /**
   * Whether `$profile` is in use, which also keeps each source's answers about consents. Its times refer to `changedAtMs`
   * in the state, which a custom model may lack.
   */
  readonly keepsTimes: boolean;
  readonly #parts: ProfileParts;

  constructor(parts: ProfileParts) {
    this.#parts = parts;
    const customer = parts.model.aggregates.find(({ type }) => type === CUSTOMER);
    this.keepsTimes = 'changedAtMs' in Object(customer?.initial);
  }

  /** Whether to write events of this type. If a model lacks a type that is not optional, the write fails. */
  canStore(eventType: string): boolean {
    const { model } = this.#parts;
    return (
      !OPTIONAL_EVENTS.includes(eventType) ||
      writingModel(model).aggregate(CUSTOMER).eventVersions.has(eventType)
    );
  }

  get canStoreTags(): boolean {
    const { eventVersions } = writingModel(this.#parts.model).aggregate(CUSTOMER);
    return this.keepsTimes && TAG_EVENTS.every((type) => eventVersions.has(type));
  }

  /**
   * Tells `Updates` how to read a customer's profile.
   * @param more reads whatever else the decision needs
   */
  wanted<Inputs>(
    customerId: string,
    more: (profile: ReadProfile, reading: Reading) => Inputs | Promise<Inputs>,
  ): Wanted<Inputs> {
    return {
      aggregateTypes: this.keepsTimes ? [CUSTOMER, statedTimes.type] : [CUSTOMER],
      read: async (reading) => await more(await this.read(customerId, reading), reading),
    };
  }

  async read(customerId: string, reading: Reading): Promise<ReadProfile> {
    const ofTimes = { customerId, aggregateType: statedTimes.type, ...LINEARIZABLE };
    const state = await currentCustomer(this.#parts, customerId, reading);
    const found = this.keepsTimes ? await this.#parts.calls.get(ofTimes, reading) : undefined;
    const times: StoredProfile['times'] = found?.status === 'found' ? parseJsonBytes(found.state) : {};
    const head = await reading.head(customerId, CUSTOMER);
    return { customerId, state, times, wasRemoved: head !== undefined && head.firstRevision > 0 };
  }

  /** Reads the profiles of several customers. It leaves out those that the model cannot fold. */
  async readAll(customerIds: readonly string[], context: CallContext): Promise<ReadProfile[]> {
    return (await this.snapshotsOf(customerIds, context)).map(({ input }) => input);
  }

  async snapshotsOf(customerIds: readonly string[], context: CallContext): Promise<Snapshot<ReadProfile>[]> {
    const read = (id: string) =>
      this.#parts.updates.read(
        id,
        this.wanted(id, (profile) => profile),
        context,
      );
    const snapshots = await Promise.all(customerIds.map((id) => read(id).catch(unlessModelFailure)));
    return snapshots.filter((snapshot) => snapshot !== undefined);
  }

  /**
   * Reads a customer's events of the given types, except billing names, with the times that the state has. Unlike the
   * state, they show which source has set a value.
   */
  async eventsOf(
    customerId: string,
    types: readonly string[],
    context: CallContext,
    range?: Pick<ReadRequest, 'fromRevision' | 'toRevision'>,
  ): Promise<ProfileEvent[]> {
    const all = {
      ...range,
      customerId,
      aggregateType: CUSTOMER,
      direction: 'forwards',
      limit: Number.POSITIVE_INFINITY,
    } as const;
    const found = [];
    for await (const { events } of this.#parts.calls.read({ ...all, ...LINEARIZABLE }, context))
      for (const event of events.filter(({ type }) => types.includes(type)))
        found.push({
          ...(event.type === WITHDRAWN ? event : asCounted(event)),
          data: parseJsonBytes(event.data),
          metadata: metadataOf(event),
        });
    return found.filter((event) => !isBillingName(event));
  }

  withTagEvents(profiles: readonly ReadProfile[], context: CallContext): Promise<TaggedProfile[]> {
    return Promise.all(
      profiles.map(async (profile) => ({
        ...profile,
        events: hasTagEvents(profile) ? await this.eventsOf(profile.customerId, TAG_EVENTS, context) : [],
      })),
    );
  }

  /** Returns the events of a change for the two streams. */
  streamsOf({ events, times }: ProfileChange, metadata: object): StreamChange[] {
    const streams: StreamChange[] = [];
    if (events.length > 0) {
      const proposed = events.map((event) => ({
        ...event,
        data: jsonOf(event.data),
        metadata: jsonOf(event.metadata ?? metadata),
      }));
      streams.push({ aggregateType: CUSTOMER, events: proposed });
    }
    if (this.keepsTimes && Object.keys(times).length > 0) {
      const stated = { type: 'stated', data: jsonOf(times), metadata: NO_BYTES };
      streams.push({ aggregateType: statedTimes.type, events: [stated] });
    }
    return streams;
  }

  /** Returns the contact data that a plain, older event has overridden. */
  async overriddenIn(read: ReadProfile, reading: CallContext): Promise<NewFact[]> {
    const { customerId } = read;
    if (overriddenTimes(read).length === 0) return [];
    return overriddenFacts(read, await this.eventsOf(customerId, PROFILE_TYPES, reading)).filter((fact) =>
      canRestate(this.#parts.model, customerId, fact),
    );
  }

  /** Appends the overridden contact data again. */
  async restore(customerId: string, context: CallContext, isImported?: boolean): Promise<void> {
    const wanted = this.wanted(customerId, (read, reading) => this.overriddenIn(read, reading));
    await this.#parts.updates
      .update(
        customerId,
        wanted,
        (facts) => ({
          streams: this.streamsOf({ events: eventsOf(facts), times: timesOf(facts) }, RESTATED),
          isImported,
        }),
        context,
      )
      .catch(unlessModelFailure);
  }
}

/** Returns the ids of the customers that have a `customer` or a `$profile` stream. */
export async function idsWithProfile(
  customers: readonly { readonly customerId: string }[],
  reading: Reading,
): Promise<string[]> {
  const [ofStates, ofTimes] = await Promise.all([
    reading.heads(customers, CUSTOMER),
    reading.heads(customers, statedTimes.type),
  ]);
  return customers.map(({ customerId }) => customerId).filter((id) => ofStates.has(id) || ofTimes.has(id));
}

function jsonOf(value: object): Uint8Array {
  return utf8Bytes(JSON.stringify(value));
}

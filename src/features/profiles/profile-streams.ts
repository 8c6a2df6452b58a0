import { CUSTOMER } from '../../core/access/caller.js';
import { unlessConflict, untilDecided } from '../../core/attempts.js';
import type { CallContext, ExpectedRevision, StreamEvents } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { canStore, EVENT_LEVELS } from '../../core/shop/event-levels.js';
import { eventsOf, type ProfileChange, RESTATED, timesOf } from '../../core/shop/profile/change.js';
import type { StatedTimes, StoredProfile } from '../../core/shop/profile/facts.js';
import { PROFILE_TYPES } from '../../core/shop/profile/lists/list-history.js';
import { overriddenFacts, overriddenTimes, restatements } from '../../core/shop/profile/restate.js';
import {
  hasTagEvents,
  mayShareTags,
  restatedTags,
  TAG_EVENTS,
  type TaggedProfile,
} from '../../core/shop/profile/tags.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../../lib/bytes.js';
import type { Catalog } from '../../ports/engine.js';
import { currentCustomer } from '../current-customer.js';
import { currentState, LINEARIZABLE } from '../current-state.js';
import { ANY, type FeatureCalls } from '../own-streams.js';
import { canRestate } from './staged-values.js';
import { statedTimes } from './stated-times.js';

/** A model that cannot fold or take one customer's events must not block links, or the writes of other customers. */
const MODEL_FAILURES: readonly ErrorCode[] = ['FOLD_FAILED', 'INVALID_EVENT', 'UNKNOWN_EVENT'];

export interface ReadProfile extends StoredProfile {
  readonly customerId: string;
  readonly expectedState: ExpectedRevision;
  readonly expectedTimes: ExpectedRevision;
}

export interface ProfileParts {
  readonly calls: Pick<FeatureCalls, 'get' | 'read' | 'write'>;
  readonly model: Model;
  readonly catalog: Pick<Catalog, 'featureLevel'>;
}

/** Reads and writes the two streams of a profile: `customer` and `$profile`. */
export class ProfileStreams {
  readonly #parts: ProfileParts;

  constructor(parts: ProfileParts) {
    this.#parts = parts;
  }

  /** The times refer to those in the state, which a model's own customer may lack. */
  get keepsTimes(): boolean {
    const { model, catalog } = this.#parts;
    const customer = model.aggregates.find(({ type }) => type === CUSTOMER);
    return catalog.featureLevel >= FEATURE_LEVELS.profiles && 'changedAtMs' in Object(customer?.initial);
  }

  /** A model's own customer may require every part of an address. */
  get keepsPartialAddresses(): boolean {
    const { model, catalog } = this.#parts;
    const customer = writingModel(model).aggregates.find(({ type }) => type === CUSTOMER);
    return (
      catalog.featureLevel >= FEATURE_LEVELS.partialAddresses && !!customer && hasBuiltInFields(customer)
    );
  }

  /** A statement can do without the newer events. If a model lacks one of the others, it refuses the write. */
  canStore(eventType: string): boolean {
    const { model, catalog } = this.#parts;
    return (
      !EVENT_LEVELS.has(eventType) ||
      canStore(writingModel(model).aggregate(CUSTOMER), catalog.featureLevel, eventType)
    );
  }

  get canStoreTags(): boolean {
    const { eventVersions } = writingModel(this.#parts.model).aggregate(CUSTOMER);
    return this.keepsTimes && TAG_EVENTS.every((type) => eventVersions.has(type));
  }

  /** An import may send its rows to any node, so it must learn whether all of them know tags. */
  get takesListedTags(): boolean {
    return this.canStoreTags && this.#parts.catalog.featureLevel >= FEATURE_LEVELS.statedTags;
  }

  async read(customerId: string, context: CallContext): Promise<ReadProfile> {
    const { calls } = this.#parts;
    // The times come first. Every statement changes them, so their revision also notices one between the two reads.
    const times = this.keepsTimes
      ? await currentState<StatedTimes>(calls, { customerId, aggregateType: statedTimes.type }, context)
      : { state: undefined, expected: ANY };
    const { state, expected } = await currentCustomer(this.#parts, customerId, context);
    return {
      customerId,
      state,
      times: times.state ?? {},
      expectedState: expected,
      expectedTimes: times.expected,
    };
  }

  /** Leaves out the customers that the model cannot fold. */
  async readAll(customerIds: readonly string[], context: CallContext): Promise<ReadProfile[]> {
    const profiles = await Promise.all(
      customerIds.map((id) => this.read(id, context).catch(unlessModelFailure)),
    );
    return profiles.filter((profile) => profile !== undefined);
  }

  /** Only the events show which source has set a value. */
  async eventsOf(
    customerId: string,
    types: readonly string[],
    context: CallContext,
  ): Promise<TaggedProfile['events']> {
    const all = {
      customerId,
      aggregateType: CUSTOMER,
      direction: 'forwards',
      limit: Number.POSITIVE_INFINITY,
    } as const;
    const found = [];
    for await (const { events } of this.#parts.calls.read({ ...all, ...LINEARIZABLE }, context))
      for (const event of events.filter(({ type }) => types.includes(type)))
        found.push({ ...event, data: parseJsonBytes(event.data), metadata: metadataOf(event) });
    return found;
  }

  withTagEvents(profiles: readonly ReadProfile[], context: CallContext): Promise<TaggedProfile[]> {
    return Promise.all(
      profiles.map(async (profile) => ({
        ...profile,
        events: hasTagEvents(profile) ? await this.eventsOf(profile.customerId, TAG_EVENTS, context) : [],
      })),
    );
  }

  /** Returns the parts of a write that fails if another statement has come since `read`. */
  streamsOf(read: ReadProfile, { events, times }: ProfileChange, metadata: object): StreamEvents[] {
    const streams: StreamEvents[] = [];
    if (events.length > 0) {
      const proposed = events.map((event) => ({
        ...event,
        data: jsonOf(event.data),
        metadata: jsonOf(event.metadata ?? metadata),
      }));
      streams.push({ aggregateType: CUSTOMER, expected: read.expectedState, events: proposed });
    }
    if (this.keepsTimes && Object.keys(times).length > 0) {
      const stated = { type: 'stated', data: jsonOf(times), metadata: NO_BYTES };
      streams.push({ aggregateType: statedTimes.type, expected: read.expectedTimes, events: [stated] });
    }
    return streams;
  }

  /** Appends the contact data again that a plain, older event has overridden. Returns whether it has tried to. */
  async restore(read: ReadProfile, context: CallContext, isImported?: boolean): Promise<boolean> {
    const { customerId } = read;
    if (overriddenTimes(read).length === 0) return false;
    const facts = overriddenFacts(read, await this.eventsOf(customerId, PROFILE_TYPES, context)).filter(
      (fact) => canRestate(this.#parts.model, customerId, fact),
    );
    if (facts.length === 0) return false;
    const streams = this.streamsOf(read, { events: eventsOf(facts), times: timesOf(facts) }, RESTATED);
    await this.#parts.calls
      .write({ customerId, appendId: NO_BYTES, streams, values: [], isImported }, context)
      .catch(unlessModelFailure);
    return true;
  }

  /**
   * Appends what a person's state needs to show the latest facts. Call it after each statement and each link: of two
   * concurrent ones, at least one then sees both.
   */
  async restate(customerIds: readonly string[], context: CallContext, isImported?: boolean): Promise<void> {
    if (customerIds.length < 2 || !this.keepsTimes) return;
    // A restated event can pass another one that was written meanwhile, so only a round without writes is the last.
    const written = new Set<string>();
    const round = async () => {
      // Most persons are one customer and its devices, and a single profile has no rival.
      const others = await this.readAll(customerIds.slice(1), context);
      if (others.every(({ state, times }) => state === undefined && Object.keys(times).length === 0))
        return true;
      const profiles = [...(await this.readAll(customerIds.slice(0, 1), context)), ...others];
      const countBefore = written.size;
      const changes = restatements(profiles, ({ customerId }, fact) =>
        canRestate(this.#parts.model, customerId, fact),
      );
      const tags =
        this.canStoreTags && mayShareTags(profiles)
          ? restatedTags(await this.withTagEvents(profiles, context))
          : [];
      for (const [at, { events, times }] of changes.entries()) {
        const { customerId } = profiles[at]!;
        const change = {
          events: [...events, ...(tags[at]?.events ?? [])],
          times: { ...times, ...tags[at]?.times },
        };
        const key = JSON.stringify([customerId, times, tags[at]]);
        if (change.events.length === 0 || written.has(key)) continue;
        const streams = this.streamsOf(profiles[at]!, change, RESTATED);
        await this.#parts.calls
          .write({ customerId, appendId: NO_BYTES, streams, values: [], isImported }, context)
          .catch(unlessModelFailure);
        written.add(key);
      }
      return written.size === countBefore || undefined;
    };
    await untilDecided('the profile', context, () => round().catch(unlessConflict));
  }
}

function jsonOf(value: object): Uint8Array {
  return utf8Bytes(JSON.stringify(value));
}

function unlessModelFailure(thrown: unknown): undefined {
  if (!MODEL_FAILURES.includes(RingfoldError.from(thrown).code)) throw thrown;
}

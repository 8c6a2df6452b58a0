import { unlessConflict, untilDecided } from '../../core/attempts.js';
import type { CallContext, StreamEvents, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Recipient } from '../../core/guarded-write.js';
import {
  decideProfile,
  type ProfileDecision,
  type ProfileStatement,
} from '../../core/shop/profile/decide.js';
import { compareFacts, type StoredProfile, storedFact } from '../../core/shop/profile/facts.js';
import type { StatedProfile } from '../../core/shop/profile/fields.js';
import { PROFILE_TYPES } from '../../core/shop/profile/lists/list-history.js';
import {
  hasEmptyPart,
  hasMissingPart,
  isPartOf,
  withEmptyParts,
} from '../../core/shop/profile/partial-address.js';
import { decideTags, hasTagEvents } from '../../core/shop/profile/tags.js';
import { needsEvents } from '../../core/shop/profile/versions.js';
import { NO_BYTES } from '../../lib/bytes.js';
import { KeyedQueue } from '../../lib/keyed-queue.js';
import { UNDATED_AT_MS } from '../../lib/undated.js';
import { type ProfileParts, ProfileStreams, type ReadProfile } from './profile-streams.js';
import { canRestate, withStagedTraits } from './staged-values.js';

export interface ProfileRequest extends Recipient, Pick<WriteRequest, 'isImported'> {
  readonly statement: ProfileStatement;
  /** An account is registered by its first statement, even if that has no `registeredAtMs`. */
  readonly isAccount: boolean;
  readonly metadata: object;
  /** A tracked message, which is stored in the same write. */
  readonly message?: { readonly appendId: Uint8Array; readonly activity: StreamEvents };
  readonly isDryRun?: boolean | undefined;
}

export interface ProfileOutcome extends ProfileDecision {
  /** The message was stored before, and nothing was written. */
  readonly isRepeat: boolean;
  /** The write has begun a stream that had been removed. */
  readonly wasRemoved: boolean;
  /** A stage has dropped events. */
  readonly isFiltered: boolean;
}

const NOT_WRITTEN = { isRepeat: false, wasRemoved: false, isFiltered: false };

export interface WriterParts extends ProfileParts {
  /** Returns the ids of all customers of a customer's person. */
  customerIdsOf(customerId: string, context: CallContext): Promise<string[]>;
  /** Stores the person's presumed links, which the counts and events of segments do not follow. */
  settleLinks(customerId: string, context: CallContext): Promise<void>;
}

/** Stores the statements of all entrances of a node. */
export class ProfileWriter {
  readonly streams: ProfileStreams;
  readonly #parts: WriterParts;
  /** Statements about one customer would only make each other start over. */
  readonly #writes = new KeyedQueue();

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.streams = new ProfileStreams(parts);
  }

  /** Decides what the customer's stream lacks, and writes that at the revision that was read. @throws as `write` */
  async write(request: ProfileRequest, context: CallContext): Promise<ProfileOutcome> {
    const { customerId, isDryRun, isImported } = request;
    const outcome = await this.#writes.run(customerId, () =>
      untilDecided('the profile', context, () => this.#attempt(request, context).catch(unlessConflict)),
    );
    // Also after a repeat, because the first attempt may have failed here.
    if (!isDryRun) await this.restate(customerId, context, isImported);
    if (!isDryRun && request.statement.consents.some(({ isGiven }) => !isGiven))
      await this.#parts.settleLinks(customerId, context);
    return outcome;
  }

  /** As `ProfileStreams.restate`, for the person of a customer. */
  async restate(customerId: string, context: CallContext, isImported?: boolean): Promise<void> {
    if (this.streams.keepsTimes)
      await this.streams.restate(await this.#parts.customerIdsOf(customerId, context), context, isImported);
  }

  async #attempt(request: ProfileRequest, context: CallContext): Promise<ProfileOutcome> {
    const { customerId, notRemovedAfter, isImported, message } = request;
    let read = await this.streams.read(customerId, context);
    if (!request.isDryRun && (await this.streams.restore(read, context, isImported)))
      read = await this.streams.read(customerId, context);
    const decision = await this.#withTags(await this.#decide(read, request, context), read, request, context);
    const streams = [
      ...(message ? [message.activity] : []),
      ...this.streams.streamsOf(read, decision, request.metadata),
    ];
    if (streams.length === 0 || request.isDryRun) return { ...decision, ...NOT_WRITTEN };
    const write = {
      customerId,
      appendId: message?.appendId ?? NO_BYTES,
      streams,
      values: [],
      notRemovedAfter,
      isImported,
    };
    try {
      const result = await this.#parts.calls.write(write, context);
      for (const [at, { aggregateType }] of streams.entries())
        if (result.streams[at]?.beganStream && !result.repeated)
          request.onStreamBegun?.(customerId, aggregateType);
      return {
        ...decision,
        isRepeat: result.repeated,
        // Revisions go on after a removal.
        wasRemoved: result.streams.some(({ beganStream, firstRevision }) => beganStream && firstRevision > 0),
        isFiltered: result.streams.some(({ filteredEvents }) => filteredEvents),
      };
    } catch (thrown) {
      // A retry is decided on another state, so it has other events.
      if (RingfoldError.from(thrown).code !== 'APPEND_ID_REUSED') throw thrown;
      return { ...decision, ...NOT_WRITTEN, isRepeat: true };
    }
  }

  async #decide(
    read: StoredProfile,
    { customerId, statement, isAccount, isImported, message }: ProfileRequest,
    context: CallContext,
  ): Promise<ProfileDecision> {
    const { model, customerIdsOf } = this.#parts;
    const { keepsTimes } = this.streams;
    const isFirstLogIn = isAccount && statement.registeredAtMs === undefined && !read.state?.registeredAtMs;
    const { address } = statement.profile;
    const mayBeKnown = !!address && (hasMissingPart(address) || (!!isImported && hasEmptyPart(address)));
    const ids =
      keepsTimes && (isFirstLogIn || mayBeKnown || !statement.isDated)
        ? await customerIdsOf(customerId, context)
        : [];
    const linked = await this.streams.readAll(
      ids.filter((id) => id !== customerId),
      context,
    );
    const registeredAtMs = isFirstLogIn ? firstRegistration(statement, linked) : statement.registeredAtMs;
    const staged = message
      ? withStagedTraits(model, customerId, statement.profile, message.activity.events[0]!)
      : statement.profile;
    const { profile, unsupported } = withStorableAddress(
      staged,
      { own: read, linked: mayBeKnown ? linked : [] },
      this.streams.keepsPartialAddresses,
    );
    const isTraced = keepsTimes && statement.version && needsEvents(read, profile);
    const decision = decideProfile(
      isTraced ? { ...read, events: await this.streams.eventsOf(customerId, PROFILE_TYPES, context) } : read,
      { ...statement, profile, registeredAtMs },
      {
        canStore: (type) => this.streams.canStore(type),
        canRestate: (fact) => canRestate(model, customerId, fact),
        keepsTimes,
        keepsHistory: message !== undefined,
        linked,
      },
    );
    return { ...decision, unsupported: [...decision.unsupported, ...unsupported] };
  }

  async #withTags(
    decision: ProfileDecision,
    read: ReadProfile,
    { customerId, statement: { tags, asOfMs } }: ProfileRequest,
    context: CallContext,
  ): Promise<ProfileDecision> {
    if (tags === undefined) return decision;
    if (!this.streams.canStoreTags)
      return tags.names.length === 0
        ? decision
        : { ...decision, unsupported: [...decision.unsupported, 'tags'] };
    // Most customers of a list have no tags, and then need no event whatever the others have.
    const ids =
      tags.names.length > 0 || hasTagEvents(read) ? await this.#parts.customerIdsOf(customerId, context) : [];
    const otherIds = ids.filter((id) => id !== customerId);
    const profiles = [read, ...(await this.streams.readAll(otherIds, context))];
    const { events, times, outdated } = decideTags(
      await this.streams.withTagEvents(profiles, context),
      tags,
      asOfMs,
    );
    return {
      ...decision,
      events: [...decision.events, ...events],
      times: { ...decision.times, ...times },
      outdated: [...decision.outdated, ...outdated],
    };
  }
}

/**
 * A source that knows only a person's city or country must not erase the rest of the same address. An import has compared
 * its row with the customer's own address, but does not see those of linked customers.
 */
function withStorableAddress(
  profile: StatedProfile,
  { own, linked }: { own: StoredProfile; linked: readonly StoredProfile[] },
  keepsPartialAddresses: boolean,
): { profile: StatedProfile; unsupported: string[] } {
  const { address: stated, ...rest } = profile;
  if (!stated) return { profile, unsupported: [] };
  const known = [own, ...linked].map((one) => storedFact(one, { kind: 'contact', name: 'address' }));
  const latest = known.toSorted(compareFacts).at(-1)!;
  if ((hasMissingPart(stated) || latest !== known[0]) && isPartOf(stated, latest.value))
    return { profile: rest, unsupported: [] };
  const address = withEmptyParts(stated);
  return hasEmptyPart(address) && !keepsPartialAddresses
    ? { profile: rest, unsupported: ['address'] }
    : { profile: { ...profile, address }, unsupported: [] };
}

/** A person's state shows its latest registration, so the first log-in of a known person must not add a later one. */
function firstRegistration({ asOfMs }: ProfileStatement, linked: readonly StoredProfile[]): number {
  const timesMs = linked.map(({ state }) => state?.registeredAtMs ?? 0);
  return Math.min(asOfMs, ...timesMs.filter((atMs) => atMs > UNDATED_AT_MS));
}

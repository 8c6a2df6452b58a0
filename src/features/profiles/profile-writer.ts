/**
 * Stores profile statements from reports, webhooks, `identify` messages and dated lists. The pure rules in
 * `core/shop/profile` decide, and this folder reads and writes. A profile has two streams: `customer` has an event for
 * each change, and `$profile` records when each field was last stated, even if its value did not change.
 *
 * Invariants:
 * - Both streams are written atomically, at the revisions that were read.
 * - `$profile` holds only hashes and times, so a redaction finds no value there.
 * - Linked customers cannot be written atomically. So `reconcile` follows each statement and each link, and appends
 *   what the person's combined state needs to show the latest values.
 *
 * Sources repeat a whole profile at each login and in each export, and an event for each repeat would flood histories
 * and consumers. But a repeat's time matters: after A on day 10 and A on day 30, a late B of day 20 must lose.
 * `$profile` is a reserved stream and not a value, because callers could see and change a value. So a dated list is
 * decided on the node, unlike a file of orders.
 */

import type { CallContext, StreamEvents, WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { BoundedPart } from '../../core/shop/customer-state.js';
import type { Recipient } from '../../core/shop/guarded-write.js';
import { bringsOldConsent } from '../../core/shop/history.js';
import type { Identifier } from '../../core/shop/people.js';
import { type ConsentDoubt, consentDoubts } from '../../core/shop/profile/consent-doubts.js';
import {
  decideProfile,
  type ProfileDecision,
  type ProfileStatement,
} from '../../core/shop/profile/decide.js';
import { decideConsents, isConsentRepeat } from '../../core/shop/profile/decide-consents.js';
import { decideEmailDeletion } from '../../core/shop/profile/deleted-email.js';
import {
  addressChangeOf,
  replacesAddress,
  withoutLostAddress,
} from '../../core/shop/profile/earlier-addresses.js';
import { compareFacts, type StoredProfile, storedFact } from '../../core/shop/profile/facts.js';
import type { StatedProfile } from '../../core/shop/profile/fields.js';
import { GROWING_PARTS, maybeRestoredTraits, overfullParts } from '../../core/shop/profile/full-state.js';
import { PROFILE_TYPES } from '../../core/shop/profile/lists/list-history.js';
import {
  hasEmptyPart,
  hasMissingPart,
  isPartOf,
  withEmptyParts,
} from '../../core/shop/profile/partial-address.js';
import { needsEvents, type TracedProfile } from '../../core/shop/profile/record-versions.js';
import { type FieldNotice, hasNewValue, withoutRedacted } from '../../core/shop/profile/redacted-fields.js';
import { decideFittingTags } from '../../core/shop/profile/tag-limit.js';
import { hasTagEvents, type TaggedProfile } from '../../core/shop/profile/tags.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { CustomerLocks } from '../base/admission/customer-locks.js';
import type { LimitDrops } from '../base/limit-drops.js';
import { type Change, NO_CHANGE, type StreamChange } from '../base/optimistic-updates.js';
import { writesBuiltInCustomer } from '../base/read-built-in-customer.js';
import { identity } from '../identity/aggregates.js';
import { forgetsTimes } from '../identity/stated-times.js';
import { canRestate, withStagedTraits } from './apply-intake-stages.js';
import { InheritedOptOuts, type KeptOptOuts } from './inherited-opt-outs.js';
import { type ProfileParts, ProfileStreams, type ReadProfile } from './profile-streams.js';
import { type ProfiledPerson, type Reconciled, Reconciler, type ReconcilerParts } from './reconciler.js';
import { withoutRedactedListTags } from './redacted-list-tags.js';

export interface ProfileRequest extends Recipient, Pick<WriteRequest, 'isImported' | 'skipsRules'> {
  readonly statement: ProfileStatement;
  /** Whether the customer is an account. Its first statement then registers it, even without `registeredAtMs`. */
  readonly isAccount: boolean;
  readonly metadata: object;
  /** A tracked message, which is stored in the same write. */
  readonly message?: { readonly appendId: Uint8Array; readonly activity: StreamEvents };
  readonly isDryRun?: boolean | undefined;
  /** The email address that has identified the customer, in its normal form. It counts if the profile has none. */
  readonly givenAddress?: string | undefined;
}

interface WriterDecision extends ProfileDecision {
  /** Whether the statement has shown a change of the email address, or an earlier time for one. */
  readonly changesAddress?: boolean;
}

export interface ProfileOutcome extends WriterDecision {
  /** Whether the change of address has arrived after somebody's later use of the former address. */
  readonly isAddressReused?: boolean;
  /** Whether the tracked message was stored before, so that nothing was written. */
  readonly isRepeat: boolean;
  /** Whether the write has recreated a stream that had been removed. */
  readonly wasRemoved: boolean;
  /** Whether an intake stage of the model has dropped some of the events. */
  readonly isFiltered: boolean;
  /** The person's other customers, if any of them has a profile. */
  readonly linkedIds?: readonly string[];
  /** The parts that the events have added to, and in which the linked customers have too much together. */
  readonly overfull?: readonly BoundedPart[];
  readonly notices?: readonly FieldNotice[];
  readonly doubts?: readonly ConsentDoubt[];
}

interface DecidedOutcome extends ProfileOutcome {
  readonly inputs?: DecisionInputs | undefined;
}

const REPEATED: ProfileOutcome = {
  events: [],
  times: {},
  outdated: [],
  surplus: [],
  unsupported: [],
  isRepeat: true,
  wasRemoved: false,
  isFiltered: false,
};

/** What the decision on a statement depends on. */
interface DecisionInputs {
  /** The customer's stored profile. It includes events only if they are needed to compare record versions. */
  readonly own: ReadProfile & TracedProfile;
  /** The person's other customers, if the statement needs them. */
  readonly linked: readonly ReadProfile[];
  /** The statement, as far as the model can store it. */
  readonly statement: ProfileStatement;
  /** The addresses that the statement brings, and whose opt-outs it has. */
  readonly newAddresses: readonly Identifier[];
  /** As in `ProfiledPerson`, if the statement needs them. */
  readonly lostAddresses: readonly string[];
  /** The paths of the fields that the model cannot store. */
  readonly unsupported: readonly string[];
  /** The person's profiles with their tag events, this customer's first. Undefined if no tags will be stored. */
  readonly tagged: readonly TaggedProfile[] | undefined;
}

export interface WriterParts extends ProfileParts, ReconcilerParts, KeptOptOuts {
  readonly drops: LimitDrops;
  /** Whether somebody has used an address of the customer's person after it was given up. */
  hasReusedAddress(customerId: string, context: CallContext): Promise<boolean>;
  /**
   * Stores the links that are so far only inferred when the person is read. The counts and events of segments follow
   * only stored links.
   */
  settleLinks(customerId: string, context: CallContext): Promise<void>;
}

/** Stores profile statements. A node has one writer for all ways in which they arrive. */
export class ProfileWriter {
  readonly streams: ProfileStreams;
  readonly optOuts: InheritedOptOuts;
  readonly reconciler: Reconciler;
  readonly #parts: WriterParts;
  /** Runs one write at a time for each customer, because concurrent ones would conflict and retry. */
  readonly #writes: CustomerLocks;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.#writes = new CustomerLocks(parts.clock);
    this.streams = new ProfileStreams(parts);
    this.optOuts = new InheritedOptOuts(this.streams, parts);
    this.reconciler = new Reconciler(this.streams, this.optOuts, parts);
  }

  /** Decides what the customer's stream lacks, and writes that at the revision that was read. @throws as `write` */
  async write(request: ProfileRequest, context: CallContext): Promise<ProfileOutcome> {
    const { customerId, isDryRun } = request;
    const { inputs, ...outcome } = await this.#writes.run(customerId, context, () =>
      this.#store(request, context),
    );
    // Do this for a repeated statement too, because its first attempt may have failed at this point.
    const reconciled = isDryRun ? undefined : await this.#reconcileAfter(request, inputs, outcome, context);
    const person = reconciled?.linkedProfiles ?? inputs?.linked ?? [];
    if (!isDryRun && request.statement.consents.some(({ isGiven }) => !isGiven))
      await this.#parts.settleLinks(customerId, context);
    const isAddressReused =
      !isDryRun && outcome.changesAddress && (await this.#parts.hasReusedAddress(customerId, context));
    const linked = person.filter((other) => other.customerId !== customerId);
    const doubts =
      inputs && this.streams.keepsTimes ? consentDoubts(inputs.own, linked, inputs.statement) : [];
    doubts.push(...(reconciled?.doubts ?? []));
    const grown = outcome.events.map(({ type }) => GROWING_PARTS.get(type));
    const overfull = overfullParts(person).filter((part) => grown.includes(part));
    if (!isDryRun) for (const part of overfull) this.#parts.drops.record(part);
    return {
      ...outcome,
      isAddressReused,
      doubts,
      overfull,
      linkedIds: reconciled?.linkedIds ?? linked.map((other) => other.customerId),
    };
  }

  async #reconcileAfter(
    { customerId, likelyReads, isImported, statement }: ProfileRequest,
    inputs: DecisionInputs | undefined,
    { wasRemoved }: ProfileOutcome,
    context: CallContext,
  ): Promise<Reconciled> {
    const hasConsents = statement.consents.length > 0 || !!inputs?.newAddresses.length;
    const isOwnSettled =
      !hasConsents ||
      (inputs !== undefined &&
        !wasRemoved &&
        !inputs.own.wasRemoved &&
        !(await this.optOuts.hasMissed(inputs, context)));
    const request = { customerId, likelyReads, isImported, mayGive: true, isOwnSettled };
    return await this.reconciler.reconcile({ ...request, leavesMark: hasConsents }, context);
  }

  /**
   * Returns the events for a statement, for the caller to write. The statement must have no version, tags or consents.
   * The caller's write must expect that `$profile` does not exist, and `reconcile` must follow it.
   */
  async plan(
    request: ProfileRequest,
    state: ReadProfile['state'],
    context: CallContext,
  ): Promise<{ decision: ProfileDecision; streams: StreamChange[] }> {
    const own = { customerId: request.customerId, state, times: {} };
    const decision = this.#decide(
      request,
      await this.#readInputs(request, { own, isAlone: false, isPlanned: true }, context, context),
    );
    return { decision, streams: this.streams.streamsOf(decision, request.metadata) };
  }

  /** Reads the profiles of a customer's person. It returns none if there is only one. */
  async linkedProfiles(customerId: string, context: CallContext): Promise<ReadProfile[]> {
    const { profiledIds } = await this.#parts.personOf({ customerId }, context);
    return profiledIds.length > 1 ? await this.streams.readAll(profiledIds, context) : [];
  }

  /**
   * Stores a statement. If an older plain append has overridden stated contact data, that data is restored first. This
   * is tried only once, because the model may refuse it.
   */
  async #store(request: ProfileRequest, context: CallContext): Promise<DecidedOutcome> {
    try {
      const outcome = await this.#update(request, { awaitsRestore: !request.isDryRun }, context);
      if (outcome !== undefined) return outcome;
      await this.streams.restore(request.customerId, context, request.isImported);
      return (await this.#update(request, { awaitsRestore: false }, context))!;
    } catch (thrown) {
      // A retried message has the same append id but other events, because the first attempt has changed the state.
      if (RingfoldError.from(thrown).code !== 'APPEND_ID_REUSED') throw thrown;
      return REPEATED;
    }
  }

  /**
   * Reads the profile, decides on the statement, and writes the result. With `awaitsRestore`, it writes nothing and
   * returns undefined if the customer has overridden contact data.
   */
  async #update(
    request: ProfileRequest,
    { awaitsRestore }: { awaitsRestore: boolean },
    context: CallContext,
  ): Promise<DecidedOutcome | undefined> {
    const { customerId, aloneAt, notRemovedAfter, isImported, skipsRules, message, metadata } = request;
    const wanted = this.streams.wanted(customerId, async (own, reading) => {
      if (awaitsRestore && (await this.streams.overriddenIn(own, reading)).length > 0) return undefined;
      const isAlone =
        aloneAt !== undefined && (await reading.head(customerId, identity.type))?.lastRevision === aloneAt;
      return await this.#readInputs(request, { own, isAlone }, reading, context);
    });
    const decide = (
      inputs: DecisionInputs | undefined,
    ): Change & { profile?: WriterDecision & { inputs: DecisionInputs } } => {
      if (inputs === undefined) return NO_CHANGE;
      const profile = { ...this.#decide(request, inputs), inputs };
      if (request.isDryRun) return { ...NO_CHANGE, profile };
      const streams = [...(message ? [message.activity] : []), ...this.streams.streamsOf(profile, metadata)];
      const isOld = bringsOldConsent(profile.events, request.statement, this.#parts.clock.nowMs(), context);
      const { appendId } = message ?? {};
      return { profile, streams, appendId, notRemovedAfter, isImported: isImported || isOld, skipsRules };
    };
    const { decision, written } = await this.#parts.updates.update(customerId, wanted, decide, context);
    const streams = written?.streams ?? [];
    if (
      written &&
      decision.profile &&
      forgetsTimes(decision.profile.inputs.own.times, decision.profile.times)
    )
      this.#parts.drops.record('stated-fields');
    return (
      decision.profile && {
        ...decision.profile,
        isRepeat: written?.repeated ?? false,
        // A removal does not reset revisions, so a stream that begins above 0 was removed before.
        wasRemoved: streams.some(({ beganStream, firstRevision }) => beganStream && firstRevision > 0),
        isFiltered: streams.some(({ filteredEvents }) => filteredEvents),
      }
    );
  }

  /**
   * Reads what the decision needs. Linked customers are read outside `reading`, because the write cannot check their
   * revisions anyway. `reconcile` makes up for a concurrent change to them.
   */
  async #readInputs(
    request: ProfileRequest,
    { own, isAlone, isPlanned }: { own: ReadProfile; isAlone: boolean; isPlanned?: boolean },
    reading: CallContext,
    context: CallContext,
  ): Promise<DecisionInputs> {
    const { customerId, likelyReads, statement, isAccount, isImported, isDryRun, message } = request;
    const { model, personOf } = this.#parts;
    const { streams } = this;
    let others: ReadProfile[] | undefined = isAlone ? [] : undefined;
    let person: Promise<ProfiledPerson> | undefined;
    const readPerson = () => (person ??= personOf({ customerId, likelyReads }, context));
    const readOthers = async () => {
      others ??= await streams.readAll(
        (await readPerson()).profiledIds.filter((id) => id !== customerId),
        context,
      );
      return others;
    };
    const isFirstLogIn = isAccount && statement.registeredAtMs === undefined && !own.state?.registeredAtMs;
    const { address } = statement.profile;
    const mayBeKnown = !!address && (hasMissingPart(address) || (!!isImported && hasEmptyPart(address)));
    const { optOuts, newAddresses } = await this.optOuts.read(request, own, readOthers, context);
    const weighsConsents =
      optOuts.length > 0 ||
      (streams.keepsTimes && statement.consents.length > 0 && (isDryRun || !isConsentRepeat(own, statement)));
    const linked =
      streams.keepsTimes && (isFirstLogIn || mayBeKnown || weighsConsents || !statement.isDated)
        ? await readOthers()
        : [];
    const registeredAtMs = isFirstLogIn ? firstRegistration(statement, linked) : statement.registeredAtMs;
    const staged = message
      ? withStagedTraits(model, customerId, statement.profile, message.activity.events[0]!)
      : statement.profile;
    const { profile, unsupported } = withStorableAddress(
      staged,
      { own, linked: mayBeKnown ? linked : [] },
      writesBuiltInCustomer(model),
    );
    const mayUndoRedaction = streams.keepsTimes && !isPlanned && hasNewValue(own, { ...statement, profile });
    const isTraced = streams.keepsTimes && statement.version && needsEvents(own, profile);
    const { tags } = statement;
    let tagged: TaggedProfile[] | undefined;
    if (tags !== undefined && streams.canStoreTags) {
      // Skip reading the linked customers if neither the statement nor this customer has tags, which is the usual case.
      const otherProfiles = tags.names.length > 0 || hasTagEvents(own) ? await readOthers() : [];
      tagged = [
        ...(await streams.withTagEvents([own], reading)),
        ...(await streams.withTagEvents(otherProfiles, context)),
      ];
    } else if (tags !== undefined && tags.names.length > 0) unsupported.push('tags');
    return {
      own: isTraced ? { ...own, events: await streams.eventsOf(customerId, PROFILE_TYPES, reading) } : own,
      linked: mayUndoRedaction ? await readOthers() : linked,
      statement: { ...statement, profile, registeredAtMs, optOuts },
      newAddresses,
      lostAddresses: replacesAddress(own, statement) ? (await readPerson()).lostAddresses : [],
      unsupported,
      tagged,
    };
  }

  #decide(
    { customerId, message, metadata }: ProfileRequest,
    { own, linked, statement: whole, lostAddresses, unsupported, tagged }: DecisionInputs,
  ): WriterDecision & Pick<ProfileOutcome, 'notices'> {
    const { keepsTimes } = this.streams;
    const owned = withoutLostAddress(whole, lostAddresses);
    const redacted = withoutRedacted(own, linked, owned.statement);
    const { statement, ...email } = decideEmailDeletion(own, linked, redacted.statement, {
      source: Object(metadata).source,
      canDelete: keepsTimes && writesBuiltInCustomer(this.#parts.model),
    });
    const consents = keepsTimes ? decideConsents(own, linked, statement) : undefined;
    const decision = decideProfile(own, consents ? { ...statement, consents: [] } : statement, {
      canStore: (type) => this.streams.canStore(type),
      canRestate: (fact) => canRestate(this.#parts.model, customerId, fact),
      keepsTimes,
      keepsHistory: message !== undefined,
      linked,
    });
    const tags =
      tagged && decideFittingTags(tagged, withoutRedactedListTags(tagged, statement.tags!), statement.asOfMs);
    const restored = maybeRestoredTraits(own.state, decision.events).map(
      (path) => ({ code: 'maybe-removed', path }) as const,
    );
    const address = keepsTimes ? addressChangeOf(own, statement, decision) : undefined;
    return {
      ...decision,
      changesAddress: address?.isNews,
      events: [...decision.events, ...email.events, ...(consents?.events ?? []), ...(tags?.events ?? [])],
      times: { ...decision.times, ...email.times, ...consents?.times, ...tags?.times, ...address?.times },
      notices: [...owned.notices, ...redacted.notices, ...email.notices, ...restored],
      outdated: [
        ...decision.outdated,
        ...redacted.outdated,
        ...(consents?.outdated ?? []),
        ...(tags?.outdated ?? []),
      ],
      surplus: [...decision.surplus, ...(consents?.surplus ?? []), ...(tags?.surplus ?? [])],
      unsupported: [...decision.unsupported, ...unsupported],
    };
  }
}

/**
 * Drops a partial address, such as only a city, that would replace a fuller version of the same address. An import has
 * already checked this for the customer itself, but not for linked customers. Also drops a partial address that the
 * model cannot store.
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

/**
 * Returns the registration time for a first log-in: the earliest of the statement's time and the linked customers'
 * registrations. A person's state shows its latest registration, so the first log-in of a known person must not add a
 * later one.
 */
function firstRegistration({ asOfMs }: ProfileStatement, linked: readonly StoredProfile[]): number {
  const timesMs = linked.map(({ state }) => state?.registeredAtMs ?? 0);
  return Math.min(asOfMs, ...timesMs.filter((atMs) => atMs > UNDATED_AT_MS));
}

/**
 * Linked customers and the opt-outs of their addresses cannot be written atomically. So each writer calls `reconcile`
 * after its own write, and that appends what the person's state then lacks. If two writers run at once, at least one
 * call sees both writes. A call that fails leaves a mark, and the cluster repeats it:
 * docs/internals/decisions/0072-the-cluster-finishes-a-sale.md.
 */

import type { CallContext, WriteRequest } from '../../core/customer-store.js';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../core/feature-levels.js';
import { isConstraintError } from '../../core/model/constraints.js';
import type { Model } from '../../core/model/model.js';
import { type Recipient, type RemovalGuards, writeGuarded } from '../../core/shop/guarded-write.js';
import { type NewFact, type ProfileChange, RESTATED } from '../../core/shop/profile/change.js';
import type { ConsentDoubt } from '../../core/shop/profile/consent-doubts.js';
import { purposesOf } from '../../core/shop/profile/decide-consents.js';
import { dueConsents } from '../../core/shop/profile/due-consents.js';
import { pathOf } from '../../core/shop/profile/facts.js';
import { GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { restatements } from '../../core/shop/profile/restate.js';
import { mayShareTags, restatedTags } from '../../core/shop/profile/tags.js';
import { latestWithdrawals, type Withdrawal } from '../../core/shop/suppression.js';
import type { Clock } from '../../ports/clock.js';
import { unlessModelFailure } from '../base/model-failures.js';
import type { Snapshot } from '../base/optimistic-updates.js';
import type { Reading } from '../base/reading/reading.js';
import { InnerContext } from '../base/reserved-streams.js';
import type { Marks, TaskOf } from '../identity/sale-marks.js';
import { canRestate } from './apply-intake-stages.js';
import type { BoundProfile, InheritedOptOuts } from './inherited-opt-outs.js';
import type { ProfileStreams, ReadProfile } from './profile-streams.js';

/**
 * Time that a call waits for the comparison of a consent with other sources and linked customers. Past this limit, the
 * cluster finishes it, and an append succeeds with the warning `consents-unfinished`.
 */
const CHECK_MS_MAX = 5000;
/** Time to store a mark, which allows for a change of leader. The check may have used up the caller's own time. */
const MARK_MS_MAX = 5000;

/** The customers whose profiles make up a person's. */
export interface ProfiledPerson {
  readonly customerIds: readonly string[];
  /** The customers that have a profile so far. Empty if the person has only one customer. */
  readonly profiledIds: readonly string[];
  /** The email addresses that have passed from the person to somebody else. */
  readonly lostAddresses: readonly string[];
  /** The customers beyond a disproved link whose end is not stored yet. */
  readonly disprovedIds: readonly string[];
}

export interface ReconcilerParts {
  readonly model: Model;
  readonly clock: Clock;
  readonly marks: Marks;
  /** Default: the cluster has this release's level. */
  featureLevel?(): number;
  personOf(recipient: Recipient, context: CallContext): Promise<ProfiledPerson>;
}

export interface ReconcileRequest extends Recipient, Pick<WriteRequest, 'isImported'> {
  /** After a statement, a link or an unlink, values and consents may be restated. Otherwise consents can only end. */
  readonly mayGive?: boolean;
  /** The write has weighed the customer's own profile, so a person without a second one needs nothing. */
  readonly isOwnSettled?: boolean;
  /** A customer that has just been unlinked. Its person is reconciled too, in the purposes of both. */
  readonly formerPartnerId?: string;
  /** Further withdrawals that bind the customer. */
  readonly optOuts?: readonly Withdrawal[];
  /** Whether a failure marks the customer before it is thrown. */
  readonly leavesMark?: boolean;
}

export interface Reconciled {
  /** The person's profiles as they are afterwards. Empty if none had to be read. */
  readonly profiles: readonly BoundProfile[];
  /** The same, but empty for a person with one profile. */
  readonly linkedProfiles: readonly BoundProfile[];
  /** The person's other customers, if it has several profiles. */
  readonly linkedIds: readonly string[];
  /** One for each consent of the customer that an opt-out has ended. */
  readonly doubts: readonly ConsentDoubt[];
}

/** Customers that are one person, or will be after a removal. */
export interface Side {
  readonly customerIds: readonly string[];
  readonly mayGive?: boolean | undefined;
  /** The customers that get the withdrawals of all who are outside this side. */
  readonly heirIds?: readonly string[];
}

interface Subject extends Pick<ReconcileRequest, 'customerId' | 'isImported' | 'optOuts'> {
  /** The customer's profile, if it is being removed. It belongs to no side. */
  readonly leaving?: ReadProfile;
}

/** What one call has done so far. */
interface Progress extends Subject {
  /** A change that a model has refused or altered stays due, and must not be tried for ever. */
  readonly triedChanges: Set<string>;
  readonly optedOutPurposes: Set<string>;
}

const NOTHING: Reconciled = { profiles: [], linkedProfiles: [], linkedIds: [], doubts: [] };

export class Reconciler {
  readonly #streams: ProfileStreams;
  readonly #optOuts: InheritedOptOuts;
  readonly #parts: ReconcilerParts;

  constructor(streams: ProfileStreams, optOuts: InheritedOptOuts, parts: ReconcilerParts) {
    this.#streams = streams;
    this.#optOuts = optOuts;
    this.#parts = parts;
  }

  /** Stores what is due for a customer's person, until a round writes nothing. It is safe to repeat. */
  async reconcile(request: ReconcileRequest, context: CallContext): Promise<Reconciled> {
    if (!this.#streams.keepsTimes) return NOTHING;
    const { customerId, mayGive, formerPartnerId } = request;
    try {
      const person = await this.#parts.personOf(request, context);
      // Most persons are one customer and its devices. With a single profile, there is no conflict to resolve.
      const isAlone = person.profiledIds.length < 2;
      if (request.isOwnSettled && isAlone && person.disprovedIds.length === 0) return NOTHING;
      const sides: Side[] = [{ customerIds: profileIdsOf(customerId, person), mayGive }];
      // The write may have disproved a link, which leaves both sides without the other's answers.
      for (const id of [...person.disprovedIds, ...(formerPartnerId ? [formerPartnerId] : [])]) {
        const other = await this.#parts.personOf({ customerId: id }, context);
        if (!sides.some(({ customerIds }) => other.customerIds.some((one) => customerIds.includes(one))))
          sides.push({ customerIds: profileIdsOf(id, other), mayGive: mayGive && id === formerPartnerId });
      }
      const { profiles, doubts } = await this.reconcileSides(request, async () => sides, context);
      if (isAlone) return { ...NOTHING, profiles, doubts };
      const linkedIds = person.customerIds.filter((id) => id !== customerId);
      return { profiles, linkedProfiles: profiles, linkedIds, doubts };
    } catch (thrown) {
      if (request.leavesMark)
        for (const id of formerPartnerId ? [customerId, formerPartnerId] : [customerId])
          await this.#mark(id, { isImported: request.isImported }, context, context.deadlineMs).catch(() => {
            // The caller learns of the first failure, and its repeat reconciles.
          });
      throw thrown;
    }
  }

  /**
   * As `reconcile`, for given persons. The result is about the first.
   * @param readSides is called for each round, so that it can leave out a customer that was removed meanwhile
   */
  async reconcileSides(
    { customerId, isImported, optOuts, leaving }: Subject,
    readSides: () => Promise<readonly Side[]>,
    context: CallContext,
  ): Promise<Pick<Reconciled, 'profiles' | 'doubts'>> {
    const sets = { triedChanges: new Set<string>(), optedOutPurposes: new Set<string>() };
    const progress = { customerId, isImported, optOuts, leaving, ...sets };
    const profiles = await writeGuarded(context, async (guards) =>
      this.#round(await readSides(), progress, guards, context),
    );
    const doubts = [...progress.optedOutPurposes].map(
      (name) => ({ code: 'withdrawal-stands', path: pathOf({ kind: 'consents', name }) }) as const,
    );
    return { profiles, doubts };
  }

  /**
   * Returns the result of `work`, or undefined if it has failed and the customer is marked. It serves writers whose own
   * write has succeeded, and whose caller would therefore not repeat it.
   * @param work calls `begin` for its context when it starts, so that time in a queue does not count
   * @throws if no mark can be stored
   */
  async orMark<Result>(
    { customerId, ...task }: { readonly customerId: string } & MarkedWrites,
    context: CallContext,
    work: (begin: () => CallContext) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await work(() => this.#within(CHECK_MS_MAX, context, context.deadlineMs));
    } catch {
      await this.#mark(customerId, task, context);
      return undefined;
    }
  }

  /** Ends the consents that no longer count after a customer has lost a partner. A repeat of that call would not find it. */
  async reconcileOrMark(customerId: string, context: CallContext): Promise<void> {
    await this.orMark({ customerId }, context, (begin) => this.reconcile({ customerId }, begin()));
  }

  /**
   * Returns a person's profiles with their opt-outs, or undefined if one of these consents must end for the person or for
   * one of its customers. It writes nothing.
   */
  async unlessWithdrawalIsDue(
    person: readonly ReadProfile[],
    purposes: readonly string[],
    context: CallContext,
  ): Promise<BoundProfile[] | undefined> {
    const bound = await this.#optOuts.bind(person, context);
    return dueConsents(bound, { purposes }).some((change) => hasEvent(change, WITHDRAWN)) ? undefined : bound;
  }

  /** Reads the profiles that `reconcile` weighs, at the moment of a reading. */
  async profilesIn(customerId: string, reading: Reading): Promise<ReadProfile[]> {
    const ids = profileIdsOf(customerId, await this.#parts.personOf({ customerId }, reading));
    const read = ids.map((id) => this.#streams.read(id, reading).catch(unlessModelFailure));
    return (await Promise.all(read)).filter((profile) => profile !== undefined);
  }

  /** Returns the first side's profiles if nothing was due. A write may override another writer's, so it needs a next round. */
  async #round(sides: readonly Side[], progress: Progress, guards: RemovalGuards, context: CallContext) {
    const { triedChanges, isImported } = progress;
    const snapshots = await this.#streams.snapshotsOf(
      sides.flatMap(({ customerIds }) => customerIds),
      context,
    );
    const all = await this.#read(snapshots, progress, context);
    const membersOf = (side: Side | undefined) =>
      all.filter(({ customerId }) => side?.customerIds.includes(customerId));
    const countBefore = triedChanges.size;
    for (const side of sides) {
      const due = await this.#dueChanges(side, membersOf(side), all, progress, context);
      // A yes goes first. If the call fails after a withdrawal that overrides it, a repeat may not restate it.
      due.sort((one, other) => Number(hasEvent(other, GIVEN)) - Number(hasEvent(one, GIVEN)));
      for (const { profile, ...change } of due) {
        const { customerId } = profile;
        const key = JSON.stringify([customerId, change]);
        const streams = this.#streams.streamsOf(change, RESTATED);
        if (streams.length === 0 || triedChanges.has(key)) continue;
        // Only the revision of an existing stream shows that its customer has not been removed.
        const isFenced = profile.state !== undefined && change.events.length > 0;
        const notRemovedAfter = isFenced ? undefined : guards.of(customerId);
        const snapshot = snapshots[all.indexOf(profile)]!;
        const isDone = await snapshot.write({ streams, isImported, notRemovedAfter }).then(
          (result) => result !== undefined,
          (thrown) =>
            !guards.record(customerId, thrown) &&
            (isConstraintError(thrown) || (unlessModelFailure(thrown) ?? true)),
        );
        if (!isDone) return undefined;
        triedChanges.add(key);
      }
    }
    return triedChanges.size === countBefore ? membersOf(sides[0]) : undefined;
  }

  async #read(snapshots: readonly Snapshot<ReadProfile>[], progress: Progress, context: CallContext) {
    const { customerId, optOuts, leaving = [] } = progress;
    const bound = await this.#optOuts.bind(snapshots.map(({ input }) => input).concat(leaving), context);
    return bound.map((one) =>
      optOuts && one.customerId === customerId
        ? { ...one, optOuts: latestWithdrawals([...one.optOuts, ...optOuts]) }
        : one,
    );
  }

  async #dueChanges(
    { mayGive, heirIds }: Side,
    profiles: readonly BoundProfile[],
    all: readonly BoundProfile[],
    progress: Progress,
    context: CallContext,
  ) {
    const isAllowed = ({ customerId }: ReadProfile, fact: NewFact) =>
      canRestate(this.#parts.model, customerId, fact);
    const consents = dueConsents(profiles, {
      purposes: purposesOf(all),
      mayGive,
      movesEvents: (this.#parts.featureLevel?.() ?? FEATURE_LEVEL) < FEATURE_LEVELS.consentOrder,
      leaving: heirIds ? all.filter((one) => !profiles.includes(one)) : [],
      isHeir: ({ customerId }) => heirIds?.includes(customerId) === true,
      canRestate: isAllowed,
    });
    const values = mayGive ? restatements(profiles, isAllowed) : [];
    const tags =
      mayGive && this.#streams.canStoreTags && mayShareTags(profiles)
        ? restatedTags(await this.#streams.withTagEvents(profiles, context))
        : [];
    return profiles.map((profile, at) => {
      if (profile.customerId === progress.customerId)
        for (const purpose of consents[at]!.optedOut) progress.optedOutPurposes.add(purpose);
      const parts = [values[at], consents[at], tags[at]];
      const events = parts.flatMap((part) => part?.events ?? []);
      const times = events.length > 0 ? parts.map((part) => part?.times) : [consents[at]!.times];
      return { profile, events, times: Object.assign({}, ...times) as ProfileChange['times'] };
    });
  }

  #mark(customerId: string, task: MarkedWrites, context: CallContext, latestMs?: number): Promise<void> {
    const { marks } = this.#parts;
    const { withdrawnAtMs = [], isImported = false } = task;
    const mark = marks.create({ kind: 'consents', withdrawnAtMs: [...withdrawnAtMs], isImported });
    return marks.add(customerId, mark, this.#within(MARK_MS_MAX, context, latestMs));
  }

  #within(durationMs: number, { principal }: CallContext, latestMs = Number.POSITIVE_INFINITY): CallContext {
    return new InnerContext({
      principal,
      deadlineMs: Math.min(this.#parts.clock.monotonicMs() + durationMs, latestMs),
    });
  }
}

/** What a mark says of the writes that it stands for. */
interface MarkedWrites {
  readonly withdrawnAtMs?: Readonly<TaskOf<'consents'>['withdrawnAtMs']>;
  readonly isImported?: boolean | undefined;
}

function profileIdsOf(customerId: string, { profiledIds }: ProfiledPerson): readonly string[] {
  return profiledIds.length > 0 ? profiledIds : [customerId];
}

function hasEvent({ events }: ProfileChange, type: string): boolean {
  return events.some((event) => event.type === type);
}

import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import { untilDecided } from '../../core/retry-budget.js';
import { CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import type { Identifier } from '../../core/shop/people.js';
import type { Withdrawal } from '../../core/shop/suppression.js';
import { NEVER_REMOVED, removalPositionOf } from '../../core/stream/removal-guard.js';
import { uuidBytes, uuidText } from '../../lib/uuid/uuid.js';
import type { Random } from '../../ports/random.js';
import type { LimitDrops } from '../base/limit-drops.js';
import {
  ANY,
  type CustomerStates,
  type ReservedStreams,
  type Revised,
  STREAM_EXISTS,
  unchanged,
} from '../base/reserved-streams.js';
import {
  type Beginning,
  type Claim,
  claim,
  identity,
  NO_RESTRICTION,
  type Restriction,
  restriction,
} from './aggregates.js';
import { ClaimLookup, type StoredClaim } from './claim-lookup.js';
import type { CustomerIdentities, CustomerIdentity } from './customer-identities.js';
import type { HiddenIds } from './hidden-customer-ids.js';
import { CUSTOMER_ID, withNormalEmails } from './identifiers.js';
import { TakeBack } from './undo-unguarded-writes.js';

/** The customer to give a free identifier to. With `beginning`, the claim creates it. */
export type Claimant = Omit<Claim, 'claimId'>;

/** An identifier's restriction, combined from its hidden customers under all digest keys. */
export interface CheckedRestriction
  extends Required<
    Pick<Restriction, 'removedAtMs' | 'isBlocked' | 'recordIds' | 'handoversMs' | 'tombstones'>
  > {
  /** Only from `inspect`: withdrawals are kept for the identifier's holder. */
  readonly hasWithdrawals?: true;
  /** The revision of the stream that a suppression would be appended to. */
  readonly revision: number | undefined;
}

/**
 * Decides whom an identifier belongs to. It belongs to a customer while its claim names the customer and the customer's
 * stream has that claim. So removing a customer frees its identifiers at once. Identifiers are in their normal form, and
 * the keys of `HiddenIds` are loaded.
 */
export class Claims {
  private readonly streams: ReservedStreams;
  private readonly hiddenIds: HiddenIds;
  private readonly identities: CustomerIdentities;
  private readonly random: Random;
  private readonly drops: LimitDrops;

  constructor(
    streams: ReservedStreams,
    hiddenIds: HiddenIds,
    identities: CustomerIdentities,
    random: Random,
    drops: LimitDrops,
  ) {
    this.streams = streams;
    this.hiddenIds = hiddenIds;
    this.identities = identities;
    this.random = random;
    this.drops = drops;
  }

  /** Returns the identifier's holder. It writes nothing, so it ignores an unfinished claim. */
  holder(identifier: Identifier, context: CallContext): Promise<CustomerIdentity | undefined> {
    return this.lookUp(identifier, context).holder();
  }

  lookUp(identifier: Identifier, context: CallContext): ClaimLookup {
    const hiddenIds = this.hiddenIds.of(identifier);
    return new ClaimLookup(hiddenIds, identifier, {
      claim: async () => this.#leading(identifier, await this.#claimsAt(hiddenIds, context)),
      holder: (staked) => this.holderOf(staked, context),
    });
  }

  /**
   * As `restrictionOf` and `lookUp`, with one read for both.
   * @param known a customer that the call reads anyway, and that may be the holder
   */
  async inspect(
    identifier: Identifier,
    context: CallContext,
    known?: { readonly customerId: string; read(): Promise<CustomerIdentity> },
  ): Promise<{ restriction: CheckedRestriction; lookup: ClaimLookup }> {
    const hiddenIds = this.hiddenIds.of(identifier);
    const read: CustomerStates[] = [];
    const restrictions: (Revised<Restriction> | undefined)[] = [];
    for (const hiddenId of hiddenIds) {
      const states = await this.streams.statesOf(hiddenId, [restriction, claim], context);
      read.push(states);
      restrictions.push(await states.get(restriction));
    }
    const lookup = new ClaimLookup(hiddenIds, identifier, {
      claim: async (isFirst) =>
        this.#leading(identifier, await this.#claimsAt(hiddenIds, context, isFirst ? read : undefined)),
      holder: async (staked, isFirst) =>
        (isFirst && known?.customerId === staked.customerId && ifHolder(await known.read(), staked)) ||
        (await this.holderOf(staked, context)),
    });
    const checked = combined(restrictions);
    // The withdrawals for an address that has passed on are its former holder's.
    const hasWithdrawals =
      checked.handoversMs.length === 0 &&
      restrictions.some((found) => found?.state.withdrawals !== undefined);
    return { restriction: hasWithdrawals ? { ...checked, hasWithdrawals } : checked, lookup };
  }

  /**
   * Returns the identifier's holder, which is the claimant if the identifier was free.
   * @param checked the restriction that has allowed the claim
   * @throws CUSTOMER_REMOVED if that restriction has changed, or the claimant was removed
   */
  take(
    identifier: Identifier,
    checked: CheckedRestriction,
    claimant: Claimant,
    context: CallContext,
    lookup = this.lookUp(identifier, context),
  ): Promise<CustomerIdentity> {
    return untilDecided('the identifier', context, async () => {
      const earlier = await lookup.claim();
      const current = await lookup.holder();
      if (current !== undefined) return current;
      lookup.invalidate();
      const stored = earlier ?? (await this.stake(lookup, checked, claimant, context));
      if (stored === undefined) {
        if ((await this.restrictionAt(lookup.hiddenIds, context)).revision !== checked.revision)
          throw overtaken();
        return undefined;
      }
      const holder = earlier
        ? await this.complete(lookup.claimedAs, stored.state, context)
        : await this.completeOwn(lookup.claimedAs, stored.state, context);
      if (holder !== undefined) {
        lookup.record(holder);
        return holder;
      }
      await this.streams.remove(stored.hiddenId, claim, stored.revision, context);
      if (earlier === undefined) throw overtaken();
      return undefined;
    });
  }

  /** Recreates the missing claims for a customer's identifiers, for example after an import of this customer alone. */
  async restore(customer: CustomerIdentity, context: CallContext): Promise<void> {
    const known = { customerId: customer.customerId, read: async () => customer };
    for (const { claimId, ...identifier } of customer.identifiers) {
      const { restriction: checked, lookup } = await this.inspect(identifier, context, known);
      const holder = await this.take(
        identifier,
        checked,
        { customerId: customer.customerId },
        context,
        lookup,
      );
      if (holder.identifiers.some((held) => held.claimId === claimId)) continue;
      // A new claim only hides the restored one, which would show again when a release redacts the new one.
      await this.releaseAt(customer.customerId, claimId, context);
    }
  }

  /**
   * Frees an identifier, and erases it from its customer's events. Returns the customer that had it.
   * @param fromId leaves the claim of any other customer alone
   */
  async release(identifier: Identifier, context: CallContext, fromId?: string): Promise<string | undefined> {
    let holderId: string | undefined;
    for (const stored of await this.all(identifier, context)) {
      if (fromId !== undefined && stored.state.customerId !== fromId) continue;
      // An unfinished claim is finished first, or its caller could still add the identifier after the release.
      const holder =
        (await this.holderOf(stored.state, context)) ??
        (await this.complete(identifier, stored.state, context));
      if (holder !== undefined) await this.releaseAt(holder.customerId, stored.state.claimId, context);
      await this.redactValue(stored.state, context);
      await this.streams.remove(stored.hiddenId, claim, stored.revision, context);
      holderId ??= holder?.customerId;
    }
    return holderId;
  }

  /** Removes the claims of a customer that is being removed, because they name it. */
  async erase(
    { customerId, identifiers }: Pick<CustomerIdentity, 'customerId' | 'identifiers'>,
    context: CallContext,
  ): Promise<void> {
    await Promise.all(
      identifiers.map(async (identifier) => {
        for (const { hiddenId, state, revision } of await this.all(identifier, context))
          if (state.customerId === customerId && state.claimId === identifier.claimId)
            await this.streams.remove(hiddenId, claim, revision, context);
      }),
    );
  }

  /** Removes the identity of a customer without data, and its claims. */
  async takeBack(customer: CustomerIdentity, context: CallContext): Promise<void> {
    const { customerId, revision } = customer;
    // Keep the identity if another call has stored events since: without it, no retry and no removal would find them.
    // The stream's removal checks that again in its own log entry.
    if (
      revision === undefined ||
      (await this.identities.presence({ ...customer, isIdentified: false }, context)) === 'found'
    )
      return;
    try {
      await this.streams.remove(customerId, identity, revision, context);
    } finally {
      // Check even after an error. The removal may have taken effect, and then no retry would find the claims.
      if ((await this.identities.read(customerId, context)).revision === undefined)
        await this.erase(customer, context);
    }
  }

  restrictionOf(identifier: Identifier, context: CallContext): Promise<CheckedRestriction> {
    return this.restrictionAt(this.hiddenIds.of(identifier), context);
  }

  async restrictionAt(hiddenIds: readonly string[], context: CallContext): Promise<CheckedRestriction> {
    const restrictions: (Revised<Restriction> | undefined)[] = [];
    for (const hiddenId of hiddenIds)
      restrictions.push(await this.streams.get(hiddenId, restriction, context));
    return combined(restrictions);
  }

  async suppress(
    identifier: Identifier,
    data: { atMs: number; recordId?: string },
    context: CallContext,
  ): Promise<void> {
    const events = [{ type: 'suppressed', data }] as const;
    await this.#restrict(identifier, events, context);
  }

  /** Keeps withdrawals for a name's next holder. One from before a person's removal counts only if that is undone. */
  async keepWithdrawals(
    identifier: Identifier,
    withdrawals: readonly Withdrawal[],
    context: CallContext,
  ): Promise<void> {
    const kept = await this.withdrawalsOf(identifier, context, Number.NEGATIVE_INFINITY);
    const events = withdrawals
      .filter(({ purpose, atMs }) => !kept.some((one) => one.purpose === purpose && one.atMs >= atMs))
      .map(({ purpose, atMs }) => ({ type: 'withdrawn', data: { purpose, atMs } }) as const);
    if (events.length === 0) return;
    await this.#restrict(identifier, events, context);
    const purposes = new Set([...kept, ...withdrawals].map(({ purpose }) => purpose));
    if (purposes.size > CUSTOMER_STATE_LIMITS.purposesMax) this.drops.record('withdrawals');
  }

  /** @param afterMs by default, the time of the removal */
  async withdrawalsOf(identifier: Identifier, context: CallContext, afterMs?: number): Promise<Withdrawal[]> {
    const restrictions = await Promise.all(
      this.hiddenIds.of(identifier).map((id) => this.streams.get(id, restriction, context)),
    );
    return restrictions.flatMap((found) =>
      Object.entries(found?.state.withdrawals ?? {}).flatMap(([purpose, atMs]) =>
        atMs > (afterMs ?? found!.state.removedAtMs) ? { purpose, atMs } : [],
      ),
    );
  }

  async setBlocked(identifier: Identifier, isBlocked: boolean, context: CallContext): Promise<void> {
    const data = { kind: identifier.kind, value: identifier.value };
    const event = isBlocked
      ? ({ type: 'blocked', data } as const)
      : ({ type: 'unblocked', data: {} } as const);
    for (const hiddenId of isBlocked
      ? [this.hiddenIds.toRestrict(identifier)]
      : this.hiddenIds.of(identifier)) {
      const { state } = (await this.streams.get(hiddenId, restriction, context)) ?? { state: NO_RESTRICTION };
      if (state.isBlocked !== isBlocked)
        await this.streams.append(hiddenId, restriction, { events: [event], expected: ANY }, context);
    }
  }

  /** If two spellings of an address already belong to two customers, each still leads to its own. */
  #leading(
    { kind, value, spelling = value }: Identifier,
    claims: readonly StoredClaim[],
  ): StoredClaim | undefined {
    if (claims.length < 2) return claims[0];
    const ownIds = this.hiddenIds.ofExactly(kind, spelling);
    return claims.find(({ hiddenId }) => ownIds.includes(hiddenId)) ?? claims[0];
  }

  async #restrict(
    identifier: Identifier,
    events: readonly EventOf<typeof restriction>[],
    context: CallContext,
  ): Promise<void> {
    const hiddenId = this.hiddenIds.toRestrict(identifier);
    await this.streams.append(hiddenId, restriction, { events, expected: ANY }, context);
  }

  private all(identifier: Identifier, context: CallContext): Promise<StoredClaim[]> {
    return this.#claimsAt(this.hiddenIds.of(identifier), context);
  }

  async #claimsAt(
    hiddenIds: readonly string[],
    context: CallContext,
    read?: readonly CustomerStates[],
  ): Promise<StoredClaim[]> {
    const claims: StoredClaim[] = [];
    for (const [at, hiddenId] of hiddenIds.entries()) {
      const found = await (read ? read[at]!.get(claim) : this.streams.get(hiddenId, claim, context));
      if (found !== undefined) claims.push({ hiddenId, state: found.state, revision: found.revision });
    }
    return claims;
  }

  private async holderOf(staked: Claim, context: CallContext): Promise<CustomerIdentity | undefined> {
    return ifHolder(await this.identities.read(staked.customerId, context), staked);
  }

  /** Makes the first write of a claim. Returns undefined if another caller was first, or the restriction has changed. */
  async stake(lookup: ClaimLookup, checked: CheckedRestriction, claimant: Claimant, context: CallContext) {
    const hiddenId = lookup.hiddenIds[0]!;
    const state: Claim = { ...claimant, claimId: uuidText(this.random.uuid()) };
    const change = {
      events: [{ type: 'claimed', data: state }],
      expected: unchanged(undefined),
      guards: [{ aggregateType: restriction.type, expected: unchanged(checked) }],
    } as const;
    const revision = await this.streams.append(hiddenId, claim, change, context);
    return revision === undefined ? undefined : { hiddenId, state, revision };
  }

  /** Completes a claim, or removes it if nobody ever can. Returns its holder. */
  async finish(
    identifier: Identifier,
    stored: StoredClaim,
    context: CallContext,
  ): Promise<CustomerIdentity | undefined> {
    const holder = await this.complete(identifier, stored.state, context);
    if (holder === undefined) await this.streams.remove(stored.hiddenId, claim, stored.revision, context);
    return holder;
  }

  /** As `complete`, for a claim of this call. A customer that it creates needs no read. */
  private async completeOwn(
    identifier: Identifier,
    staked: Claim,
    context: CallContext,
  ): Promise<CustomerIdentity | undefined> {
    const { customerId, claimId, beginning } = staked;
    const revision = await this.addIdentifier(identifier, staked, context);
    if (beginning === undefined || revision === undefined) return await this.holderOf(staked, context);
    return {
      ...identity.initial,
      ...beginning,
      identifiers: withNormalEmails([{ ...identifier, claimId }]),
      customerId,
      revision,
    };
  }

  /**
   * Adds the identifier to the claim's customer. Any caller may do that, because the claim's id is the append id. For
   * the same reason it does nothing after a release or a removal, and the result is then undefined.
   */
  private async complete(identifier: Identifier, staked: Claim, context: CallContext) {
    const isRemoved = () => this.#namesRemoved(staked, context);
    if (!(await isRemoved())) {
      const takeBack = new TakeBack<true>();
      takeBack.add(() => this.#undoCompletion(staked, context));
      await takeBack.after(this.addIdentifier(identifier, staked, context), isRemoved);
    }
    return await this.holderOf(staked, context);
  }

  /**
   * Undoes a claim that was completed after its customer's removal. A customer who has returned since the removal keeps
   * its identity, and loses only the identifier.
   */
  async #undoCompletion(staked: Claim, context: CallContext): Promise<void> {
    const holder = await this.holderOf(staked, context);
    if (holder === undefined) return;
    if (holder.removedAtMs === 0) await this.takeBack(holder, context);
    await this.releaseAt(staked.customerId, staked.claimId, context);
    await this.redactValue(staked, context);
  }

  /**
   * Whether the claim names a caller-chosen customer id that a removal has suppressed. A write guard cannot detect the
   * removal of a customer without events, because only the suppression remains.
   */
  async #namesRemoved({ isNamed, customerId: value }: Claim, context: CallContext): Promise<boolean> {
    return (
      isNamed === true && (await this.restrictionOf({ kind: CUSTOMER_ID, value }, context)).removedAtMs > 0
    );
  }

  private async addIdentifier(
    identifier: Identifier,
    staked: Claim,
    context: CallContext,
  ): Promise<number | undefined> {
    const change = {
      ...completionOf(identifier, staked),
      expected: staked.beginning ? ANY : STREAM_EXISTS,
      notRemovedAfter: staked.isNamed && NEVER_REMOVED,
    };
    return await this.streams.append(staked.customerId, identity, change, context).catch(unlessTooLate);
  }

  private async redactValue({ customerId, claimId }: Claim, context: CallContext): Promise<void> {
    let addedAt: number | undefined;
    for await (const { type, revision, data } of this.streams.events(customerId, identity, context))
      if (type === 'identifier-added' && data.claimId === claimId) addedAt = revision;
    if (addedAt !== undefined) await this.streams.redact(customerId, identity, addedAt, 'value', context);
  }

  private async releaseAt(customerId: string, claimId: string, context: CallContext): Promise<void> {
    const events = [{ type: 'identifier-released', data: { claimId } }] as const;
    await this.streams.append(customerId, identity, { events, expected: STREAM_EXISTS }, context);
  }
}

/** Returns the append that completes a claim, by adding the identifier to its customer's stream. */
export function completionOf({ kind, value }: Identifier, { claimId, beginning }: Claim) {
  const added = { type: 'identifier-added', data: { kind, value, claimId } } as const;
  const events = beginning ? [{ type: 'began', data: inStoredOrder(beginning) } as const, added] : [added];
  return { events, appendId: uuidBytes(claimId)! };
}

/** Ignores that a guard has refused a write, or that two callers have completed a claim, one of them with a link. */
export function unlessTooLate(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).code !== 'APPEND_ID_REUSED' && removalPositionOf(thrown) === undefined)
    throw thrown;
}

function ifHolder(customer: CustomerIdentity, { claimId }: Claim): CustomerIdentity | undefined {
  return customer.identifiers.some((identifier) => identifier.claimId === claimId) ? customer : undefined;
}

/** @param restrictions one for each key */
function combined(restrictions: readonly (Revised<Restriction> | undefined)[]): CheckedRestriction {
  let { removedAtMs, isBlocked } = NO_RESTRICTION;
  const recordIds: string[] = [];
  const handoversMs = restrictions.flatMap((found) => found?.state.handoversMs ?? []);
  for (const found of restrictions) {
    if (found === undefined) continue;
    removedAtMs = Math.max(removedAtMs, found.state.removedAtMs);
    isBlocked ||= found.state.isBlocked;
    recordIds.push(...(found.state.recordIds ?? []));
  }
  return {
    removedAtMs,
    isBlocked,
    recordIds,
    handoversMs,
    tombstones: restrictions.flatMap((found) => found?.state.tombstones ?? []),
    revision: restrictions[0]?.revision,
  };
}

function overtaken(): RingfoldError {
  return new RingfoldError('CUSTOMER_REMOVED', 'the identifier or its customer was removed during the claim');
}

/** Puts the fields in a fixed order, because a repeated append must have the same bytes, whoever sends it. */
function inStoredOrder({ kind, sinceMs, removedAtMs, isIdentified }: Beginning): Beginning {
  return { kind, sinceMs, removedAtMs, isIdentified };
}

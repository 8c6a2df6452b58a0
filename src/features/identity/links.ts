import { isActor } from '../../core/access/actor.js';
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, ExpectedRevision, StreamGuard } from '../../core/customer-store.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { RefusalReason } from '../../core/shop/people.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { Random } from '../../ports/random.js';
import { CustomerLocks } from '../base/admission/customer-locks.js';
import { type ReservedStreams, STREAM_EXISTS, unchanged } from '../base/reserved-streams.js';
import { identity, type LinkHalf } from './aggregates.js';
import {
  areLinked,
  type CustomerIdentities,
  type CustomerIdentity,
  halfOf,
  wasRemoved,
} from './customer-identities.js';
import { PHONE } from './identifiers.js';
import { CONFIRMED_EVIDENCE, confirms, isByBrowser } from './link-evidence.js';
import { areKeptApart, haveRivalAccounts, isKnown, mayJoinByPhone, passedLimit } from './person-graph.js';

const BACKOFF_MS_MAX = 128;
const NO_PROFILE: readonly StreamGuard[] = [{ aggregateType: CUSTOMER, expected: unchanged(undefined) }];

/** A new link to a device. */
export interface DeviceLink {
  /** False if the device had no profile when the link was made. */
  readonly mayHaveProfile: boolean;
}

export type JoinOutcome = 'linked' | 'confirmed' | 'unchanged' | RefusalReason;

export function isJoined(outcome: JoinOutcome): outcome is Exclude<JoinOutcome, RefusalReason> {
  return outcome === 'linked' || outcome === 'confirmed' || outcome === 'unchanged';
}

/** Why a link is made: by a kind of identifier, or with an empty `by` on a caller's word. */
export interface Grounds extends Pick<LinkHalf, 'by' | 'evidence'> {
  /** Whether the link is refused if the customers were unlinked before. A link by an identifier always is. */
  readonly yieldsToUnlink?: boolean | undefined;
  readonly isImported?: boolean | undefined;
}

export type LinkRecord = Omit<LinkHalf, 'customerId' | 'isAnonymous'> & Pick<Grounds, 'isImported'>;

/**
 * Makes and ends links. A link exists while both customers have its half, so its second write makes it, either
 * customer's removal ends it, and a crash leaves at most a half that nobody follows.
 */
export class Links {
  private readonly streams: ReservedStreams;
  private readonly identities: CustomerIdentities;
  private readonly clock: Clock;
  private readonly random: Random;
  /** Runs the joins of one customer in turn, because concurrent ones would only conflict. */
  readonly #joins: CustomerLocks;

  constructor(streams: ReservedStreams, identities: CustomerIdentities, clock: Clock, random: Random) {
    this.streams = streams;
    this.identities = identities;
    this.clock = clock;
    this.random = random;
    this.#joins = new CustomerLocks(clock);
  }

  /**
   * Links two customers that have identities, unless a guard refuses. The second one decides, so an anonymous customer
   * must be the second.
   * @throws CUSTOMER_REMOVED
   */
  join(firstId: string, secondId: string, grounds: Grounds, context: CallContext): Promise<JoinOutcome> {
    return this.#joins.run(firstId, context, () => this.joinNow(firstId, secondId, grounds, context));
  }

  /**
   * As `join`, for a device without links, at the revisions that the caller has read. Returns undefined if it has not
   * linked them for any reason, and `join` must decide.
   */
  async joinAsRead(
    customer: CustomerIdentity,
    device: CustomerIdentity,
    grounds: Grounds,
    context: CallContext,
  ): Promise<DeviceLink | undefined> {
    // Give up if another join of this customer is running, because it would make the revision out of date.
    if (customer.revision === undefined || !isFreeDevice(device) || this.#joins.isBusy(customer.customerId))
      return undefined;
    // Another call may be about to complete this half, and its link must not be withdrawn below.
    if (halfOf(customer, device.customerId) !== undefined) return undefined;
    return await this.#joins.run(customer.customerId, context, async () => {
      if (obstacleTo(await this.identities.walkKnown(customer, context), [device], grounds) !== undefined)
        return undefined;
      const record = { isImported: grounds.isImported, ...this.recordOf(grounds, context) };
      const revision = await this.addHalf(customer, device, record, context);
      if (revision === undefined) return undefined;
      const link = await this.completeAt(device, customer, record, context);
      if (link === undefined) await this.withdraw({ ...customer, revision }, device.customerId, context);
      return link && (await this.stands(customer, device, undefined, context)) ? link : undefined;
    });
  }

  /** Makes the second write of a link. Returns undefined if the device has changed since it was read. */
  async completeAt(
    device: CustomerIdentity,
    other: CustomerIdentity,
    record: LinkRecord,
    context: CallContext,
  ): Promise<DeviceLink | undefined> {
    // Try with the guard "no profile" first. Few devices have one, so this is cheaper than a read after each link.
    for (const guards of [NO_PROFILE, undefined])
      if ((await this.addHalf(device, other, record, context, guards)) !== undefined)
        return { mayHaveProfile: guards === undefined };
    return undefined;
  }

  /** Unlinks two customers, and returns whether they were linked. `identify` does not join them again. */
  async unlink(
    one: CustomerIdentity,
    other: CustomerIdentity,
    evidence: string,
    context: CallContext,
  ): Promise<boolean> {
    for (const [customer, { customerId }] of [
      [one, other],
      [other, one],
    ] as const)
      if (halfOf(customer, customerId) !== undefined)
        await this.append(
          customer,
          { type: 'unlinked', data: { customerId, evidence } },
          STREAM_EXISTS,
          context,
        );
    return areLinked(one, other);
  }

  /**
   * Ends a link as it was read. The first write ends it, so a failure leaves only a half that nobody follows.
   * Returns false if the customer that goes first has changed.
   */
  async end(one: CustomerIdentity, other: CustomerIdentity, context: CallContext): Promise<boolean> {
    // A half that is left counts against a limit, so the customer with more links goes first.
    const [first, second] = one.links.length > other.links.length ? [one, other] : [other, one];
    if ((await this.drop(first, second.customerId, unchanged(first), context)) === undefined) return false;
    await this.dropHalves({ ...first, links: [halfOf(first, second.customerId)!] }, context);
    return true;
  }

  /** Drops the halves that lead to a removed customer or a lost device, so that they no longer count against a limit. */
  async dropHalves(
    { customerId, links }: Pick<CustomerIdentity, 'customerId' | 'links'>,
    context: CallContext,
  ): Promise<void> {
    const drop = async ({ customerId: otherId, atMs }: LinkHalf) => {
      const other = await this.identities.read(otherId, context);
      // A later half belongs to a new link.
      if (halfOf(other, customerId)?.atMs === atMs)
        await this.drop(other, customerId, unchanged(other), context);
    };
    await Promise.all(links.map(drop));
  }

  /** Returns what both halves of a new link have in common. */
  recordOf({ by, evidence }: Grounds, context: CallContext) {
    return { by, evidence, atMs: this.clock.nowMs(), actor: actorOf(context) };
  }

  /** Drops a half that was never completed. A concurrent link writes that half again first, and so keeps it. */
  async withdraw(customer: CustomerIdentity, otherId: string, context: CallContext): Promise<void> {
    await this.drop(customer, otherId, unchanged(customer), context);
  }

  private joinNow(
    firstId: string,
    secondId: string,
    grounds: Grounds,
    context: CallContext,
  ): Promise<JoinOutcome> {
    let offeredAt: number | undefined;
    return untilDecided('these customers', context, async () => {
      const [first, second] = await Promise.all([
        this.existing(firstId, context),
        this.existing(secondId, context),
      ]);
      if (areLinked(first, second)) return await this.confirm(first, second, grounds, context);
      const sides = await Promise.all([
        this.identities.walkKnown(first, context),
        this.identities.walkKnown(second, context),
      ]);
      const owner = isKnown(second) ? undefined : sides[1][1];
      if (owner !== undefined && sides[1].some(({ customerId }) => customerId === firstId))
        return await this.confirm(owner, second, grounds, context);
      const ownerYields =
        owner !== undefined && isByBrowser(halfOf(second, owner.customerId)!) && !isByBrowser(grounds);
      const obstacle = obstacleTo(
        withoutHalf(sides[0], secondId),
        ownerYields ? [second] : sides[1],
        grounds,
      );
      if (obstacle !== undefined) {
        if (offeredAt !== undefined)
          await this.withdraw({ ...first, revision: offeredAt }, secondId, context);
        return obstacle;
      }
      if (ownerYields) {
        if ((await this.drop(second, owner.customerId, unchanged(second), context)) !== undefined)
          await this.dropHalves(second, context);
        return undefined;
      }
      if (!isKnown(second) && halfOf(second, firstId) !== undefined) {
        await this.dropStaleHalf(second, firstId, context);
        return undefined;
      }
      const record = { isImported: grounds.isImported, ...this.recordOf(grounds, context) };
      offeredAt = await this.addHalf(first, second, record, context);
      if (offeredAt === undefined || (await this.addHalf(second, first, record, context)) === undefined)
        return undefined;
      return (await this.stands(first, second, grounds.by === '' ? undefined : sides.flat(), context))
        ? 'linked'
        : undefined;
    });
  }

  /**
   * Replaces the weak evidence of an existing link by stronger grounds. Returns undefined if a customer has changed
   * meanwhile.
   */
  private async confirm(
    first: CustomerIdentity,
    second: CustomerIdentity,
    grounds: Grounds,
    context: CallContext,
  ) {
    const hasDevice = !isKnown(second);
    let outcome: JoinOutcome = 'unchanged';
    for (const [customer, other] of [
      [first, second],
      [second, first],
    ] as const) {
      const half = halfOf(customer, other.customerId)!;
      if (!confirms(grounds, half, hasDevice)) continue;
      const { isImported } = grounds;
      const evidence =
        grounds.evidence || (grounds.by === '' && half.by !== '' && !hasDevice ? CONFIRMED_EVIDENCE : '');
      const record = { by: half.by, atMs: half.atMs, actor: actorOf(context), evidence, isImported };
      if ((await this.addHalf(customer, other, record, context)) === undefined) return undefined;
      outcome = 'confirmed';
    }
    return outcome;
  }

  /**
   * Drops a device's leftover half of an ended link. Otherwise the first write of a new link would already complete it,
   * and the device's revision could not refuse a rival link.
   */
  private async dropStaleHalf(
    device: CustomerIdentity,
    otherId: string,
    context: CallContext,
  ): Promise<void> {
    // A device gets its half last. So reading the other customer after the device distinguishes a stale half from a
    // concurrent link.
    if (!areLinked(device, await this.identities.read(otherId, context)))
      await this.drop(device, otherId, unchanged(device), context);
  }

  /**
   * Checks a new link. If a concurrent link has brought a rival account in, this one is taken back.
   * @param judged the customers that the guards have seen; undefined for a link that needs no guard
   */
  private async stands(
    first: CustomerIdentity,
    second: CustomerIdentity,
    judged: readonly CustomerIdentity[] | undefined,
    context: CallContext,
  ) {
    const now = await this.identities.read(first.customerId, context);
    if (halfOf(now, second.customerId) === undefined) return false;
    if (judged === undefined || !isKnown(second)) return true;
    const seen = new Set(judged.map(({ customerId }) => customerId));
    const newcomers = (await this.identities.walkKnown(now, context)).filter(
      ({ customerId }) => !seen.has(customerId),
    );
    if (!haveRivalAccounts(newcomers, judged)) return true;
    await this.drop(second, first.customerId, STREAM_EXISTS, context);
    await this.drop(first, second.customerId, STREAM_EXISTS, context);
    // The concurrent call may have dropped its link too. A random pause keeps the two retries from colliding again.
    await sleep(this.clock, this.random.uuid()[0]! % BACKOFF_MS_MAX);
    return false;
  }

  private async existing(customerId: string, context: CallContext): Promise<CustomerIdentity> {
    const customer = await this.identities.read(customerId, context);
    if (customer.revision === undefined) throw wasRemoved(customerId);
    return customer;
  }

  private addHalf(
    customer: CustomerIdentity,
    other: CustomerIdentity,
    { isImported, ...record }: LinkRecord,
    context: CallContext,
    guards?: readonly StreamGuard[],
  ) {
    const data = { customerId: other.customerId, isAnonymous: !isKnown(other), ...record };
    const change = {
      events: [{ type: 'linked', data }] as const,
      expected: unchanged(customer),
      guards,
      isImported,
    };
    return this.streams.append(customer.customerId, identity, change, context);
  }

  private drop(
    customer: CustomerIdentity,
    customerId: string,
    expected: ExpectedRevision,
    context: CallContext,
  ) {
    return this.append(customer, { type: 'link-dropped', data: { customerId } }, expected, context);
  }

  private append(
    { customerId }: CustomerIdentity,
    event: EventOf<typeof identity>,
    expected: ExpectedRevision,
    context: CallContext,
  ) {
    return this.streams.append(customerId, identity, { events: [event], expected }, context);
  }
}

/** Whether it is a device that is not linked, and that nobody has unlinked. */
export function isFreeDevice(customer: CustomerIdentity): boolean {
  return !isKnown(customer) && customer.links.length + customer.apart.length === 0;
}

function actorOf({ principal }: CallContext): string {
  return isActor(principal) ? principal : '';
}

/** Leaves out the first customer's half of a link to `otherId`, so that an earlier attempt does not use up a limit. */
function withoutHalf([first, ...others]: readonly CustomerIdentity[], otherId: string): CustomerIdentity[] {
  return [{ ...first!, links: first!.links.filter(({ customerId }) => customerId !== otherId) }, ...others];
}

/**
 * Returns the reason not to make the link, or undefined if there is none. Each side begins with the customer to link.
 */
export function obstacleTo(
  one: readonly CustomerIdentity[],
  other: readonly CustomerIdentity[],
  { by, yieldsToUnlink }: Grounds,
): JoinOutcome | undefined {
  const isDevice = !isKnown(other[0]!);
  const isOnePerson = other.some(({ customerId }) => customerId === one[0]!.customerId);
  const meetsUnlink = (by !== '' || yieldsToUnlink) && areKeptApart(one, other);
  // Two unlinked customers may still be joined through others. A new direct link would keep them joined after that path
  // is unlinked too.
  if (isOnePerson) return by === '' && !isDevice && !meetsUnlink ? undefined : 'unchanged';
  if (isDevice && other.length > 1) return 'shared-device';
  if (meetsUnlink) return 'unlinked';
  if (by !== '' && haveRivalAccounts(one, other)) return 'shared-identifier';
  if (by === PHONE && !mayJoinByPhone(one, other)) return 'shared-identifier';
  return passedLimit(one, other);
}

/**
 * The steps around the removal of one customer, or of its stream `customer`. A removal deletes links and answers, so it
 * decides about consents first: a kill then leaves the customer stored, and a repeat finishes. No removal brings a
 * consent into force.
 */
import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, CustomerStore, RemoveRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import { stateOf } from '../../core/model/stored-json.js';
import { untilDecided } from '../../core/retry-budget.js';
import { addressIn } from '../../core/shop/profile/address-opt-outs.js';
import { RESTATED } from '../../core/shop/profile/change.js';
import { consentEntryKind } from '../../core/shop/profile/consent-answers.js';
import { purposesOf } from '../../core/shop/profile/decide-consents.js';
import { withdrawalsIn } from '../../core/shop/profile/due-consents.js';
import type { StoredProfile } from '../../core/shop/profile/facts.js';
import { WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import type { Withdrawal } from '../../core/shop/suppression.js';
import { within } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import { waitingForLeader } from '../base/patient-calls.js';
import { currentCustomer, foldBuiltInFields } from '../base/read-built-in-customer.js';
import { type FeatureCalls, InnerContext, LINEARIZABLE } from '../base/reserved-streams.js';
import { type IdentityState, identity } from '../identity/aggregates.js';
import { ANONYMOUS, CUSTOMER_ID, EMAIL, isJunk, PHONE } from '../identity/identifiers.js';
import { unconfirmedDeviceIds } from '../identity/link-evidence.js';
import { groupsOf, isKnown, linksOf } from '../identity/person-graph.js';
import { statedTimes } from '../identity/stated-times.js';
import { readPerson } from '../person-reads/person-reading.js';
import { idsWithProfile } from '../profiles/profile-streams.js';
import type { Side } from '../profiles/reconciler.js';
import { storedWithdrawals } from '../removal/removal-scope.js';
import type { NodePeople } from './node-people.js';

const WITHDRAWALS_STAY =
  'a removed stream customer keeps its withdrawals of consent, because another partition could not take them';
const UNRECONCILED =
  "consents were not compared again after a linked customer's removal; mailing lists check them when they are read";

/** What a removal is about to delete. */
interface Leaving extends StoredProfile {
  readonly customerId: string;
  readonly identity: IdentityState | undefined;
}

export class RemovalCleanup {
  readonly #local: Pick<CustomerStore, 'get'> & Pick<FeatureCalls, 'read'>;
  readonly #people: NodePeople;
  readonly #logger: Logger;

  /** @param local the calls of this node, which owns the customer if the removal succeeds */
  constructor(
    local: Pick<CustomerStore, 'get'> & Pick<FeatureCalls, 'read'>,
    people: NodePeople,
    logger: Logger,
  ) {
    this.#local = local;
    this.#people = people;
    this.#logger = logger;
  }

  /**
   * Does what must precede a removal, and returns what follows it. Only a customer with answers about a consent, or
   * between linked customers, needs other partitions. It never writes to the customer itself.
   * @throws UNAVAILABLE if a whole customer needs a partition that is down
   */
  async prepare(request: RemoveRequest, context: CallContext): Promise<() => Promise<unknown>> {
    const { customerId } = request;
    const isWhole = request.aggregateType === undefined;
    const { clock } = this.#people.services;
    const read = () => waitingForLeader(clock, context, () => this.#read(customerId, context));
    let leaving = await read();
    let reconcileAfter = async (): Promise<unknown> => undefined;
    const { reconciler, streams } = this.#people.profiles;
    if (streams.keepsTimes && bearsOnConsents(leaving, isWhole)) {
      const limited = this.#halfOf(context);
      try {
        const heirIds = await untilDecided('the customer', limited, async () => {
          const decided = leaving;
          const ids = await this.#decide(decided, isWhole, limited);
          // A statement may have come meanwhile.
          leaving = await read();
          return consentsText(leaving) === consentsText(decided) ? ids : undefined;
        });
        reconcileAfter = () => Promise.all(heirIds.map((id) => reconciler.reconcileOrMark(id, context)));
      } catch (thrown) {
        if (isWhole) throw notRemoved(RingfoldError.from(thrown));
        reconcileAfter = () => this.#restoreWithdrawals(leaving, context);
      }
    }
    return () => {
      const reconciled = reconcileAfter().catch((thrown) =>
        this.#logger.warn({ code: RingfoldError.from(thrown).code }, UNRECONCILED),
      );
      // The removal has succeeded either way. Readers ignore a claim or link that is left, and the next claim clears it.
      return Promise.allSettled([
        isWhole && leaving.identity && this.#people.forget(customerId, leaving.identity, context),
        // A node that does not answer must not keep the result from the caller.
        within(clock, (context.deadlineMs - clock.monotonicMs()) / 2, reconciled),
      ]);
    };
  }

  /** Stores the consents as they must be without the customer. Returns one customer of each person that remains. */
  async #decide(leaving: Leaving, isWhole: boolean, context: CallContext): Promise<string[]> {
    const { customerId } = leaving;
    await this.#keepWithdrawals(leaving, context);
    let sides: Side[] = [];
    const readSides = async () => {
      sides = await this.#sidesWithout(customerId, isWhole, context);
      return sides;
    };
    const optOuts = await this.#forgottenWithdrawals(leaving, context);
    await this.#people.profiles.reconciler.reconcileSides(
      { customerId, optOuts, leaving },
      readSides,
      context,
    );
    return sides.flatMap(({ heirIds = [] }) => heirIds.slice(0, 1));
  }

  /**
   * A partition that stays down must not block an erasure. So if nobody else can take the withdrawals of a removed stream,
   * they go back to its customer, who is still linked.
   */
  async #restoreWithdrawals(leaving: Leaving, context: CallContext): Promise<void> {
    const { customerId } = leaving;
    const { profiles, services } = this.#people;
    const events = withdrawalsIn(leaving).map(({ purpose, atMs }) => ({
      type: WITHDRAWN,
      data: { purpose },
      occurredAtMs: atMs,
    }));
    if (events.length === 0) return await profiles.reconciler.reconcileOrMark(customerId, context);
    this.#logger.warn({}, WITHDRAWALS_STAY);
    // A plain write needs no other partition, and its check marks the customer.
    const change = { streams: profiles.streams.streamsOf({ events, times: {} }, RESTATED) };
    const wanted = profiles.streams.wanted(customerId, () => change);
    await services.updates.update(customerId, wanted, (same) => same, new InnerContext(context));
  }

  /** A stream that cannot be read counts as empty, so that damage stops no removal. */
  async #read(customerId: string, caller: CallContext): Promise<Leaving> {
    const context = localContext(caller);
    const lookUp = async ({ type }: { type: string }) => {
      const found = await this.#local.get({ customerId, aggregateType: type, ...LINEARIZABLE }, context);
      return found.status === 'found' ? found : undefined;
    };
    const [ofIdentity, ofTimes, state] = await Promise.all([
      lookUp(identity).catch(unlessRetryable),
      lookUp(statedTimes).catch(unlessRetryable),
      this.#people.profiles.streams.keepsTimes
        ? this.#stateOf(customerId, context).catch(unlessRetryable)
        : undefined,
    ]);
    const times = ofTimes ? stateOf(statedTimes, ofTimes) : {};
    return { customerId, identity: ofIdentity && stateOf(identity, ofIdentity), state, times };
  }

  /** A model that is slow, or lacks an event, must neither stop the removal nor hide a withdrawal. */
  async #stateOf(customerId: string, context: CallContext): Promise<Leaving['state']> {
    const { model, clock } = this.#people.services;
    const foldMs = (context.deadlineMs - clock.monotonicMs()) / 4;
    const limited = { ...context, deadlineMs: clock.monotonicMs() + foldMs };
    const folded = currentCustomer({ calls: this.#local, model }, customerId, limited);
    const found = await within(
      clock,
      foldMs,
      folded.then(
        (state) => ({ state }),
        () => undefined,
      ),
    );
    return found ? found.state : await foldBuiltInFields(this.#local, customerId, context);
  }

  /** Keeps the customer's withdrawals under the digests of its names, for whoever takes one of them later. */
  async #keepWithdrawals(leaving: Leaving, context: CallContext): Promise<void> {
    const { hiddenIds, claims, addresses } = this.#people.services;
    const { customerId } = leaving;
    const withdrawals = withdrawalsIn(leaving);
    if (withdrawals.length === 0) return;
    await hiddenIds.loadOrCreate(context);
    // A phone number or a device may be shared with somebody who has not withdrawn.
    const held = leaving.identity?.identifiers.filter(({ kind }) => kind !== PHONE && kind !== ANONYMOUS);
    const names = [{ kind: CUSTOMER_ID, value: customerId }, ...(held ?? [])];
    const address = { kind: EMAIL, value: addressIn(leaving, 'email') };
    if (!isJunk(address) && (await addresses.holder(address, context)) === undefined) names.push(address);
    for (const name of names) await claims.keepWithdrawals(name, withdrawals, context);
  }

  /** Without `$profile`, only the events show a withdrawal that the customer's later consent has replaced. */
  async #forgottenWithdrawals(leaving: Leaving, context: CallContext): Promise<Withdrawal[]> {
    const { services } = this.#people;
    if (consentKeysOf(leaving).length > 0 || !leaving.identity?.links.length) return [];
    return await storedWithdrawals(
      services,
      [await services.identities.read(leaving.customerId, context)],
      context,
    );
  }

  /** Returns the persons that a removal leaves. The customer's direct partners are the heirs. */
  #sidesWithout(customerId: string, isWhole: boolean, context: CallContext): Promise<Side[]> {
    const { services } = this.#people;
    return services.readings.glance(context, async (reading) => {
      const { customers } = (await readPerson(services, customerId, reading)).person;
      const unconfirmedIds = unconfirmedDeviceIds(customers);
      if (unconfirmedIds.includes(customerId)) return [];
      const others = customers.filter(
        (one) => one.customerId !== customerId && !unconfirmedIds.includes(one.customerId),
      );
      const profiledIds = await idsWithProfile(others, reading);
      const groupOf = groupsOf(linksOf(isWhole ? others : customers));
      const isPartner = ({ links }: (typeof others)[number]) =>
        links.some((half) => half.customerId === customerId);
      return [...Map.groupBy(others, (one) => groupOf(one.customerId)).values()].map((side) => {
        // A device without a profile has no consent to end, and nothing to be mailed at.
        const kept = side.filter(
          (one) => profiledIds.includes(one.customerId) || (isKnown(one) && isPartner(one)),
        );
        const idsOf = (some: typeof side) => some.map((one) => one.customerId);
        const partners = kept.filter(isPartner);
        return { customerIds: idsOf(kept), heirIds: idsOf(partners.length > 0 ? partners : kept) };
      });
    });
  }

  /** The other half of the time is for the removal, or for an error to reach the caller. */
  #halfOf({ principal, deadlineMs }: CallContext): CallContext {
    const nowMs = this.#people.services.clock.monotonicMs();
    return new InnerContext({ principal, deadlineMs: (nowMs + deadlineMs) / 2 });
  }
}

/** Whether another customer's consent, or a later one under the same name, can depend on this customer. */
function bearsOnConsents(leaving: Leaving, isWhole: boolean): boolean {
  if (withdrawalsIn(leaving).length > 0) return true;
  const links = leaving.identity?.links ?? [];
  if (links.every((half) => half.isAnonymous)) return false;
  // A customer with several links also takes the answers of one partner away from the others.
  const isBridge = isWhole && links.some((half) => half.customerId !== links[0]!.customerId);
  return isBridge || purposesOf([leaving]).length > 0 || consentKeysOf(leaving).length > 0;
}

function consentKeysOf({ times }: StoredProfile): string[] {
  return Object.keys(times).filter((key) => consentEntryKind(key) !== undefined);
}

function consentsText(leaving: Leaving): string {
  return JSON.stringify([leaving.state?.consents, consentKeysOf(leaving).map((key) => leaving.times[key])]);
}

function localContext({ principal, deadlineMs }: CallContext): CallContext {
  return { principal, deadlineMs };
}

function unlessRetryable(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).retryable) throw thrown;
}

function notRemoved(cause: RingfoldError): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    `the customer is not removed, because its opt-outs must be kept first: ${messageForLog(cause)}. ` +
      `Try again later. To erase its data at once, first remove only its stream ${CUSTOMER} (--aggregate ${CUSTOMER})`,
    { cause },
  );
}

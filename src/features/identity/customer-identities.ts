import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { RemovalGuards } from '../../core/shop/guarded-write.js';
import type { CustomerKind } from '../../core/shop/people.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import type { Clock } from '../../ports/clock.js';
import type { Presence } from '../base/reading/reading.js';
import type { Readings } from '../base/reading/readings.js';
import { ANY, type ReservedStreams, type Revised } from '../base/reserved-streams.js';
import { type Beginning, type IdentityState, identity, type LinkHalf } from './aggregates.js';
import { withNormalEmails } from './identifiers.js';
import { IDENTITY_LIMITS } from './limits.js';

/** A customer with its `$identity` state. */
export interface CustomerIdentity extends IdentityState {
  readonly customerId: string;
  /** The revision of the customer's `$identity` stream. Undefined if it has none. */
  readonly revision: number | undefined;
}

/** Reads customers' identities, and follows their links. */
export class CustomerIdentities {
  private readonly streams: ReservedStreams;
  readonly #readings: Readings;
  private readonly clock: Clock;

  constructor(streams: ReservedStreams, readings: Readings, clock: Clock) {
    this.#readings = readings;
    this.streams = streams;
    this.clock = clock;
  }

  async read(customerId: string, context: CallContext): Promise<CustomerIdentity> {
    return identityOf(customerId, await this.streams.get(customerId, identity, context));
  }

  /** As `read`. The same call to the owner may show that the customer never had an event. */
  async inspect(
    customerId: string,
    context: CallContext,
  ): Promise<{ customer: CustomerIdentity; isBlank: boolean | undefined }> {
    const states = await this.streams.statesOf(customerId, [identity], context);
    return { customer: identityOf(customerId, await states.get(identity)), isBlank: states.isBlank };
  }

  /** Returns the person of `start`, nearest customers first. */
  walk(start: CustomerIdentity, context: CallContext): Promise<CustomerIdentity[]> {
    return followLinks(start, (id) => this.read(id, context));
  }

  /** Like `walk`, but it follows no links to anonymous customers, because those lead to nobody else. */
  walkKnown(start: CustomerIdentity, context: CallContext): Promise<CustomerIdentity[]> {
    return followLinks(
      start,
      (id) => this.read(id, context),
      ({ isAnonymous }) => !isAnonymous,
    );
  }

  /** Whether the customer has events or was identified. */
  async presence({ customerId, isIdentified }: CustomerIdentity, context: CallContext): Promise<Presence> {
    if (isIdentified) return 'found';
    const [ofIdentity, ofOthers] = await this.#readings.glance(context, (reading) =>
      Promise.all([reading.presence(customerId, identity.type), reading.presenceInAny(customerId)]),
    );
    return ofOthers === 'not_found' && ofIdentity === 'removed' ? 'removed' : ofOthers;
  }

  /**
   * Appends `began`, which creates the customer's identity or completes its details. Returns the customer as it is
   * afterwards, or undefined if the guard has refused the write.
   * @param beginning without `sinceMs`, the customer's first event gives it
   */
  async begin(
    customer: CustomerIdentity,
    beginning: Omit<Beginning, 'sinceMs'> & { sinceMs?: number | undefined },
    guards: RemovalGuards,
    context: CallContext,
  ): Promise<CustomerIdentity | undefined> {
    const { customerId } = customer;
    const sinceMs = customer.sinceMs || beginning.sinceMs || (await this.firstSeenMs(customerId, context));
    const events = [{ type: 'began', data: { ...beginning, sinceMs } }] as const;
    const change = { events, expected: ANY, notRemovedAfter: guards.of(customerId) };
    try {
      await this.streams.append(customerId, identity, change, context);
    } catch (thrown) {
      if (guards.record(customerId, thrown)) return undefined;
      throw thrown;
    }
    return await this.read(customerId, context);
  }

  statusOf(customerId: string, aggregateType: string, context: CallContext): Promise<Presence> {
    return this.#readings.glance(context, (reading) => reading.presence(customerId, aggregateType));
  }

  async firstSeenMs(customerId: string, context: CallContext): Promise<number> {
    const first = { customerId, aggregateType: 'customer', direction: 'forwards', limit: 1 } as const;
    const nowMs = this.clock.nowMs();
    const batches = this.streams.calls.read(
      { ...first, consistency: 'linearizable', sessionToken: '' },
      context,
    );
    for await (const { events } of batches)
      for (const { occurredAtMs, recordedAtMs } of events)
        return Math.max(
          1,
          occurredAtMs > UNDATED_AT_MS ? Math.min(occurredAtMs, recordedAtMs) : recordedAtMs,
        );
    return Math.max(1, nowMs);
  }
}

/** Returns the customers that whole links join to `start`, nearest first. */
export async function followLinks(
  start: CustomerIdentity,
  read: (customerId: string) => Promise<CustomerIdentity>,
  isWanted: (half: LinkHalf) => boolean = () => true,
): Promise<CustomerIdentity[]> {
  const customers = new Map([[start.customerId, start]]);
  for (let level = [start]; level.length > 0;) {
    const halves = level.flatMap(({ links }) => links.filter(isWanted));
    const ids = new Set(halves.map(({ customerId }) => customerId).filter((id) => !customers.has(id)));
    if (customers.size + ids.size > IDENTITY_LIMITS.walkedCustomersMax) throw tooLarge(start);
    const candidates = await Promise.all([...ids].map((id) => read(id)));
    level = candidates.filter((candidate) =>
      candidate.links.some(({ customerId }) => areLinked(candidate, customers.get(customerId))),
    );
    for (const customer of level) customers.set(customer.customerId, customer);
  }
  return [...customers.values()];
}

export function identityOf(customerId: string, found: Revised<IdentityState> | undefined): CustomerIdentity {
  const { kind, sinceMs, removedAtMs, isIdentified, identifiers, links, apart, refusals } =
    found?.state ?? identity.initial;
  return {
    customerId,
    revision: found?.revision,
    kind: found === undefined ? presumedKind(customerId) : kind,
    sinceMs,
    removedAtMs,
    isIdentified,
    identifiers: withNormalEmails(identifiers),
    links,
    apart,
    refusals: withNormalEmails(refusals),
  };
}

/** Guesses the kind of a customer from its id. Earlier releases imported a guest's email address as its id. */
export function presumedKind(customerId: string): CustomerKind {
  return customerId.includes('@') ? 'guest' : 'account';
}

export function wasRemoved(customerId: string): RingfoldError {
  return new RingfoldError(
    'CUSTOMER_REMOVED',
    `customer ${JSON.stringify(customerId)} was removed, so it cannot be linked`,
  );
}

function tooLarge({ customerId }: CustomerIdentity): RingfoldError {
  const message =
    `customer ${JSON.stringify(customerId)} is linked to more than ${IDENTITY_LIMITS.walkedCustomersMax} customers: ` +
    'unlink some of them';
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

/** Returns the times at which the customer gave up an email address that has passed to somebody else. */
export function handoversOf({ refusals }: CustomerIdentity, address: string): number[] {
  return refusals.flatMap(({ value, untilMs }) => (value === address ? (untilMs ?? []) : []));
}

/** Returns the addresses that have passed from the person to somebody else, and have not come back. */
export function lostAddresses(person: readonly CustomerIdentity[]): string[] {
  return person
    .flatMap(({ refusals }) => refusals.flatMap(({ value, untilMs }) => (untilMs === undefined ? [] : value)))
    .filter(
      (address) => !person.some(({ identifiers }) => identifiers.some(({ value }) => value === address)),
    );
}

export function halfOf({ links }: CustomerIdentity, otherId: string): LinkHalf | undefined {
  return links.find(({ customerId }) => customerId === otherId);
}

export function areLinked(one: CustomerIdentity, other: CustomerIdentity | undefined): boolean {
  return (
    other !== undefined &&
    halfOf(one, other.customerId) !== undefined &&
    halfOf(other, one.customerId) !== undefined
  );
}

import type { CallContext } from '../../core/customer-store.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { Identifier, Refusal, RefusalReason } from '../../core/shop/people.js';
import { unchanged } from '../base/reserved-streams.js';
import { identity } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { isSameIdentifier } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import { redactMentions } from '../identity/redact-mentions.js';
import type { IdentityServices } from '../identity/services.js';
import type { TakeBack } from '../identity/undo-unguarded-writes.js';

/** The identifiers that one attempt of `identify` has refused. */
export class Refusals {
  readonly all: Refusal[];
  readonly #services: IdentityServices;
  readonly #takeBack: TakeBack<ReadonlySet<string>>;
  readonly #context: CallContext;

  /** @param takeBack gets a step that redacts stored refusals, because one may name a person who is being removed */
  constructor(
    services: IdentityServices,
    first: readonly Refusal[],
    takeBack: TakeBack<ReadonlySet<string>>,
    context: CallContext,
  ) {
    this.all = [...first];
    this.#services = services;
    this.#takeBack = takeBack;
    this.#context = context;
  }

  add({ kind, value }: Identifier, reason: RefusalReason): void {
    this.all.push({ kind, value, reason });
  }

  /** Refusals are kept in the customer's own stream, so that they are removed with it. */
  async store(subject: CustomerIdentity): Promise<void> {
    const { identities, streams } = this.#services;
    const context = this.#context;
    const unlisted = (customer: CustomerIdentity) =>
      this.all.filter((refusal) => needsListing(refusal, customer));
    if (unlisted(subject).length === 0) return;
    this.#takeBack.add((names) => redactMentions(this.#services, subject.customerId, names, context));
    await untilDecided('the customer', context, async () => {
      const customer = await identities.read(subject.customerId, context);
      const events = unlisted(customer).map((data) => ({ type: 'refused' as const, data }));
      if (events.length === 0 || customer.revision === undefined) return true;
      return await streams.append(
        customer.customerId,
        identity,
        { events, expected: unchanged(customer) },
        context,
      );
    });
  }
}

/**
 * Whether to store the refusal for review. One caused by an unlink needs none, because that was deliberate. An exceeded
 * limit is listed only once, because a bot may send many ids.
 */
function needsListing(refusal: Refusal, { refusals: listed }: CustomerIdentity): boolean {
  const { reason } = refusal;
  if (reason === 'unlinked' || listed.length >= IDENTITY_LIMITS.refusalsMax) return false;
  return !listed.some(
    (one) => one.reason === reason && (reason.startsWith('too-many') || isSameIdentifier(one, refusal)),
  );
}

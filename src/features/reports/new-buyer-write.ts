/**
 * Stores a new buyer's sale, email address and profile in one write. The identity has its own entry, because the check
 * for a removal comes between the two.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type {
  AppendRequest,
  AppendResult,
  CallContext,
  ProposedEvent,
  StreamEvents,
} from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { hasConstraints, isConstraintError } from '../../core/model/constraints.js';
import type { Model } from '../../core/model/model.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import { builtInPart } from '../../core/shop/fold-built-in-fields.js';
import type { Recipient } from '../../core/shop/guarded-write.js';
import type { ProfileDecision } from '../../core/shop/profile/decide.js';
import { startedEarly } from '../../lib/async/started-early.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { appendWith, unchanged } from '../base/reserved-streams.js';
import type { CheckedProfile } from './check-report.js';
import type { SalesParts } from './dependencies.js';

/** After these errors the sale is retried alone, because a bad address or profile must not fail it. */
const REFUSALS: readonly ErrorCode[] = [
  'INVALID_ARGUMENT',
  'INVALID_EVENT',
  'UNKNOWN_EVENT',
  'REQUEST_TOO_LARGE',
];

/** What a sale says of its buyer. */
export interface BuyerDetails extends Pick<Recipient, 'likelyReads'> {
  /** The email address by which the buyer was identified. */
  readonly address: string | undefined;
  /** Whether that address is only the sale's contact. */
  readonly isContact: boolean;
  /** The buyer's profile. It has no version, tags or consents, which `ProfileWriter.plan` cannot handle. */
  readonly profile: Pick<CheckedProfile, 'source' | 'statement'> | undefined;
}

/**
 * Adds the buyer's details to the write that begins their stream. It tries once. If that fails, they are written
 * separately.
 */
export class NewBuyerWrite {
  /** The details that were stored with the sale. Undefined until the write has succeeded. */
  stored: { readonly profile: ProfileDecision | undefined } | undefined;
  /** The checks that must follow the write. They run beside the sale's further steps, and the caller must await them. */
  checks: Promise<void> | undefined;
  readonly #parts: SalesParts;
  #details: BuyerDetails | undefined;

  constructor(parts: SalesParts, details: BuyerDetails) {
    const { model } = parts;
    const aggregate = model.aggregate(CUSTOMER);
    // A model with stages or constraints needs separate writes. They may change or refuse the address, and the profile
    // depends on it.
    this.#parts = parts;
    this.#details = hasBuiltInFields(aggregate) && !mayJudgeCustomer(model) ? details : undefined;
  }

  get isOpen(): boolean {
    return this.#details !== undefined;
  }

  /**
   * Appends the sale with the buyer's details. Returns undefined if that was refused, and the sale must be appended
   * alone.
   */
  async append(
    sale: AppendRequest,
    others: readonly StreamEvents[],
    context: CallContext,
  ): Promise<AppendResult | undefined> {
    const { calls, people } = this.#parts;
    const { customerId } = sale;
    const { address, isContact, profile, likelyReads } = this.#details!;
    this.#details = undefined;
    const standIns =
      address === undefined || address === customerId
        ? []
        : people.services.ownAddresses.standInEvents(address);
    const planned =
      profile &&
      (await people.profiles.plan(
        {
          customerId,
          likelyReads,
          statement: profile.statement,
          isAccount: false,
          metadata: { source: profile.source },
        },
        stateAfter(customerId, standIns),
        context,
      ));
    const stated = planned?.streams ?? [];
    const events = [...sale.events, ...standIns, ...(stated.find(isOfCustomer)?.events ?? [])];
    const ofProfile = stated
      .filter((one) => !isOfCustomer(one))
      .map((stream) => ({ ...stream, expected: unchanged(undefined) }));
    try {
      const appended = await appendWith(calls, { ...sale, events }, [...ofProfile, ...others], context);
      this.stored = { profile: planned?.decision };
      const contact = isContact && standIns.length > 0 ? address : undefined;
      this.checks = startedEarly(this.#check({ customerId, likelyReads }, contact, context));
      return appended;
    } catch (thrown) {
      if (!REFUSALS.includes(RingfoldError.from(thrown).code) && !isConstraintError(thrown)) throw thrown;
      return undefined;
    }
  }

  async #check(buyer: Recipient, contact: string | undefined, context: CallContext): Promise<void> {
    const { people } = this.#parts;
    if (contact !== undefined) await people.checkContact(buyer, contact, context);
    if (this.stored?.profile !== undefined)
      await people.profiles.reconciler.reconcile({ ...buyer, mayGive: true, isOwnSettled: true }, context);
  }
}

/** Whether a constraint or a stage may change or refuse an event of `customer`. During a rollout, the other model's may. */
export function mayJudgeCustomer(model: Model): boolean {
  return hasConstraints(model, CUSTOMER) || model.intake.some(isOfCustomer) || model.previous !== undefined;
}

function isOfCustomer({ aggregateType }: { readonly aggregateType: string }): boolean {
  return aggregateType === CUSTOMER;
}

/**
 * Folds a new customer's state from these events. The sale's events can be left out, because no statement is
 * compared with them.
 */
function stateAfter(customerId: string, events: readonly ProposedEvent[]): CustomerState {
  return events.reduce<unknown>(
    (state, { type, data, occurredAtMs = 0 }, revision) =>
      builtInPart.fold(state, {
        customerId,
        type,
        version: builtInPart.eventVersions.get(type)!,
        revision,
        occurredAtMs,
        isTimeGiven: true,
        recordedAtMs: occurredAtMs,
        data: parseJsonBytes(data),
        metadata: {},
      }),
    builtInPart.initial,
  ) as CustomerState;
}

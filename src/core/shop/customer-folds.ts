import { shorten } from '../../lib/text/shorten.js';
import { mayFollow } from '../event-time.js';
import type { FoldedEvent } from '../model/aggregate.js';
import { isOutdated } from '../model/is-outdated.js';
import { ownField } from '../model/label-maps.js';
import type { CustomerEventData, CustomerEventName, Money } from './customer-events.js';
import {
  type Consent,
  CUSTOMER_STATE_LIMITS,
  type CustomerState,
  changed,
  type Spend,
  withLeftOut,
} from './customer-state.js';
import { statedTimesOf, timesAfter, withOrderAt } from './order-times.js';

/**
 * The longer folds of the built-in customer. No fold refuses an event: the cancellation of an unknown order is folded
 * like any other, and so is an event for a closed customer.
 */

interface Event<Name extends CustomerEventName> extends FoldedEvent {
  readonly data: CustomerEventData<Name>;
}

/**
 * A consent that is dated ahead counts as of its recording, but a withdrawal keeps its time. So a consent overrides a
 * withdrawal only if it is later by the given times too, and a fast clock's earlier consent loses when it arrives late.
 */
export function consentGiven(state: CustomerState, event: Event<'consentGiven'>): CustomerState {
  const { occurredAtMs: atMs } = event;
  const known = ownField(state.consents, event.data.purpose);
  if (isOutdated(event, known?.givenAtMs)) return state;
  const isWithdrawnSince = isOutdated(asStated(event), known?.withdrawnAtMs);
  return withConsent(state, event, isWithdrawnSince ? { ...known, givenAtMs: atMs } : { givenAtMs: atMs });
}

export function consentWithdrawn(state: CustomerState, event: Event<'consentWithdrawn'>): CustomerState {
  const known = ownField(state.consents, event.data.purpose);
  const stated = asStated(event);
  const { givenAtMs, withdrawnAtMs } = known ?? {};
  const isTooClose =
    withdrawnAtMs === undefined && mayFollow(stated.occurredAtMs, givenAtMs ?? 0, event.recordedAtMs);
  if (!isTooClose && isOutdated(stated, withdrawnAtMs ?? givenAtMs)) return state;
  return withConsent(state, event, { ...known, withdrawnAtMs: stated.occurredAtMs });
}

function asStated(event: FoldedEvent): FoldedEvent {
  return event.statedAtMs === undefined ? event : { ...event, occurredAtMs: event.statedAtMs };
}

function withConsent(
  state: CustomerState,
  event: Event<'consentGiven' | 'consentWithdrawn'>,
  consent: Consent,
): CustomerState {
  const { purpose } = event.data;
  const { [purpose]: _, ...others } = state.consents;
  if (Object.keys(others).length >= CUSTOMER_STATE_LIMITS.purposesMax)
    return withLeftOut(state, 'consents', event.occurredAtMs);
  return changed(state, { consents: { ...others, [purpose]: consent } });
}

export function orderPlaced(state: CustomerState, event: Event<'orderPlaced'>): CustomerState {
  const { orders } = state;
  const { itemCount, total } = event.data;
  const { placed, firstAtMs, lastAtMs } = withOrderAt(orders, event.occurredAtMs);
  return changed(state, {
    orders: {
      placed,
      cancelled: orders.cancelled,
      itemsPlaced: orders.itemsPlaced + itemCount,
      itemsCancelled: orders.itemsCancelled,
      firstAtMs,
      lastAtMs,
    },
    spend: withSpend(state.spend, total, 'placedMinor'),
  });
}

export function orderCancelled(state: CustomerState, event: Event<'orderCancelled'>): CustomerState {
  const { orders } = state;
  const { itemCount, total } = event.data;
  return changed(state, {
    orders: {
      placed: orders.placed,
      cancelled: orders.cancelled + 1,
      itemsPlaced: orders.itemsPlaced,
      itemsCancelled: orders.itemsCancelled + itemCount,
      firstAtMs: orders.firstAtMs,
      lastAtMs: orders.lastAtMs,
    },
    spend: withSpend(state.spend, total, 'cancelledMinor'),
  });
}

/** Adds the differences, so the sums end up as if the order had been right at first. */
export function orderCorrected(state: CustomerState, event: Event<'orderCorrected'>): CustomerState {
  const { orders } = state;
  const { itemCount, total } = event.data;
  return changed(state, {
    orders: {
      placed: orders.placed,
      cancelled: orders.cancelled,
      itemsPlaced: orders.itemsPlaced + itemCount,
      itemsCancelled: orders.itemsCancelled,
      firstAtMs: orders.firstAtMs,
      lastAtMs: orders.lastAtMs,
    },
    spend: withSpend(state.spend, total, 'placedMinor'),
  });
}

/** Takes an order out of the sums. If other orders remain, an `order-reported` brings their times. */
export function orderVoided(state: CustomerState, event: Event<'orderVoided'>): CustomerState {
  const { orders } = state;
  const { itemCount, total } = event.data;
  return changed(state, {
    orders: { ...orders, ...timesAfter(orders, event), itemsPlaced: orders.itemsPlaced - itemCount },
    spend: withSpend(state.spend, { ...total, amountMinor: -total.amountMinor }, 'placedMinor'),
  });
}

export function orderReported(state: CustomerState, event: Event<'orderReported'>): CustomerState {
  const times = statedTimesOf(event);
  return times === undefined ? state : changed(state, { orders: { ...state.orders, ...times } });
}

export function cancellationCorrected(
  state: CustomerState,
  event: Event<'cancellationCorrected'>,
): CustomerState {
  const { orders } = state;
  const { itemCount, total, reopened } = event.data;
  const cancelled = orders.cancelled - (reopened ? 1 : 0);
  return changed(state, {
    orders: { ...orders, cancelled, itemsCancelled: orders.itemsCancelled + itemCount },
    spend: withSpend(state.spend, total, 'cancelledMinor'),
  });
}

export function paymentReceived(state: CustomerState, event: Event<'paymentReceived'>): CustomerState {
  return changed(state, { spend: withSpend(state.spend, event.data.amount, 'paidMinor') });
}

export function paymentRefunded(state: CustomerState, event: Event<'paymentRefunded'>): CustomerState {
  return changed(state, { spend: withSpend(state.spend, event.data.amount, 'refundedMinor') });
}

const NO_SPEND: Spend = { placedMinor: 0, cancelledMinor: 0, paidMinor: 0, refundedMinor: 0 };

function withSpend(
  spend: CustomerState['spend'],
  { amountMinor, currency }: Money,
  kind: keyof Spend,
): CustomerState['spend'] {
  const sums = spend[currency] ?? NO_SPEND;
  const added = {
    placedMinor: sums.placedMinor,
    cancelledMinor: sums.cancelledMinor,
    paidMinor: sums.paidMinor,
    refundedMinor: sums.refundedMinor,
  };
  added[kind] += amountMinor;
  const next = { ...spend };
  next[currency] = added;
  return next;
}

export function noteAdded(state: CustomerState, event: Event<'noteAdded'>): CustomerState {
  const { text, author } = event.data;
  const { count, last: known } = state.notes;
  if (isOutdated(event, known?.atMs)) return changed(state, { notes: { count: count + 1, last: known } });
  const last = {
    text: shorten(text, CUSTOMER_STATE_LIMITS.noteTextLengthMax),
    ...(author !== undefined && { author }),
    atMs: event.occurredAtMs,
  };
  return changed(state, { notes: { count: count + 1, last } });
}

export function mergedInto(state: CustomerState, event: Event<'mergedInto'>): CustomerState {
  if (isOutdated(event, state.mergedInto?.atMs)) return state;
  return changed(state, { mergedInto: { customerId: event.data.customerId, atMs: event.occurredAtMs } });
}

export function closed(state: CustomerState, event: Event<'closed'>): CustomerState {
  if (isOutdated(event, state.registeredAtMs) || isOutdated(event, state.closed?.atMs)) return state;
  const { reason } = event.data;
  return changed(state, { closed: { atMs: event.occurredAtMs, ...(reason !== undefined && { reason }) } });
}

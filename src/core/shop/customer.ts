/**
 * The built-in model of a shop's customer. This folder has its events, state, folds and indexes. `sales/` and
 * `profile/` decide which events to append when a source reports an order or a profile.
 *
 * Invariants:
 * - The state does not grow with the history. It has sums and latest values, and no list of orders.
 * - A fold never refuses an event, because the event is already stored.
 * - History may be imported late, so an event with an older given time does not replace a newer value.
 * - Money is summed in whole minor units for each currency, and is never converted.
 */
import type { ZodType } from 'zod';
import { defineExtensible } from '../model/extend-aggregate.js';
import { createModel } from '../model/model.js';
import { customerEvents as data } from './customer-events.js';
import * as folds from './customer-folds.js';
import { profileChanged, registered, registrationCorrected, traitsChanged } from './customer-profile.js';
import { type CustomerState, changed, noCustomer } from './customer-state.js';
import { customerState } from './customer-state-schema.js';
import { tagged, untagged } from './customer-tags.js';

/**
 * The built-in aggregate: a shop's customer. A model file may add to it with `customer.extend`, or replace it with its
 * own aggregate of type `customer`. Event names with a dot are left to extensions.
 */
export const customer = defineExtensible({
  type: 'customer',
  stateVersion: 2,
  state: customerState as ZodType<CustomerState>,
  initial: noCustomer,
  // Masked accounts see neither personal details, nor free text that may contain them.
  mask: ['profile.*', 'changedAtMs.traits', 'notes.last.text', 'closed.reason'],
  events: {
    registered: { schema: data.registered, mask: ['name', 'email', 'phone', 'address'], fold: registered },
    'registration-corrected': {
      schema: data.registrationCorrected,
      mask: ['reason'],
      fold: registrationCorrected,
    },
    'name-changed': { schema: data.nameChanged, mask: ['name'], fold: profileChanged },
    'email-changed': { schema: data.emailChanged, mask: ['email'], fold: profileChanged },
    'phone-changed': { schema: data.phoneChanged, mask: ['phone'], fold: profileChanged },
    'address-changed': { schema: data.addressChanged, mask: ['address'], fold: profileChanged },
    'traits-changed': { schema: data.traitsChanged, mask: ['traits'], fold: traitsChanged },
    'consent-given': { schema: data.consentGiven, mask: ['source'], fold: folds.consentGiven },
    'consent-withdrawn': { schema: data.consentWithdrawn, mask: [], fold: folds.consentWithdrawn },
    'order-placed': { schema: data.orderPlaced, mask: [], fold: folds.orderPlaced },
    'order-itemized': { schema: data.orderItemized, mask: [], fold: (state) => state },
    'order-cancelled': { schema: data.orderCancelled, mask: ['reason'], fold: folds.orderCancelled },
    'order-corrected': { schema: data.orderCorrected, mask: ['reason'], fold: folds.orderCorrected },
    'order-voided': { schema: data.orderVoided, mask: [], fold: folds.orderVoided },
    'order-reported': { schema: data.orderReported, mask: [], fold: folds.orderReported },
    'cancellation-corrected': {
      schema: data.cancellationCorrected,
      mask: [],
      fold: folds.cancellationCorrected,
    },
    'payment-received': { schema: data.paymentReceived, mask: [], fold: folds.paymentReceived },
    // Payments and their corrections add to the same sum.
    'payment-corrected': { schema: data.paymentCorrected, mask: ['reason'], fold: folds.paymentReceived },
    'payment-refunded': { schema: data.paymentRefunded, mask: ['reason'], fold: folds.paymentRefunded },
    'refund-corrected': { schema: data.refundCorrected, mask: ['reason'], fold: folds.paymentRefunded },
    'loyalty-points-earned': {
      schema: data.loyaltyPointsEarned,
      mask: ['reason'],
      fold: (state, { data: { points } }) => changed(state, { points: state.points + points }),
    },
    'loyalty-points-spent': {
      schema: data.loyaltyPointsSpent,
      mask: ['reason'],
      fold: (state, { data: { points } }) => changed(state, { points: state.points - points }),
    },
    tagged: { schema: data.tagged, mask: [], fold: tagged },
    untagged: { schema: data.untagged, mask: [], fold: untagged },
    'note-added': { schema: data.noteAdded, mask: ['text'], fold: folds.noteAdded },
    'merged-into': { schema: data.mergedInto, mask: [], fold: folds.mergedInto },
    closed: { schema: data.closed, mask: ['reason'], fold: folds.closed },
  },
});

/** A model with only the customer, so a typed client need not name the aggregate. */
export const customerModel = createModel([customer]);

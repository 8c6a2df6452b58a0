/**
 * A report is stored in several steps, so it needs the rights for all that it could store before the first one. A refusal
 * then leaves nothing half done, and reveals nothing about the customer.
 */
import type { Caller } from '../core/access/caller.js';
import { CUSTOMER } from '../core/access/fine-grained-rights.js';
import { refusalOfType } from '../core/model/event-type-selection.js';
import type { Model } from '../core/model/model.js';
import { CONTACT_FIELDS } from '../core/shop/customer-profile.js';
import { TAG_EVENTS } from '../core/shop/profile/tags.js';
import { SALE_EVENTS } from '../core/shop/sales/report.js';

/** A report that the handler has not validated yet, so each field may have any value. */
type Unchecked = Readonly<Record<string, unknown>>;

export function needToStore(caller: Caller, report: Unchecked, model: Model): void {
  if (Object(report.import).skipsRules) caller.needOperate();
  if (caller.has('append', CUSTOMER)) return;
  const customer = model.aggregate(CUSTOMER);
  const types = report.profile ? profileEvents(report) : saleEvents(report);
  caller.needToAppend(
    CUSTOMER,
    types.filter((type) => refusalOfType(customer, type) === undefined).map((type) => ({ type })),
  );
  // An import names its customer. Every other report identifies one, which can link it. An address reaches further too.
  if (!report.import || Object(report.import).address !== undefined) caller.needToChange('links');
}

/**
 * Returns the event types that the report of a sale may store. Any sale can correct or move the other parts of its
 * order, and an order also adds its buyer's address to the profile.
 */
function saleEvents({ order, email }: Unchecked): readonly string[] {
  return order && email ? [...SALE_EVENTS, 'email-changed'] : SALE_EVENTS;
}

function profileEvents(report: Unchecked): string[] {
  const profile: Unchecked = Object(report.profile);
  const types = [...CONTACT_FIELDS, 'traits']
    .filter((field) => profile[field] !== undefined)
    .map((field) => `${field}-changed`);
  if (profile.registeredAt != null) types.push('registered', 'registration-corrected');
  // The first report about an account registers it.
  if (report.customerId && !report.import) types.push('registered');
  if (Object(report.import).tags !== undefined) types.push(...TAG_EVENTS);
  const answers = Object.values(Object(profile.consents)).map((one) => Object(one).given ?? one);
  if (answers.some((isGiven) => isGiven !== true)) types.push('consent-withdrawn');
  // Like an order, a consent adds its giver's address to the profile.
  if (answers.some((isGiven) => isGiven !== false))
    types.push('consent-given', ...(report.email ? ['email-changed'] : []));
  return types;
}

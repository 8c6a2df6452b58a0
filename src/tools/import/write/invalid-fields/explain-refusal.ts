import { RingfoldError } from '../../../../core/errors.js';
import { shorten } from '../../../../lib/text/shorten.js';
import type { NumberedAppend } from '../../imported-append.js';
import { valueAt } from './repair-values.js';

const SHOWN_MAX = 60;

/** What to do about a value of the built-in customer that the node refuses. */
const REMEDIES: Readonly<Record<string, string>> = {
  amountMinor:
    'write a whole number of cents, or whatever the smallest unit of the currency is: 10050 for 100.50',
  itemCount: 'write how many items it has, from 1 on',
  quantity: 'write how many of this item were ordered, as a number',
  street: 'write "" if it is unknown',
  city: 'write "" if it is unknown',
  country: 'write the code of the country, like DE',
  email: 'correct it, or leave it out',
  phone: 'correct it, or leave it out',
};

/** Adds the refused value and a remedy to the node's error. */
export function explained(error: RingfoldError, { events }: NumberedAppend): RingfoldError {
  const path = error.details.path;
  if (error.code !== 'INVALID_EVENT' || typeof path !== 'string' || path === '') return error;
  const steps = path.split(/[.[\]"]+/).filter(Boolean);
  const event = events.find(({ type }) => type === error.details.eventType);
  const value = valueAt(event?.data, steps);
  const remedy = REMEDIES[steps.at(-1) ?? ''];
  // The node's message already says when a value is missing.
  const shown = value === undefined ? [] : [`it is ${shorten(JSON.stringify(value), SHOWN_MAX)}`];
  const parts = [...shown, ...(remedy === undefined ? [] : [remedy])];
  if (parts.length === 0) return error;
  const message = `${error.message}; ${path}: ${parts.join(': ')}`;
  return new RingfoldError(error.code, message, { details: error.details, cause: error });
}

import type { NumberedAppend } from '../imported-append.js';
import { forAccount } from './contact-appends.js';
import { provesNumber } from './number-match.js';
import type { Candidates } from './opaque-ids.js';

/**
 * Rewrites the sales whose local number has found a listed buyer with another email address. The sale's address may be
 * that of a gift's recipient, who must not get the buyer's consents. Returns `window` itself if there is no such sale.
 */
export function withLocalContacts(
  window: readonly NumberedAppend[][],
  { records, evidence }: Candidates,
): readonly NumberedAppend[][] {
  const rewritten = window.map((appends, at) => {
    const record = records[at]!;
    const { mayBeContact, email, number, isIdChosen } = record.person;
    const { own, byNumber } = evidence[at]!;
    const buyer = own ?? byNumber;
    if (!mayBeContact || email === '' || typeof buyer !== 'object') return appends;
    if (!buyer.isRegistered || !buyer.numbers.includes(number) || ['', email].includes(buyer.email))
      return appends;
    if (!(isIdChosen && buyer === own) && !provesNumber(buyer, record)) return appends;
    const person = { ...record.person, contact: email, ownEmail: '' };
    return forAccount(
      appends.map((append) => ({ ...append, person })),
      buyer.customerId,
    );
  });
  return rewritten.some((appends, at) => appends !== window[at]) ? rewritten : window;
}

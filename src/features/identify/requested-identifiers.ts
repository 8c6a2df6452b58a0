/** Checks the names in a request to `identify`, and orders them by strength. */

import { checkCustomerId } from '../../core/check-names.js';
import { invalidArgument, RingfoldError } from '../../core/errors.js';
import { checkOrdinary } from '../../core/reserved-names.js';
import type { Identifier, IdentifyRequest, Refusal } from '../../core/shop/people.js';
import { isSaleName } from '../../core/shop/sales/suppression-names.js';
import { shorten } from '../../lib/text/shorten.js';
import { ANONYMOUS, byStrength, CUSTOMER_ID, EMAIL, normalized } from '../identity/identifiers.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';

export interface GivenNames {
  readonly given: readonly Identifier[];
  readonly contact?: Identifier;
}

/**
 * Returns the request's identifiers and its contact address. The contact is ignored if the request has an email
 * address. It becomes an ordinary identifier if the request names at most a device.
 */
export function givenNames(request: IdentifyRequest): GivenNames {
  const { contact: value, namedSale } = request;
  if (namedSale && (namedSale.length > IDENTITY_LIMITS.identifierLengthMax || !isSaleName(namedSale)))
    throw invalidArgument('namedSale is no name of a sale: only `ringfold import` sets it');
  const given = givenIdentifiers(request);
  if (!value || given.some(({ kind }) => kind === EMAIL)) return { given };
  const contact = normalized({ kind: EMAIL, value });
  if (given.some(({ kind }) => kind !== ANONYMOUS)) return { given, contact };
  return { given: givenIdentifiers({ ...request, identifiers: [...request.identifiers, contact] }) };
}

/**
 * Returns the request's identifiers in their normal forms: the customer id first, then the strongest. Empty ones are
 * left out.
 */
function givenIdentifiers({ customerId, identifiers }: IdentifyRequest): Identifier[] {
  if (identifiers.length > IDENTITY_LIMITS.identifiersPerCallMax)
    throw invalidArgument(
      `identify takes at most ${IDENTITY_LIMITS.identifiersPerCallMax} identifiers, not ${identifiers.length}`,
    );
  const given = identifiers
    .filter(({ value }) => value !== '')
    .map(normalized)
    .sort(byStrength);
  for (const [at, { kind }] of given.entries()) {
    if (kind === CUSTOMER_ID)
      throw invalidArgument("a customer's id is given as customerId, not as an identifier");
    if (given[at - 1]?.kind === kind)
      throw invalidArgument(`identify takes one identifier of each kind, but got two of ${kind}`);
  }
  if (customerId === undefined) return given;
  checkCustomerId(customerId);
  checkOrdinary(customerId);
  return [{ kind: CUSTOMER_ID, value: customerId }, ...given];
}

/** Returns the error for a request without a usable name. @param first the refusal of its strongest name, if it had any */
export function namesNobody(first: Refusal | undefined): RingfoldError {
  if (first === undefined)
    return invalidArgument('identify needs a customerId, or an identifier such as email');
  const { kind, value, reason } = first;
  const what = `the ${kind === CUSTOMER_ID ? 'customer id' : `${kind} identifier`} ${JSON.stringify(shorten(value, 80))}`;
  const why = reason === 'junk' ? 'is a placeholder or malformed' : 'is on the block list';
  return new RingfoldError('INVALID_ARGUMENT', `${what} ${why}, and nothing else names the customer`, {
    details: { reason },
  });
}

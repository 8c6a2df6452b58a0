/** The figures of a person whose streams are short, which need no reading. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { CustomerAtHand } from '../../core/customer-at-hand.js';
import type { CallContext } from '../../core/customer-store.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import type { CustomerState } from '../../core/shop/customer-state.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import { andThen } from '../../lib/async/reply.js';
import { unlessMissing } from '../base/reading/missing-fact.js';
import { mayHavePresumedLinks } from '../identity/presumed-links.js';
import type { IdentityServices } from '../identity/services.js';
import { fetchPerson } from '../person-reads/fetch-person.js';
import { PersonAtHand } from '../person-reads/person-at-hand.js';
import { lacksNetSales } from './net-sales.js';
import { figuresInState } from './person-row.js';
import { type Figures, figuresOf } from './sort-order.js';

const WANTED = { eventsOf: new Set([CUSTOMER]) };

/** Returns the figures of a customer that is a whole person. Undefined if its row must be read. */
export function scannedFigures(
  services: IdentityServices,
  customer: CustomerAtHand,
  context: CallContext,
): Figures | undefined | Promise<Figures | undefined> {
  try {
    const person = PersonAtHand.ifAlone(services, customer);
    const row = person && rowOf(services, person);
    if (row === undefined || lacksNetSales(row)) return undefined;
    const mayDiffer = mayHavePresumedLinks(services, person!.customers, context);
    return andThen(mayDiffer, (needsRow) => (needsRow ? undefined : figuresOf(row)));
  } catch (thrown) {
    return unlessMissing(thrown);
  }
}

/** Returns what `readRow` gives of a person's ids and figures. Undefined if the person needs a reading. */
export async function fetchedRow(
  services: IdentityServices,
  customerId: string,
  context: CallContext,
): Promise<ListedPerson | undefined> {
  const fetched = await fetchPerson(services, customerId, WANTED, context);
  try {
    const row = fetched && rowOf(services, fetched.person);
    return row && (await fetched!.isAsStored(context)) ? row : undefined;
  } catch (thrown) {
    return unlessMissing(thrown);
  }
}

/** @throws MissingFact */
function rowOf({ model }: IdentityServices, person: PersonAtHand): ListedPerson | undefined {
  const aggregate = model.aggregates.find(({ type }) => type === CUSTOMER);
  if (aggregate === undefined || person.firstStream() === undefined) return undefined;
  const customerIds = person.customers.map(({ customerId }) => customerId);
  const [state] = person.states(aggregate);
  const hasFigures = state !== undefined && hasBuiltInFields(aggregate);
  return { id: customerIds[0]!, customerIds, ...(hasFigures && figuresInState(state as CustomerState)) };
}

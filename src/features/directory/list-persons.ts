import { z } from 'zod';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import {
  type ListedPerson,
  type ListPersonsRequest,
  PERSON_SORTS,
  type PersonPage,
} from '../../core/shop/person-directory.js';
import type { OrdersRequest } from '../../core/shop/reports.js';
import { within } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { Reading } from '../base/reading/reading.js';
import type { CallerParts } from './dependencies.js';
import { withLastSeen } from './last-seen.js';
import { type Audience, everybody, membersOf } from './list-audience.js';
import { withNetSales } from './net-sales.js';
import type { PersonCountCache } from './person-count-cache.js';
import { readRow } from './person-row.js';
import type { Order, Place } from './sort-order.js';

const READS_AT_ONCE = 16;
/** @limit people Time that a page of persons waits for one person's orders. The row then has no net sales. */
const ORDERS_MS_MAX = 3000;
/**
 * A page token holds the sort key, the direction, the currency, the sort value and id of the last listed person, and
 * the time of the first page's count.
 */
const PageToken = z.tuple([
  z.enum(PERSON_SORTS),
  z.boolean(),
  z.string().nullable(),
  z.number().nullable(),
  z.string(),
  z.number(),
]);

/** @throws UNAVAILABLE during the first count; REQUEST_TOO_LARGE for too many customers; INVALID_ARGUMENT */
export async function listPersons(
  parts: CallerParts,
  personCounts: PersonCountCache,
  { segment, recount, partial, limit, pageToken, ...asked }: ListPersonsRequest,
  context: CallContext,
): Promise<PersonPage> {
  const earlier = pageToken === undefined ? undefined : readToken(pageToken, asked);
  const when = recount ? 'now' : earlier === undefined ? 'if-old' : 'never';
  const audience = segment === undefined ? everybody(parts) : await membersOf(parts, segment, context);
  let { personCount, running } = await personCounts.get(audience.key, audience.ids, when);
  // Count again if this node's count is older than that of the first page, which another node may have served. An older
  // count would silently lack persons.
  const isBehind = () => earlier !== undefined && personCount.startedAtMs < earlier.countedAtMs;
  if (isBehind()) ({ personCount, running } = await personCounts.get(audience.key, audience.ids, 'now'));
  const isComplete = personCount.end !== undefined;
  if ((!isComplete || isBehind()) && !partial) throw stillCounting((running ?? personCount).percent);
  const { currencies } = personCount;
  const order = { ...asked, currency: earlier?.currency ?? asked.currency ?? currencies[0] };
  const places = await personCount.placesAfter(
    earlier?.place,
    order,
    limit + 1,
    new TimeSlice(parts.clock, 'list', context),
  );
  const { persons, readCount } = await readRows(parts, audience, places.slice(0, limit), context);
  return {
    persons,
    // Give no token while the count is incomplete: the next page would miss persons who are counted later but sort
    // earlier.
    nextPageToken:
      isComplete && readCount < places.length
        ? tokenOf(order, places[readCount - 1]!, earlier?.countedAtMs ?? personCount.startedAtMs)
        : undefined,
    count: personCount.persons.length,
    countedAtMs: isComplete ? personCount.startedAtMs : undefined,
    countingPercent: running?.percent,
    currencies,
    currency: order.currency,
  };
}

function stillCounting(percent: number): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `the persons are still being counted (${percent} %); try again`, {
    details: { isBeingBuilt: true },
  });
}

/** Reads as the caller, so masks and the read log apply. Persons that have left since the count drop out. */
async function readRows(
  parts: CallerParts,
  audience: Audience,
  places: readonly Place[],
  context: CallContext,
) {
  const slice = new TimeSlice(parts.clock, 'list', context);
  const rows = new Map<string, ListedPerson>();
  // Orders are read without access checks, because the row is already in the read log and no mask covers net sales.
  const listOrders = (request: OrdersRequest, reading: Reading) =>
    within(parts.clock, ORDERS_MS_MAX, parts.uncheckedCalls().listOrders(request, reading));
  const read = async ({ id }: Place) => {
    const complete = await audience.admit(id, context);
    if (complete === undefined) return undefined;
    return await parts.readings.run(context, async (reading) => {
      const row = await withLastSeen(parts.model, reading, () => readRow(parts.calls, id, reading));
      return row && withNetSales(complete(row), (request) => listOrders(request, reading));
    });
  };
  let [readCount, sizeBytes] = [0, 0];
  while (readCount < places.length && sizeBytes < parts.limits.personPageBytesMax) {
    const wave = places.slice(readCount, readCount + READS_AT_ONCE);
    for (const row of await slice.map(wave, read)) {
      if (row === undefined) continue;
      rows.set(row.id, row);
      sizeBytes += JSON.stringify(row).length;
    }
    readCount += wave.length;
    if (slice.isOver) await slice.next();
  }
  return { persons: [...rows.values()], readCount };
}

/** Encodes a page token. It holds a place in the sort order, so any node can continue from it with its own count. */
function tokenOf({ sort, descending, currency }: Order, { value, id }: Place, countedAtMs: number): string {
  return Buffer.from(JSON.stringify([sort, descending, currency, value, id, countedAtMs])).toString(
    'base64url',
  );
}

function readToken(token: string, asked: Partial<Order>) {
  const [sort, descending, currency, value, id = '', countedAtMs = 0] =
    PageToken.safeParse(jsonIn(token)).data ?? [];
  if (sort !== asked.sort || descending !== asked.descending || (asked.currency ?? currency) !== currency)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the pageToken is not from a list with this order; begin with the first page',
    );
  return { currency: currency ?? undefined, place: { value: value ?? undefined, id }, countedAtMs };
}

function jsonIn(token: string): unknown {
  try {
    return JSON.parse(Buffer.from(token, 'base64url').toString());
  } catch {
    return undefined;
  }
}

import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import type { ListedOrder, OrdersPage, OrdersRequest } from '../../core/shop/reports.js';
import { entryKindOf } from '../../core/shop/sales/report.js';
import { SHORT_READ_EVENTS_MAX } from '../base/ledger-loader.js';
import type { Derivation, Reading } from '../base/reading/reading.js';
import { isOrderMarked, type Mark, Marks, saleMarks } from '../identity/sale-marks.js';
import type { LinkedCustomers } from '../person-reads/person-reading.js';
import type { SalesParts } from './dependencies.js';
import { canContinue, type OrderList, OrderListBuilder, pageOf } from './order-list.js';

/** The approximate memory of one item in a list's `orders`, and of one in its `copies`. */
const MEMORY_BYTES = { order: 400, copy: 80 };
const NO_ORDERS: OrderList = { orders: [], netSales: [], copies: [], revisionCount: 0 };
const GROWING_AGGREGATES = new Set([CUSTOMER]);

interface PersonList extends OrderList {
  readonly basis: string;
  readonly isPartial: boolean;
  /** The customers whose streams had events. */
  readonly streamIds: readonly string[];
}

/** Answers the call `listOrders` from one ledger over all streams of a person. */
export function listOrders(
  parts: SalesParts,
  request: OrdersRequest,
  caller: CallContext,
): Promise<OrdersPage> {
  const { people } = parts;
  return people.services.readings.run(caller, async (reading) => {
    const person = await people.find(request.who, reading);
    if (person === undefined)
      return { personId: '', customerIds: [], isPartial: false, ...pageOf(NO_ORDERS, request) };
    const list = await listOf(parts, person, request.pageToken, reading);
    const customerIds = person.customers.map(({ customerId }) => customerId);
    const page = pageOf(list, request);
    const orders = await withMarks(parts, page.orders, reading);
    return { personId: person.personId, customerIds, isPartial: list.isPartial, ...page, orders };
  });
}

/** A marked order is doubtful, because it may also count for another customer. */
async function withMarks({ people }: SalesParts, orders: readonly ListedOrder[], reading: Reading) {
  const marks = new Marks(people.services);
  const open: Mark[] = [];
  // Most customers never had a mark, which their pinned heads show without another call.
  for (const id of (await reading.glanceAt(orders, saleMarks.type)).keys())
    open.push(...(await marks.openAt(id, reading)));
  if (open.length === 0) return orders;
  return orders.map((order) => (isOrderMarked(open, order.id) ? { ...order, isDoubtful: true } : order));
}

/** Keeps a list after events that are not about sales. A new stream needs a new list, because it may be truncated. */
function withOtherEvents(list: PersonList, events: readonly RecordedEvent[]): PersonList | undefined {
  const isUnchanged = events.every(
    ({ type, customerId }) => entryKindOf(type) === undefined && list.streamIds.includes(customerId),
  );
  return isUnchanged ? { ...list, revisionCount: list.revisionCount + events.length } : undefined;
}

async function listOf({ people }: SalesParts, person: LinkedCustomers, pageToken: string, reading: Reading) {
  const how: Derivation<PersonList> = {
    ...person.derivation<PersonList>(
      'orders',
      ({ orders, copies }) => orders.length * MEMORY_BYTES.order + copies.length * MEMORY_BYTES.copy,
    ),
    growth: { aggregateTypes: GROWING_AGGREGATES, add: withOtherEvents },
  };
  const build = async (part: Reading): Promise<PersonList> => {
    const heads = await part.heads(person.customers, CUSTOMER);
    return await people.histories.inTurn(heads, part, async () => {
      const built = await part.cached(how);
      if (built !== undefined) return built;
      const builder = new OrderListBuilder();
      await people.histories.visitSales(person.customers, (view) => builder.add(view), part);
      const isPartial = [...heads.values()].some(({ isTruncated }) => isTruncated);
      const revisionCount = [...heads.values()].reduce((sum, { lastRevision }) => sum + lastRevision + 1, 0);
      const list = {
        ...builder.list(revisionCount),
        isPartial,
        basis: person.basis,
        streamIds: [...heads.keys()],
      };
      // Cache the list before the turn ends, so that the calls queued behind this one need not build it again.
      part.keep(how, list);
      return list;
    });
  };
  // Later pages of a long list ignore new events, or a busy customer's list would be built again for each page.
  const earlier = pageToken === '' ? undefined : await reading.related(how);
  const isLong = earlier !== undefined && earlier.revisionCount > SHORT_READ_EVENTS_MAX;
  return isLong && canContinue(earlier, pageToken) ? earlier : await reading.derive(how, build);
}

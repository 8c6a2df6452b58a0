/** Compares both copies of each history with one oracle, and so with each other. */
import { isDeepStrictEqual } from 'node:util';
import type { CustomerState } from '../../../../../src/core/model/index.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { sqlAt } from '../../../../tools/sql.js';
import { comparer, personsNamed } from '../readers.js';
import { sum } from '../sales/history.js';
import type { Trial } from '../trial.js';
import { TAKE_BACKS } from './changes.js';
import { mayBeUnlisted } from './exceptions.js';
import { type Buyer, buyerOf, type History, type Sale } from './history.js';
import { addUp, rightItemsOf, rightSumsOf } from './oracle.js';

export interface Copy extends History {
  readonly name: 'whole history' | 'final state';
  /** Sales whose statements do not say which items are left. */
  readonly withUnknownItems: readonly Sale[];
}

export interface ChangesTrial extends Trial {
  readonly copies: readonly Copy[];
}

const NO_TAKE_BACK = 'without a take-back';
const COUNTED_CHANGES = ['migration', ...Object.keys(TAKE_BACKS)];
export const FAULT_KINDS = [NO_TAKE_BACK, ...COUNTED_CHANGES.map((name) => `with ${name}`)];

type Rows = Awaited<ReturnType<ReturnType<typeof sqlAt>['rows']>>;

export async function check(shop: TrackedShop, trials: readonly ChangesTrial[]): Promise<void> {
  for (const buyer of trials.flatMap(({ copies }) => copies.flatMap(({ buyers }) => buyers)))
    await storePresumedLink(shop, buyer);
  const rows = await sqlAt(shop.node.address).rows(`
    select person_id, 'net sales', net_sales_minor::text from orders
    union all select person_id, 'payments', amount_minor::text from payments
    union all select person_id, 'items', concat_ws(' ', ltrim(order_id, '#'), quantity::int, sku)
      from order_items where cancelled_at is null`);
  for (const { copies, faults } of trials) {
    for (const copy of copies) await checkCopy(shop, copy, rows, faults);
    if (faults.length === 0) continue;
    const takeBacks = copies[0]!.sales
      .flatMap(({ changes }) => changes)
      .filter((name) => COUNTED_CHANGES.includes(name));
    faults.push(
      ...(takeBacks.length === 0 ? [NO_TAKE_BACK] : new Set(takeBacks.map((name) => `with ${name}`))),
    );
  }
}

/** An import and a webhook that race may each create a customer for one address. SQL joins them only after the next `identify`. */
async function storePresumedLink({ client }: TrackedShop, { email }: Buyer): Promise<void> {
  const person = email === undefined ? undefined : await client.person({ email });
  if (person !== undefined && person.customers.length > 1) await client.identify({ email });
}

async function checkCopy(shop: TrackedShop, copy: Copy, rows: Rows, faults: string[]): Promise<void> {
  const seenIds = new Set<string>();
  for (const buyer of copy.buyers) {
    const compare = comparer(`${buyer.email ?? buyer.account} (${copy.name})`, faults);
    const persons = await personsOf(shop, buyer);
    const ids = persons.map(({ id }) => id);
    compare(
      'persons shared with another buyer',
      ids.filter((id) => seenIds.has(id)),
      [],
    );
    for (const id of ids) seenIds.add(id);

    const sales = copy.sales.filter((sale) => isDeepStrictEqual(buyerOf(sale), buyer));
    const right = addUp(sales.map(rightSumsOf));
    const orders = (await Promise.all(ids.map((id) => shop.client.orders(id)))).flat();
    const spend = persons.flatMap(({ state }) => Object.values(state?.spend ?? {}));
    const found = {
      netSalesMinor: sum(orders.map(({ netSalesMinor }) => netSalesMinor)),
      paidMinor: sum(spend.map(({ paidMinor }) => paidMinor)),
      refundedMinor: sum(spend.map(({ refundedMinor }) => refundedMinor)),
    };
    compare('person', found, right);
    const listed = sales.filter(({ order }) => order && !mayBeUnlisted(order));
    const unlisted = sales.filter((sale) => !listed.includes(sale)).map(({ number }) => number);
    compare(
      'orders',
      addUp(orders.filter(({ id }) => !unlisted.includes(id.replace('#', '')))),
      addUp(listed.map(rightSumsOf)),
    );

    const table = (name: string) =>
      rows.filter(([id, kind]) => ids.includes(String(id)) && kind === name).map((row) => String(row[2]));
    compare('SQL net sales', sum(table('net sales').map(Number)), right.netSalesMinor);
    compare('SQL payments', sum(table('payments').map(Number)), right.paidMinor - right.refundedMinor);

    const unknown = sales.filter((sale) => copy.withUnknownItems.includes(sale));
    const known = (items: string[]) =>
      items.filter((item) => !unknown.some(({ number }) => item.startsWith(`${number} `))).sort();
    const items = sales.flatMap(rightItemsOf);
    compare('SQL items', known(table('items')), known(items));
    if (unknown.length === 0)
      compare(
        'item count',
        sum(persons.map(({ state }) => (state ? state.orders.itemsPlaced - state.orders.itemsCancelled : 0))),
        sum(items.map((item) => Number(item.split(' ')[1]))),
      );
  }
}

/** An address or a vendor's number can be a customer id or an identifier. The law about persons decides which are linked. */
async function personsOf(shop: TrackedShop, { email, account }: Buyer) {
  const persons = email === undefined ? [] : await personsNamed(shop, email);
  if (account !== undefined) {
    const kind = account.startsWith('cus_') ? 'stripe' : 'shopify';
    const identified = await shop.client.person<CustomerState>({ [kind]: account });
    persons.push(...(await personsNamed(shop, account)), ...(identified ? [identified] : []));
  }
  return [...new Map(persons.map((person) => [person.id, person])).values()];
}

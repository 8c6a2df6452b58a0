import { type Client, connect, type RecordedEvent } from '../../src/client/index.js';
import type { CustomerState } from '../../src/core/model/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { byAddress, type ClientByAddress, customerIdOf } from './customer-ids.js';
import { runAt } from './real-node.js';

type Row = Readonly<Record<string, string | number>>;

/** A table with all columns that any of the rows has. No cell may need quotes. */
export function table(rows: readonly Row[]): string {
  const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const lines = [columns, ...rows.map((row) => columns.map((column) => row[column] ?? ''))];
  return lines.map((cells) => `${cells.join(',')}\n`).join('');
}

/** A paid order with one item, as Shopify exports it. */
export function shopifyOrder(email: string, number: number, total: number, more: Row = {}): Row {
  return {
    Name: `#${number}`,
    Email: email,
    'Financial Status': 'paid',
    Currency: 'EUR',
    Total: total,
    'Created at': '2024-10-01 12:00:00 +0000',
    'Paid at': '2024-10-01 12:00:05 +0000',
    'Lineitem quantity': 1,
    'Lineitem name': 'Basket',
    'Lineitem price': total,
    'Payment Method': 'Stripe',
    'Refunded Amount': 0,
    'Outstanding Balance': 0,
    ...more,
  };
}

/** A payment as Stripe's dashboard exports it, at the time of `shopifyOrder`. */
export function stripePayment(email: string, id: string, amount: number, more: Row = {}): Row {
  return {
    id,
    'Created date (UTC)': '2024-10-01 12:00:05',
    Amount: amount,
    'Amount Refunded': 0,
    Currency: 'eur',
    Status: 'Paid',
    'Customer Email': email,
    ...more,
  };
}

/** Imports files into a node, and reads what they have led to. */
export class ImportedShop {
  readonly node: RunningNode;
  readonly client: Client;
  readonly byAddress: ClientByAddress;

  constructor(node: RunningNode) {
    this.node = node;
    this.client = connect({ address: node.address });
    this.byAddress = byAddress(this.client);
  }

  /** @returns the exit code, all that was printed, and the fields of the summary */
  async import(stdin: string, ...words: string[]) {
    const { exitCode, stdout, stderr } = await runAt(this.node, ['import', '-', '--json', ...words], {
      stdin,
    });
    return { correctedEvents: 0, ...JSON.parse(stdout || '{}'), exitCode, output: stdout + stderr };
  }

  /** The sums in euros, with the counts of orders and items. */
  async sums(customerId: string) {
    const lookup = await this.byAddress.get<CustomerState>(customerId);
    if (lookup.status !== 'found') throw new Error(`${customerId} is ${lookup.status}`);
    const { orders, spend } = lookup.state;
    const { placedMinor = 0, cancelledMinor = 0, paidMinor = 0, refundedMinor = 0 } = spend.EUR ?? {};
    return {
      orders: orders.placed,
      items: orders.itemsPlaced - orders.itemsCancelled,
      placed: placedMinor / 100,
      cancelled: cancelledMinor / 100,
      paid: paidMinor / 100,
      refunded: refundedMinor / 100,
    };
  }

  async events(customerId: string): Promise<RecordedEvent[]> {
    const events: RecordedEvent[] = [];
    for await (const event of this.byAddress.read(customerId)) events.push(event);
    return events;
  }

  /** The items of the customer's last order, like `2 Kettle`. */
  async items(customerId: string): Promise<string[] | undefined> {
    const lists = (await this.events(customerId)).map(({ data }) => Object(data).items);
    return lists.findLast(Boolean)?.map(({ quantity, name }: Row) => `${quantity} ${name}`);
  }

  idOf(who: string): Promise<string> {
    return customerIdOf(this.client, who);
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.node.stop();
  }
}

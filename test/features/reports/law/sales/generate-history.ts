/** Makes a history. Each comment names a case that is left out, because its reports would also fit another history. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import {
  type Buyer,
  type Charge,
  END_MS,
  type History,
  HOUR_MS,
  type Item,
  isOfStripe,
  type Order,
  orderAt,
  type Shop,
  START_MS,
  sumUntil,
} from './history.js';

const SHOPS: readonly Shop[] = [
  { name: undefined, vendor: 'shopify' },
  { name: 'north', vendor: 'shopify' },
  { name: 'east', vendor: 'shopify' },
  { name: 'south', vendor: 'woocommerce' },
];

/** The few prices make many totals equal. */
const PRODUCTS = [
  { sku: 'tea', priceMinor: 1000 },
  { sku: 'pot', priceMinor: 2000 },
];

/** Histories with different indexes share no customer, order number or charge, so they can share a node. */
export function generateHistory(index: number, random: Prng): History {
  const buyers = ['ana', 'ben'].map((name) => generateBuyer(`${name}${index}`, random));
  // A charge that names no order is an overlap with an equal payment that names no charge. So all shops use one proof.
  const proof = random.pick(['reference', 'number', 'both']);
  const orders: Order[] = [];
  for (let count = random.pick([1, 1, 1, 2]); count > 0; count--) {
    const shops = random.shuffled(SHOPS).slice(0, random.chance(0.35) ? 2 : 1);
    const newTime = () => START_MS + random.below(24 * 25) * HOUR_MS + random.between(1, 3000) * 1000;
    // Only their names tell two shops apart that have one number in one minute.
    const sharedTimeMs = shops.every(({ name }) => name) && random.chance(0.4) ? newTime() : undefined;
    for (const shop of shops) {
      const buyer = buyers[random.chance(0.8) ? 0 : 1]!;
      const placedAtMs = sharedTimeMs ?? newTime();
      const order: Order = {
        shop,
        number: String(100_000 + 10 * index + count),
        buyer,
        email: random.pick(buyer.emails),
        currency: random.chance(0.8) ? 'EUR' : 'JPY',
        placedAtMs,
        // A number that two shops use does not say which order a charge has paid.
        namesCharge: proof !== 'number' || shops.length > 1,
        versions: [{ atMs: placedAtMs, items: generateItems(random) }],
        charges: [],
      };
      new OrderLife(order, random).run({
        namesOrder: proof !== 'reference',
        isNumberShared: shops.length > 1,
      });
      orders.push(order);
    }
  }
  return { buyers: buyers.filter((buyer) => orders.some((order) => order.buyer === buyer)), orders };
}

function generateBuyer(name: string, random: Prng): Buyer {
  if (random.chance(0.25)) return { emails: [`${name}@example.com`], accountId: undefined };
  const emails = [`${name}@example.com`, `${name}@example.org`].slice(0, random.between(1, 2));
  return { emails, accountId: `${random.pick(['account', 'user'])}-${name}` };
}

function generateItems(random: Prng): Item[] {
  const products = random.shuffled(PRODUCTS).slice(0, random.between(1, 2));
  return products.map((product) => ({ ...product, quantity: random.between(1, 2) }));
}

/** Adds what happens to an order after it is placed. */
class OrderLife {
  readonly #order: Order;
  readonly #random: Prng;
  #nowMs: number;

  constructor(order: Order, random: Prng) {
    this.#order = order;
    this.#random = random;
    this.#nowMs = order.placedAtMs;
  }

  run({ namesOrder, isNumberShared }: { namesOrder: boolean; isNumberShared: boolean }): void {
    const [order, random] = [this.#order, this.#random];
    for (let edits = random.pick([0, 0, 1, 2]); edits > 0; edits--)
      order.versions.push({ atMs: this.#later(), items: generateItems(random) });
    if (random.chance(0.85)) {
      const isGift = random.chance(0.25);
      const stranger = `${random.pick(['aaron', 'zoe'])}.for.${order.buyer.emails[0]}`;
      this.#charge(isGift ? stranger : random.pick(order.buyer.emails), namesOrder, this.#later());
      // A second charge has only the number as its proof. And without a reference, a stranger's charge must match the total.
      if (!isNumberShared && (!isGift || order.namesCharge) && random.chance(0.3)) this.#addItem();
      for (let refunds = random.pick([0, 0, 1, 2, 3]); refunds > 0; refunds--)
        this.#refund(random.pick(order.charges));
      if (random.chance(0.2)) this.#dispute(random.pick(order.charges.filter(isOfStripe)));
    }
    if (random.chance(0.25)) order.cancelledAtMs = this.#later();
  }

  #later(): number {
    this.#nowMs += this.#random.chance(0.3) ? 5000 : this.#random.between(1, 120) * HOUR_MS;
    return this.#nowMs;
  }

  #charge(email: string, namesOrder: boolean, atMs: number, provider: Charge['provider'] = 'stripe'): void {
    const { number, shop, charges } = this.#order;
    const { totalMinor, paidMinor } = orderAt(this.#order, atMs);
    const id = `${provider === 'stripe' ? 'ch' : 'pay'}_${shop.name ?? 'main'}${number}x${charges.length}`;
    charges.push({ id, atMs, amountMinor: totalMinor - paidMinor, provider, email, namesOrder, refunds: [] });
  }

  #addItem(): void {
    const { versions, shop, buyer } = this.#order;
    const items = [...versions.at(-1)!.items, { sku: 'cup', priceMinor: 1000, quantity: 1 }];
    versions.push({ atMs: this.#later(), items });
    // WooCommerce cannot show that a part is paid.
    this.#charge(
      this.#random.pick(buyer.emails),
      true,
      shop.vendor === 'woocommerce' ? this.#nowMs : this.#later(),
      this.#random.pick(['stripe', 'paypal', 'paypal'] as const),
    );
  }

  #refund(charge: Charge): void {
    const amountMinor = Math.min(restOf(charge), this.#random.pick([250, 250, 1000, charge.amountMinor]));
    const id = `${charge.id.replace('ch_', 're_')}x${charge.refunds.length}`;
    if (amountMinor > 0) charge.refunds.push({ id, atMs: this.#later(), amountMinor });
  }

  #dispute(charge: Charge): void {
    const [id, amountMinor] = [charge.id.replace('ch_', 'dp_'), restOf(charge)];
    if (amountMinor > 0)
      charge.dispute = { id, atMs: this.#later(), amountMinor, isLost: this.#random.chance(0.7) };
  }
}

function restOf({ amountMinor, refunds }: Charge): number {
  return amountMinor - sumUntil(refunds, END_MS);
}

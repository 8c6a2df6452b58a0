import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { CURRENCIES, type Currency, DAY_MS, HOUR_MS, START_MS } from '../sales/history.js';
import { ADDITIONS, addLine, TAKE_BACKS } from './changes.js';
import type { Buyer, History, Order, OrderState, Sale } from './history.js';

const ALL_CHANGES = { ...ADDITIONS, ...TAKE_BACKS };
type ChangeName = keyof typeof ALL_CHANGES;
type Story = readonly [Order['vendor'] | 'stripe', ...(ChangeName | 'migration')[]];

/** The histories follow these in turn, so that a short run has every change. Chance adds further changes. */
const STORIES: readonly Story[] = [
  ['shopify', 'payment', 'return', 'refund without items'],
  ['shopify', 'migration', 'payment', 'added item', 'payment'],
  ['shopify', 'payment', 'cancellation'],
  ['woocommerce', 'added item', 'payment', 'return', 'cancellation'],
  ['stripe', 'payment', 'refund at the provider', 'lost dispute'],
  ['shopify', 'payment', 'swap'],
  ['shopify', 'removed item', 'payment'],
  ['shopify', 'payment', 'removed item'],
  ['shopify', 'payment', 'removed item', 'refund of an overpayment'],
  ['shopify', 'swap', 'cancellation'],
  ['shopify', 'payment', 'swap', 'payment', 'return'],
  ['shopify', 'payment', 'deletion'],
  ['shopify', 'payment', 'another buyer'],
  ['shopify', 'another buyer', 'payment', 'another buyer', 'return', 'another buyer'],
  ['shopify', 'payment', 'refund at the provider', 'failed refund'],
  ['woocommerce', 'payment', 'cancellation', 'reopening'],
  ['woocommerce', 'failed order', 'payment'],
  ['woocommerce', 'payment', 'failed order'],
  ['woocommerce', 'payment', 'removed item', 'swap'],
  ['woocommerce', 'payment', 'return', 'trash'],
  ['woocommerce', 'payment', 'trash', 'restoration'],
  ['woocommerce', 'payment', 'refund without items', 'another buyer'],
  ['woocommerce', 'another buyer', 'payment', 'another buyer'],
  ['woocommerce', 'partial capture', 'lost dispute', 'late win'],
  ['stripe', 'payment', 'refund at the provider', 'refund at the provider', 'failed refund'],
  ['stripe', 'payment', 'refund at the provider', 'cancelled refund', 'refund at the provider'],
  ['stripe', 'partial capture', 'refund at the provider'],
  ['stripe', 'payment', 'refund at the provider', 'lost dispute', 'late win'],
  ['stripe', 'payment', 'refund at the provider', 'another payer'],
];
const PROVIDER_CHANGES = /provider|capture|dispute/;

/** @param serial makes all names unique, and affects nothing else */
export function generateHistory(index: number, serial: number, random: Prng): History {
  const story = STORIES[index % STORIES.length]!;
  const [vendor] = story;
  const buyers = generateBuyers(vendor, serial, random);
  const currency = random.pick(CURRENCIES);
  // A story without a take-back gets none by chance either, so it shows that the generator is sound.
  const takesBack = story.some((name) => name in TAKE_BACKS);
  const extras = Object.keys(takesBack ? ALL_CHANGES : ADDITIONS) as ChangeName[];
  const stories: Story[] = random.chance(0.25) ? [story, [vendor, 'payment']] : [story];
  const sales = stories.map((one, at) =>
    generateSale(one, String(serial * 10 + at), currency, buyers, extras, random),
  );
  return { buyers, sales };
}

/** With two buyers, a sale that changes hands twice comes back. WooCommerce names a buyer only by the billing address. */
function generateBuyers(vendor: Story[0], serial: number, random: Prng): Buyer[] {
  return Array.from({ length: random.pick([2, 2, 3]) }, (_, at) => {
    const email = `buyer-${serial}-${at}@example.com`;
    const account = `${vendor === 'stripe' ? 'cus_Changes' : '70'}${serial}${at}`;
    const withAddress = [{ email }, { email, account }];
    return random.pick<Buyer>(
      vendor === 'woocommerce' ? withAddress : [...withAddress, ...withAddress, { account }],
    );
  });
}

function generateSale(
  [vendor, ...story]: Story,
  number: string,
  currency: Currency,
  buyers: readonly Buyer[],
  extras: readonly ChangeName[],
  random: Prng,
): Sale {
  // Changes fall on half hours and exports on midnights, so the two never share a second.
  let atMs = START_MS + random.between(36, 110) * HOUR_MS + HOUR_MS / 2;
  const isMigrated = story.includes('migration') || (vendor === 'shopify' && random.chance(0.1));
  const sale: Sale = {
    number,
    currency,
    changes: isMigrated ? ['migration'] : [],
    ...(vendor !== 'stripe' && { order: placeOrder(vendor, number, atMs, isMigrated, buyers, random) }),
  };
  const hasProvider =
    vendor === 'stripe' || story.some((name) => PROVIDER_CHANGES.test(name)) || random.chance(0.4);
  const attempt = (name: ChangeName) => {
    const nextMs = atMs + random.between(1, 36) * HOUR_MS;
    if (!ALL_CHANGES[name]({ sale, atMs: nextMs, buyers, hasProvider, random })) return false;
    atMs = nextMs;
    sale.changes.push(name);
    return true;
  };
  const extraShare = random.pick([0, 0.2, 0.5]);
  const addExtras = () => {
    for (let left = 2; left > 0 && random.chance(extraShare); left--) random.shuffled(extras).some(attempt);
  };
  for (const name of story) {
    if (name !== 'migration') attempt(name);
    addExtras();
  }
  return sale;
}

function placeOrder(
  vendor: Order['vendor'],
  number: string,
  atMs: number,
  isMigrated: boolean,
  buyers: readonly Buyer[],
  random: Prng,
): Order {
  const state: OrderState = {
    atMs,
    buyer: random.pick(buyers),
    status: 'open',
    lines: [],
    refunds: [],
    paidMinor: 0,
  };
  for (let left = random.between(2, 3); left > 0; left--) addLine(state, random);
  return {
    vendor,
    id: Number(vendor === 'woocommerce' && random.chance(0.5) ? number : `55${number}`),
    number,
    placedAtMs: isMigrated ? atMs - 400 * DAY_MS : atMs,
    createdAtMs: atMs,
    states: [state],
  };
}

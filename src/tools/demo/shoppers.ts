/**
 * Invents the people who come to the demo's shop, and what they do in one visit. Both the shop's history and its live
 * visits use this module.
 */

import type { Address, OrderItem } from '../../core/model/index.js';
import type { Prng } from '../../lib/numbers/prng.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { fullName, inventAddress, inventEmail, inventPerson } from '../generate/person.js';
import { CHECKOUT_STARTED, CURRENCY, PRODUCT_ADDED, PRODUCT_VIEWED, PRODUCTS, type Product } from './shop.js';

export interface Profile {
  readonly name: string;
  readonly email: string;
  readonly address: Address;
}

export interface Order {
  readonly id: string;
  readonly atMs: number;
  readonly items: OrderItem[];
  readonly totalMinor: number;
}

/** A tracked event, with the type and the data that `activity` stores. */
export interface Action {
  readonly type: string;
  readonly data: Readonly<Record<string, unknown>>;
  readonly atMs: number;
}

export interface Visit {
  readonly actions: readonly Action[];
  /** The order, if any, that is placed after the last action. */
  readonly order?: Order;
}

/** How far a visit goes. */
export type Outcome = 'looks' | 'fills-cart' | 'orders';

/** No visit takes longer. */
export const VISIT_MS_MAX = 60_000;
const PAUSE_MS = { min: 1000, max: 5000 };
const CATALOGUE: readonly Product[] = Object.values(PRODUCTS);
const LANDING_PAGES = ['Home', 'Home', 'Green teas', 'Gifts', 'How to brew'];

export class Shoppers {
  readonly prng: Prng;
  readonly #emails = new Set<string>();
  #accountCount = 0;
  #orderCount = 0;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  newAccountId(): string {
    return `c-${1001 + this.#accountCount++}`;
  }

  newDeviceId(): string {
    return uuidText(this.prng.uuid());
  }

  /** Invents a profile with a unique email address, because a shared address would link two customers. */
  newProfile(): Profile {
    let person = inventPerson(this.prng);
    // A machine without Japanese fonts would show these names as boxes.
    while (person.market.country === 'JP') person = inventPerson(this.prng);
    let email = inventEmail(this.prng, person);
    while (this.#emails.has(email)) email = inventEmail(this.prng, person);
    this.#emails.add(email);
    return { name: fullName(person), email, address: inventAddress(this.prng, person) };
  }

  newTraits(): Record<string, string> {
    return {
      plan: this.prng.chance(0.15) ? 'club' : 'free',
      favourite: this.prng.pick(['green', 'green', 'black', 'black', 'oolong', 'herbal']),
    };
  }

  visit(startMs: number, outcome: Outcome, products = this.#pickProducts()): Visit {
    let atMs = startMs;
    const later = () => {
      atMs += this.prng.between(PAUSE_MS.min, PAUSE_MS.max);
      return atMs;
    };
    const actions: Action[] = [{ type: 'page', data: { name: this.prng.pick(LANDING_PAGES) }, atMs }];
    for (const { sku, name } of products) {
      actions.push({ type: PRODUCT_VIEWED, data: { sku, name }, atMs: later() });
      if (outcome !== 'looks') actions.push({ type: PRODUCT_ADDED, data: { sku, name }, atMs: later() });
    }
    if (outcome !== 'orders') return { actions };
    actions.push({ type: CHECKOUT_STARTED, data: {}, atMs: later() });
    return { actions, order: this.order(later(), products) };
  }

  order(atMs: number, products = this.#pickProducts()): Order {
    const items = products.map(({ sku, name, priceMinor }) => ({
      sku,
      name,
      quantity: 1,
      price: { amountMinor: priceMinor, currency: CURRENCY },
    }));
    const totalMinor = products.reduce((sum, { priceMinor }) => sum + priceMinor, 0);
    return { id: `#${10_001 + this.#orderCount++}`, atMs, items, totalMinor };
  }

  #pickProducts(): readonly Product[] {
    return this.prng.shuffled(CATALOGUE).slice(0, this.prng.pick([1, 1, 2, 2, 3]));
  }
}

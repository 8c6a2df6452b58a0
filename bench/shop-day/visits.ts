import { isDeepStrictEqual } from 'node:util';
import { Prng } from '../../src/lib/numbers/prng.js';
import { checkThat, closedLoop, SEED } from '../harness.js';
import {
  type Answer,
  BIG_SPENDER_MINOR,
  CART_PATH,
  ENGAGED_VIEWS,
  REPEAT_ORDERS,
  SEGMENTS,
  type SegmentName,
  type Shop,
  type Traits,
  type Visitor,
} from './shop.js';

const CHANCES = { returning: 0.6, newDevice: 0.2, signUp: 0.3, club: 0.25, cart: 0.3, order: 0.6 };
const VIEWS_MAX = 7;
const PRODUCTS = 500;
const CHECKING_CALLERS = 64;

type Call = (shop: Shop) => Promise<void>;
/** One visitor's calls, in order. */
export type Visit = readonly Call[];

interface Shopper {
  readonly number: number;
  visitor: Visitor;
  traits?: Traits;
  views: number;
  hasSeenCart: boolean;
  orders: number;
  spentMinor: number;
}

/** Draws the visits of a day from the seed, and computes the answers that every system must give. */
export class Visits {
  readonly #random = Prng.seeded(SEED);
  readonly #shoppers: Shopper[] = [];

  /** A shopper has at most one visit in a round, so no answer depends on how the visits overlap. */
  nextRound(count: number): Visit[] {
    const earlier = this.#random.shuffled(this.#shoppers);
    return Array.from({ length: count }, () => {
      const returning = this.#random.chance(CHANCES.returning) ? earlier.pop() : undefined;
      return this.#visit(returning ?? this.#newShopper());
    });
  }

  /** Checks what a shop has stored after all rounds. */
  async check(shop: Shop): Promise<void> {
    for (const segment of SEGMENTS) {
      const { length } = this.#shoppers.filter((shopper) => segmentsOf(shopper).includes(segment));
      checkThat(length > 0, `the visits put nobody in ${segment}`);
      checkEqual(shop, `the size of ${segment}`, await shop.countMembers(segment), length);
    }
    await closedLoop(CHECKING_CALLERS, this.#shoppers.length, async (at) => {
      const { visitor, views } = this.#shoppers[at]!;
      checkEqual(shop, `the page views of shopper ${at}`, await shop.countViews(visitor), views);
    });
  }

  #newShopper(): Shopper {
    const shopper = {
      number: this.#shoppers.length,
      visitor: { anonymousId: this.#newId() },
      views: 0,
      hasSeenCart: false,
      orders: 0,
      spentMinor: 0,
    };
    this.#shoppers.push(shopper);
    return shopper;
  }

  #visit(shopper: Shopper): Visit {
    const random = this.#random;
    const hasAccount = shopper.traits !== undefined;
    const logsIn = random.chance(hasAccount ? CHANCES.newDevice : CHANCES.signUp);
    if (hasAccount && logsIn) shopper.visitor = { anonymousId: this.#newId() };
    const calls = Array.from({ length: random.between(1, VIEWS_MAX) }, () =>
      this.#view(shopper, `/products/${random.below(PRODUCTS)}`),
    );
    if (logsIn) calls.push(this.#logIn(shopper));
    if (random.chance(CHANCES.cart)) {
      calls.push(this.#view(shopper, CART_PATH));
      if (shopper.traits !== undefined && random.chance(CHANCES.order)) calls.push(this.#order(shopper));
    }
    return [...calls, checkedRead(shopper)];
  }

  #view(shopper: Shopper, path: string): Call {
    const { visitor } = shopper;
    const messageId = this.#newId();
    shopper.views++;
    shopper.hasSeenCart ||= path === CART_PATH;
    return (shop) => shop.view(visitor, messageId, path);
  }

  #logIn(shopper: Shopper): Call {
    const userId = `user-${shopper.number}`;
    shopper.visitor = { userId, anonymousId: shopper.visitor.anonymousId };
    shopper.traits ??= {
      name: `Shopper ${shopper.number}`,
      email: `${userId}@example.com`,
      plan: this.#random.chance(CHANCES.club) ? 'club' : 'basic',
    };
    const { visitor, traits } = shopper;
    const messageId = this.#newId();
    return (shop) => shop.logIn(visitor, messageId, traits);
  }

  #order(shopper: Shopper): Call {
    const { visitor } = shopper;
    const messageId = this.#newId();
    const order = {
      orderId: this.#newId(),
      sku: `SKU-${this.#random.below(PRODUCTS)}`,
      totalMinor: this.#random.between(1000, 12_000),
    };
    shopper.orders++;
    shopper.spentMinor += order.totalMinor;
    return (shop) => shop.order(visitor, messageId, order);
  }

  #newId(): string {
    return Buffer.from(this.#random.uuid()).toString('hex');
  }
}

function checkedRead(shopper: Shopper): Call {
  const { number, visitor, traits, orders, spentMinor } = shopper;
  const expected: Answer = { name: traits?.name ?? null, orders, spentMinor, segments: segmentsOf(shopper) };
  return async (shop) => checkEqual(shop, `shopper ${number}`, await shop.read(visitor), expected);
}

/** A run is shorter than every window, so all of its events count. */
function segmentsOf({ traits, views, hasSeenCart, orders, spentMinor }: Shopper): SegmentName[] {
  const isIn: Record<SegmentName, boolean> = {
    'big-spender': spentMinor >= BIG_SPENDER_MINOR,
    club: traits?.plan === 'club',
    engaged: views >= ENGAGED_VIEWS,
    'left-cart': hasSeenCart && orders === 0,
    'repeat-buyer': orders >= REPEAT_ORDERS,
  };
  return SEGMENTS.filter((segment) => isIn[segment]);
}

function checkEqual<Value>({ system }: Shop, what: string, found: Value, expected: Value): void {
  checkThat(
    isDeepStrictEqual(found, expected),
    `for ${what}, ${system} has ${JSON.stringify(found)}, not ${JSON.stringify(expected)}`,
  );
}

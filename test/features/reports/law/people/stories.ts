/** Invents a trial's people and what happens to them: one or two episodes, a removal, and what follows it. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import {
  amountMinorOf,
  BOUGHT_MS,
  CHANGED_MS,
  DAY_MS,
  type Human,
  PLACEHOLDER,
  type Population,
  REGISTERED_MS,
  type Sale,
  type Statement,
} from './population.js';

const EPISODES = ['gift', 'bookkeeper', 'tablet', 'work address', 'typo', 'move', 'anonymised'] as const;
type Episode = (typeof EPISODES)[number];

const RETURNS = [
  'order',
  'guest order',
  'tracked order',
  'registration',
  'registration and opt-out',
  'charge',
  'charge and registration',
  'opt-out',
] as const;

type Details = Omit<Partial<Statement>, 'kind' | 'owner'>;

export class Story implements Population {
  readonly episodes: readonly Episode[];
  readonly humans: Human[] = [];
  readonly statements: Statement[] = [];
  /** The human who asks to be erased. */
  readonly erased: Human;
  readonly #index: number;
  readonly #random: Prng;
  #numberCount = 0;
  #saleCount = 0;

  constructor(index: number, random: Prng) {
    this.#index = index;
    this.#random = random;
    // The first episode goes by the index, so that a short run has them all.
    const first = EPISODES[index % EPISODES.length]!;
    this.episodes = [...new Set([first, random.chance(0.6) ? random.pick(EPISODES) : first])];
    const needsAddress = this.episodes.some((one) => !['gift', 'bookkeeper', 'tablet'].includes(one));
    // An account without an address has one episode, or it would join two strangers.
    const mayLackAddress = !needsAddress && this.episodes.length === 1;
    const addressCount = this.episodes.includes('move') ? 2 : mayLackAddress && random.chance(0.4) ? 0 : 1;
    const ana = this.#addHuman('ana', addressCount);
    const bo = this.#addHuman('bo', 1);
    for (const episode of this.episodes) this.#tell(episode, ana, bo);
    if (this.statements.every(({ owner }) => owner !== bo.tag)) this.#introduce(bo);
    const known = this.humans.filter(({ addresses }) =>
      this.statements.some(({ address }) => address !== undefined && addresses.includes(address)),
    );
    const hasLateCharge = this.statements.some(({ isHeldBack }) => isHeldBack);
    this.erased = hasLateCharge ? ana : random.weighted(known, (one) => (one === ana ? 2 : 1));
  }

  #addHuman(name: string, addressCount: number): Human {
    const tag = `${name}${this.#index}`;
    const addresses = ['home', 'new'].slice(0, addressCount).map((box) => `${tag}${box}@example.com`);
    this.humans.push({ tag, addresses });
    return this.humans.at(-1)!;
  }

  #tell(episode: Episode, ana: Human, bo: Human): void {
    const random = this.#random;
    const [address] = ana.addresses;
    switch (episode) {
      case 'gift': {
        const contact = bo.addresses[0];
        if (address !== undefined && random.chance(0.15))
          this.#add('tracked-order', ana, { account: this.#signIn(ana), contact, sale: this.#order() });
        else this.#add('shopify-order', ana, { ...this.#shopifyAccount(ana), contact, sale: this.#order() });
        return;
      }
      case 'bookkeeper': {
        const bookkeeper = this.#addHuman('cai', 1);
        if (random.chance(0.4)) this.#introduce(bookkeeper);
        for (const client of [ana, bo]) {
          const account = `cus_${client.tag}stripe`;
          if (client.addresses.length > 0)
            this.#add('stripe-customer', client, {
              ...at(REGISTERED_MS),
              account,
              address: client.addresses[0],
            });
          this.#add('stripe-charge', client, {
            account,
            contact: bookkeeper.addresses[0],
            ...this.#charge(client),
          });
        }
        return;
      }
      case 'tablet': {
        const device = `tablet-${this.#index}`;
        this.#add('tracked-order', bo, { address: bo.addresses[0], device, sale: this.#order() });
        if (random.chance(0.3)) this.#introduce(bo);
        const account = this.#signIn(ana, device);
        if (random.chance(0.5)) this.#add('tracked-order', ana, { account, sale: this.#order() });
        return;
      }
      case 'work address': {
        const { sale } = this.#ownOrder(ana);
        const charge = { ...this.#charge(ana), contact: `${ana.tag}work@example.com` };
        const isHeldBack = random.chance(0.3);
        const namesOrder = !isHeldBack || random.chance(0.8);
        this.#add('stripe-charge', ana, { ...charge, ...(namesOrder && { sale: sale! }), isHeldBack });
        return;
      }
      case 'typo': {
        const sale = this.#order();
        this.#add('woocommerce-order', ana, { address: `${ana.tag}typo@example.com`, sale });
        this.#add('woocommerce-order', ana, { address: ana.addresses.at(-1), sale, asOfMs: CHANGED_MS });
        return;
      }
      case 'move': {
        const moved = { ...this.#shopifyAccount(ana), address: ana.addresses[1] };
        this.statements.push({ ...this.#registrationOf(ana)!, ...moved, asOfMs: CHANGED_MS });
        if (random.chance(0.4))
          this.#add('shopify-order', ana, { ...moved, ...at(CHANGED_MS + DAY_MS), sale: this.#order() });
        return;
      }
      case 'anonymised':
        for (const guest of [ana, bo]) {
          const order = this.#add('woocommerce-order', guest, {
            address: guest.addresses[0],
            sale: this.#order(),
          });
          this.statements.push({ ...order, address: PLACEHOLDER, asOfMs: CHANGED_MS });
        }
    }
  }

  /** Gives a human something to lose. */
  #introduce(human: Human): void {
    if (this.#random.chance(0.6)) this.#shopifyAccount(human);
    else this.#ownOrder(human);
  }

  #ownOrder(human: Human): Statement {
    const sale = this.#order();
    return this.#random.chance(0.5)
      ? this.#add('shopify-order', human, { ...this.#shopifyAccount(human), sale })
      : this.#add('woocommerce-order', human, { address: human.addresses[0], sale });
  }

  #registrationOf({ tag }: Human): Statement | undefined {
    return this.statements.find(({ kind, owner }) => kind === 'shopify-customer' && owner === tag);
  }

  /** Registers the human at Shopify, unless that has happened. Some who agree to mail opt out later. */
  #shopifyAccount(human: Human): Details {
    const [address] = human.addresses;
    const registration = this.#registrationOf(human);
    const account = registration?.account ?? this.#number();
    if (registration !== undefined || address === undefined) return { account, address };
    const agrees = this.#random.chance(0.75);
    this.#add('shopify-customer', human, { ...at(REGISTERED_MS), account, address, agrees });
    if (agrees && this.#random.chance(0.3)) {
      const optOut = { account, address: human.addresses.at(-1), agrees: false };
      this.#add('shopify-opt-out', human, { ...optOut, ...at(CHANGED_MS + DAY_MS) });
    }
    return { account, address };
  }

  /** On a shared device, the first message has no address. Returns the account. */
  #signIn(human: Human, device?: string): string {
    const [address] = human.addresses;
    const who = { account: `${human.tag}user`, ...(device !== undefined && { device }) };
    if (device !== undefined) this.#add('sign-in', human, { ...who, ...at(BOUGHT_MS + DAY_MS) });
    if (address !== undefined)
      this.#add('sign-in', human, { ...who, address, ...at(BOUGHT_MS + 2 * DAY_MS) });
    return who.account;
  }

  #add(kind: Statement['kind'], { tag }: Human, details: Details): Statement {
    this.statements.push({ kind, owner: tag, ...at(BOUGHT_MS), ...details });
    return this.statements.at(-1)!;
  }

  #number(): string {
    return String(700_000_000 + this.#index * 100 + this.#numberCount++);
  }

  #order(): Sale {
    return { id: this.#number(), isOrder: true, amountMinor: amountMinorOf(this.#saleCount++) };
  }

  #charge({ tag }: Human): { chargeId: string; sale: Sale } {
    const chargeId = `ch_${tag}charge${this.#numberCount++}`;
    return {
      chargeId,
      sale: { id: chargeId, isOrder: false, amountMinor: amountMinorOf(this.#saleCount++) },
    };
  }

  /** What the vendors say about the erased human's old records after the removal, under other addresses or none. */
  restatements(nowMs: number): Statement[] {
    const { tag } = this.erased;
    const other = `${tag}other@example.com`;
    const own = this.statements.filter(({ owner, isHeldBack }) => owner === tag && !isHeldBack);
    return own.flatMap((old): Statement[] => {
      if (this.#random.chance(0.5)) return [];
      const restated = { ...old, asOfMs: nowMs };
      switch (old.kind) {
        case 'shopify-customer':
        case 'stripe-customer':
          return [{ ...restated, address: other }];
        case 'shopify-order':
          return [{ ...restated, address: this.#random.pick([other, undefined]) }];
        case 'woocommerce-order':
          return [{ ...restated, address: this.#random.pick([other, PLACEHOLDER]) }];
        case 'stripe-charge':
          return [{ ...restated, contact: this.#random.pick([other, old.contact]) }];
        default:
          return [];
      }
    });
  }

  /**
   * What is new after the removal. The erased human may come back with the same address, and then counts as another human
   * with other marks. Somebody may also send a gift to that address.
   */
  sequel(nowMs: number): Population {
    const random = this.#random;
    const address = this.erased.addresses.at(-1)!;
    const tag = `dee${this.#index}`;
    const statements: Statement[] = [];
    const add = (kind: Statement['kind'], details: Details, owner = tag) =>
      statements.push({ kind, owner, ...at(nowMs), ...details });
    const giver = this.humans.find((one) => one !== this.erased && this.#registrationOf(one) !== undefined);
    if (giver !== undefined && random.chance(0.5)) {
      const buyer = { account: this.#registrationOf(giver)!.account, address: giver.addresses.at(-1) };
      add('shopify-order', { ...buyer, contact: address, sale: this.#order() }, giver.tag);
    }
    if (random.chance(0.4)) return { humans: [], statements };

    const human = { tag, addresses: [address] };
    const shopify = { account: this.#number(), address };
    const stripe = { account: `cus_${tag}stripe` };
    const way = random.pick(RETURNS);
    if (way === 'order') add('shopify-order', { ...shopify, sale: this.#order() });
    if (way === 'guest order') add('woocommerce-order', { address, sale: this.#order() });
    if (way === 'tracked order')
      add('tracked-order', { address, device: `phone-${this.#index}`, sale: this.#order() });
    if (way.startsWith('registration')) add('shopify-customer', { ...shopify, agrees: true });
    if (way.endsWith('opt-out')) add('shopify-opt-out', { ...shopify, agrees: false, ...at(nowMs + 1) });
    if (way === 'charge') add('stripe-charge', { contact: address, ...this.#charge(human) });
    if (way === 'charge and registration') {
      add('stripe-charge', { ...stripe, contact: address, ...this.#charge(human) });
      add('stripe-customer', { ...stripe, address });
    }
    return { humans: [human], statements };
  }
}

function at(timeMs: number): { createdAtMs: number; asOfMs: number } {
  return { createdAtMs: timeMs, asOfMs: timeMs };
}

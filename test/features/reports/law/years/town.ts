/** A few humans, what they do over three years, and what each system has heard of it. The systems never talk. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';

export const QUARTERS = 12;
const DAY_MS = 86_400_000;
const QUARTER_MS = 91 * DAY_MS;
const BEGINNING_MS = Date.UTC(2023, 0, 1);
const FIRST_HUMANS = 2;
const DEEDS_PER_QUARTER = 2;

export type System = 'app' | 'shop';

/** What one system believes about a human. */
export interface Account {
  readonly id: string;
  readonly createdAtMs: number;
  address: string;
  /** Absent until the human has answered in this system. */
  decision?: Decision;
}

export interface Decision {
  readonly isYes: boolean;
  readonly atMs: number;
  /** Whether the system that heard it passes its time on. */
  readonly isDated: boolean;
  /** The human's address at that time. */
  readonly address: string;
}

export interface Human {
  /** A word that occurs only in this human's name and street. */
  readonly tag: string;
  address: string;
  readonly accounts: Partial<Record<System, Account>>;
  decision?: Decision;
  readonly orderIds: string[];
}

/** What a system sends. */
export type Saying =
  | { readonly kind: 'app-profile' | 'sign-in' | 'shop-customer'; readonly account: Account }
  | { readonly kind: 'mail-tool'; readonly address: string; readonly isYes: boolean }
  | { readonly kind: 'guest-order'; readonly address: string; readonly order: Order }
  | {
      readonly kind: 'shop-order';
      readonly account: Account;
      readonly order: Order;
      readonly billedTag: string;
    };

export interface Order {
  readonly id: string;
  readonly placedAtMs: number;
}

export type Message = Saying & { readonly tag: string; readonly atMs: number };

export function endOf(quarter: number): number {
  return BEGINNING_MS + (quarter + 1) * QUARTER_MS;
}

export class Town {
  readonly humans: Human[] = [];
  /** Addresses that have gone from one human to another. */
  readonly handovers: { readonly from: Human; readonly to: Human; readonly address: string }[] = [];
  /** Addresses that were given up, and that nobody has taken yet. */
  readonly vacant = new Map<string, Human>();
  /** The systems that do not say when a human has decided. */
  readonly undated: readonly System[];
  /** The system that a human with two accounts does not tell of a new address. */
  readonly #forgotten: System | undefined;
  readonly #index: number;
  readonly #random: Prng;
  #count = 0;
  #nowMs = BEGINNING_MS;
  #sent: Message[] = [];

  constructor(index: number, random: Prng) {
    this.#index = index;
    this.#random = random;
    this.undated = random.pick<System[]>([[], ['shop'], ['shop'], ['shop'], ['app', 'shop']]);
    this.#forgotten = random.pick([undefined, undefined, 'app', 'shop'] as const);
  }

  /** Lets one quarter pass, and returns what the systems have sent in it. */
  live(quarter: number): Message[] {
    this.#nowMs = endOf(quarter - 1);
    this.#sent = [];
    while (this.humans.length < FIRST_HUMANS) this.#arrive(this.#newAddress());
    for (let count = 0; count < DEEDS_PER_QUARTER; count++) {
      const deed = this.#random.pick([
        this.#decide,
        this.#decide,
        this.#repeat,
        this.#repeat,
        this.#order,
        this.#mistype,
        this.#changeAddress,
        this.#takeVacantAddress,
        this.#takeVacantAddress,
      ]);
      deed.call(this, this.#random.pick(this.humans));
    }
    return this.#sent;
  }

  /** Returns a number that no other town uses. */
  newNumber(): string {
    return String(this.#index * 1000 + 100_000 + this.#count++);
  }

  #newAddress(): string {
    return `box${this.newNumber()}@example.com`;
  }

  #send({ tag }: Human, saying: Saying): void {
    this.#sent.push({ ...structuredClone(saying), tag, atMs: this.#nowMs });
    this.#nowMs += DAY_MS;
  }

  #sendAccount(human: Human, system: System): void {
    this.#send(human, {
      kind: system === 'app' ? 'app-profile' : 'shop-customer',
      account: human.accounts[system]!,
    });
  }

  #arrive(address: string): Human {
    this.#nowMs += DAY_MS;
    const human: Human = { tag: `h${this.newNumber()}h`, address, accounts: {}, orderIds: [] };
    this.humans.push(human);
    // A system refuses an address that one of its accounts still has.
    const systems = this.#random
      .pick<System[]>([[], ['app'], ['shop'], ['app', 'shop'], ['shop', 'app']])
      .filter((system) => this.humans.every(({ accounts }) => accounts[system]?.address !== address));
    if (this.#random.chance(0.15)) this.#answer(human, 'mail-tool', true);
    if (systems.length === 0 || this.#random.chance(0.2)) this.#order(human);
    for (const system of systems) {
      const id = (system === 'app' ? 'u-' : '') + this.newNumber();
      human.accounts[system] = { id, address, createdAtMs: this.#nowMs };
      if (this.#random.chance(0.75)) this.#answer(human, system, true);
      else this.#sendAccount(human, system);
    }
    return human;
  }

  #decide(human: Human): void {
    this.#nowMs += DAY_MS;
    const place = this.#random.pick([...systemsOf(human), 'mail-tool', 'mail-tool'] as const);
    this.#answer(human, place, human.decision?.isYes !== true);
  }

  #answer(human: Human, place: System | 'mail-tool', isYes: boolean): void {
    const isDated = place === 'mail-tool' || !this.undated.includes(place);
    human.decision = { isYes, atMs: this.#nowMs, isDated, address: human.address };
    if (place !== 'mail-tool') {
      human.accounts[place]!.decision = human.decision;
      this.#sendAccount(human, place);
      return;
    }
    // The link in an old mail still unsubscribes the address that the mail went to.
    const former = [...this.vacant].flatMap(([address, owner]) => (owner === human && !isYes ? address : []));
    this.#send(human, { kind: 'mail-tool', address: this.#random.pick([human.address, ...former]), isYes });
  }

  #repeat(human: Human): void {
    this.#nowMs += DAY_MS;
    for (const system of systemsOf(human))
      if (system === 'app' && this.#random.chance(0.3))
        this.#send(human, { kind: 'sign-in', account: human.accounts.app! });
      else this.#sendAccount(human, system);
  }

  #newOrder(human: Human): Order {
    this.#nowMs += DAY_MS;
    const id = this.newNumber();
    human.orderIds.push(id);
    return { id, placedAtMs: this.#nowMs };
  }

  #order(human: Human): void {
    const order = this.#newOrder(human);
    const account = human.accounts.shop;
    // Somebody from outside the town may pay.
    const billedTag = this.#random.pick([human.tag, 'payer']);
    if (account === undefined) this.#send(human, { kind: 'guest-order', address: human.address, order });
    else this.#send(human, { kind: 'shop-order', account, order, billedTag });
  }

  /** A clerk enters an order with a neighbour's address, or with one that nobody has, and then corrects it. */
  #mistype(human: Human): void {
    const order = this.#newOrder(human);
    const others = this.humans.filter((other) => other !== human).map(({ address }) => address);
    const address = this.#random.pick([...others, this.#newAddress()]);
    this.#send(human, { kind: 'guest-order', address, order });
    this.#send(human, { kind: 'guest-order', address: human.address, order });
  }

  /** Only the holder of an account can tell anybody of a new address. */
  #changeAddress(human: Human): void {
    if (systemsOf(human).length === 0) return;
    this.#nowMs += DAY_MS;
    this.vacant.set(human.address, human);
    human.address = this.#newAddress();
    for (const system of this.#random.shuffled(systemsOf(human))) {
      if (system === this.#forgotten && systemsOf(human).length > 1) continue;
      human.accounts[system]!.address = human.address;
      this.#sendAccount(human, system);
    }
  }

  #takeVacantAddress(): void {
    if (this.vacant.size === 0) return;
    const [address, from] = this.#random.pick([...this.vacant]);
    this.vacant.delete(address);
    this.handovers.push({ from, to: this.#arrive(address), address });
  }
}

export function systemsOf({ accounts }: Human): System[] {
  return Object.keys(accounts) as System[];
}

/**
 * Invents a trial's household: accounts that share an email address, and an opt-out. They have nothing in common with
 * the trial's other people, and draw their own random numbers.
 */
import type { Prng } from '../../../../../../src/lib/numbers/prng.js';
import { ROUNDS } from '../../trial.js';
import { CHANGED_MS, DAY_MS, lastNameOf, markIn, REGISTERED_MS } from '../population.js';
import { type Account, type Act, addressOf, type OptOut, type Profile, type Records } from './records.js';

/** The index chooses the episode and the opt-out's entrance, so that a short run has nearly all of each. */
const EPISODES = [
  'handover before the opt-out arrives',
  'opt-out last',
  'old yes arrives late',
  'opt-out first',
  'old yes moves in',
  'new yes',
  'opt-out by id',
  'handover',
  'opt-out after a handover',
  'undated yes',
  'release',
  'removal of one holder',
  'removal of the only holder',
] as const;

type Way = readonly [OptOut['entrance'], 'dated' | 'undated'];

const WAYS_BY_ADDRESS: readonly Way[] = [
  ['webhook', 'dated'],
  ['own list', 'dated'],
  ['hubspot list', 'dated'],
  ['shopify list', 'undated'],
  ['report', 'undated'],
  ['report', 'dated'],
  ['shopify list', 'dated'],
  ['own list', 'undated'],
  ['hubspot list', 'undated'],
];

const ENTRANCES_BY_ID = { app: ['report', 'own list', 'append'], shopify: ['plain no'] } as const;

const OPTED_OUT_MS = CHANGED_MS - 30 * DAY_MS;
const AGREED_AGAIN_MS = CHANGED_MS - 10 * DAY_MS;
/** These two are the dates of the trial's other lists, so that the records can share their files. */
const RESTATED_MS = CHANGED_MS - 7 * DAY_MS;
const HANDED_OVER_MS = CHANGED_MS + 7 * DAY_MS;

const AFTER_THE_ACT = ROUNDS.length;

export class Household implements Records {
  readonly episode: (typeof EPISODES)[number];
  readonly address: string;
  readonly accounts: Account[] = [];
  readonly profiles: Profile[] = [];
  readonly optOuts: OptOut[] = [];
  act: Act | undefined;
  readonly #index: number;
  readonly #random: Prng;
  readonly #system: Account['system'];

  constructor(index: number, random: Prng) {
    this.#index = index;
    this.#random = random;
    this.episode = EPISODES[index % EPISODES.length]!;
    this.address = `flat${index}@example.com`;
    this.#system = this.episode === 'undated yes' ? 'shopify' : random.pick(['app', 'shopify'] as const);
    this.#tell();
  }

  get marks(): string[] {
    const accounts = this.accounts.flatMap(({ tag, id }) => [lastNameOf(tag), id]);
    return [...accounts, ...this.addresses.map(markIn)];
  }

  get addresses(): string[] {
    return [...new Set([this.address, ...this.profiles.map(({ address }) => address)])];
  }

  #tell(): void {
    const random = this.#random;
    const eva = this.#account('eva');
    const isDated = ([, dating]: Way) => dating === 'dated';
    // In round 1, the opt-out and the late record race.
    const [earlier, later] = random.pick([
      [1, 1],
      [1, 2],
      [2, 3],
    ] as const);
    switch (this.episode) {
      case 'opt-out last':
        this.#share(eva);
        this.#optOut(random.pick([2, 3]));
        return;
      case 'old yes arrives late':
        this.#register(eva);
        this.#optOut(earlier);
        this.#arrive(this.#newcomer(), later);
        return;
      case 'opt-out first':
        this.#optOut(0);
        this.#arrive(eva, 2);
        if (random.chance(0.5)) this.#arrive(this.#newcomer(), 3);
        return;
      case 'old yes moves in': {
        const finn = this.#newcomer();
        if (random.chance(0.7)) this.#register(eva);
        else this.accounts.shift();
        this.#register(finn, { address: ownAddressOf(finn) });
        this.#optOut(earlier);
        this.#arrive(finn, later, {
          yes: random.pick([REGISTERED_MS, undefined]),
          // An undated list does not replace an address that a program has stored.
          fileAsOfMs: RESTATED_MS,
          ...(finn.system === 'app' && random.chance(0.3) && { entrance: 'tracking', yes: undefined }),
        });
        return;
      }
      case 'new yes': {
        const finn = this.#share(eva);
        this.#optOut(random.pick([1, 2, 3]), isDated);
        const account = random.pick([eva, finn, undefined]) ?? this.#newcomer();
        this.#arrive(account, random.pick([1, 2, 3]), { yes: AGREED_AGAIN_MS });
        return;
      }
      case 'opt-out by id': {
        const account = random.pick([eva, this.#share(eva)]);
        const entrance = random.pick<OptOut['entrance']>(ENTRANCES_BY_ID[account.system]);
        const way: Way = [entrance, random.pick(['dated', 'undated'] as const)];
        this.#addOptOut({ by: 'id', account, round: random.pick([1, 2]) }, way, OPTED_OUT_MS);
        return;
      }
      case 'handover':
        this.#handOver(eva);
        this.#optOut(1, isDated);
        return;
      case 'handover before the opt-out arrives':
        this.#handOver(eva);
        this.#optOut(AFTER_THE_ACT, isDated);
        return;
      case 'opt-out after a handover':
        this.#handOver(eva);
        this.#optOut(AFTER_THE_ACT, () => true, HANDED_OVER_MS + 7 * DAY_MS);
        return;
      case 'undated yes':
        // A source that has said no may say yes again without a date, so Shopify must not bring the opt-out.
        this.#register(eva);
        this.#optOut(earlier, (way) => !isShopify(way));
        this.#arrive(this.#account('finn'), later, { yes: 'undated' });
        return;
      case 'release':
        // An append claims no identifier, so there would be nothing to release.
        this.#register(eva, { entrance: 'live' });
        this.#optOut(2);
        this.act = { kind: 'release' };
        this.#arrive(this.#newcomer(), AFTER_THE_ACT);
        return;
      case 'removal of one holder': {
        const finn = this.#share(eva);
        const account = random.pick([eva, finn]);
        const isCustomerOnly = account.system === 'app' && random.chance(0.5);
        this.#optOut(2, isDated);
        if (random.chance(0.5))
          this.#arrive(account === eva ? finn : eva, 3, { entrance: 'live', yes: AGREED_AGAIN_MS });
        this.act = { kind: isCustomerOnly ? 'remove' : 'remove person', account };
        // An import refuses a new customer of Shopify whose address is in several profiles, and is nobody's identifier.
        this.#arrive(this.#account('hana'), AFTER_THE_ACT, eva.system === 'app' ? {} : { entrance: 'live' });
        return;
      }
      case 'removal of the only holder':
        this.#register(eva, { entrance: 'live' });
        this.#optOut(2);
        this.act = {
          kind: eva.system === 'app' && random.chance(0.4) ? 'remove' : 'remove person',
          account: eva,
        };
        this.#arrive(this.#newcomer(), AFTER_THE_ACT);
    }
  }

  #account(name: string, system = this.#system): Account {
    const tag = `${name}${this.#index}`;
    const number = 800_000_000 + this.#index * 100 + name.charCodeAt(0) - 'a'.charCodeAt(0);
    this.accounts.push({ tag, system, id: system === 'app' ? `${tag}user` : String(number) });
    return this.accounts.at(-1)!;
  }

  /** One more account, which may be of the other system. */
  #newcomer(): Account {
    return this.#account('ida', this.#random.pick([this.#system, this.#system, 'app', 'shopify'] as const));
  }

  /** Two or three accounts have the address and have agreed. Returns the second. */
  #share(eva: Account): Account {
    const finn = this.#account('finn');
    const third = this.#random.chance(0.3) ? [this.#account('gus')] : [];
    for (const account of [eva, finn, ...third]) this.#register(account);
    return finn;
  }

  /** Eva leaves the address. Finn then signs up with it, or brings an old consent to it. */
  #handOver(eva: Account): void {
    const finn = this.#account('finn');
    const isKnown = this.#random.chance(0.6);
    const entrance = this.#random.pick(['live', 'list'] as const);
    this.#register(eva, { entrance: 'live' });
    if (isKnown) this.#register(finn, { entrance: 'live', address: ownAddressOf(finn) });
    this.#arrive(eva, 2, { entrance: 'live', address: ownAddressOf(eva), asOfMs: CHANGED_MS });
    this.#arrive(finn, 3, {
      entrance,
      asOfMs: HANDED_OVER_MS,
      fileAsOfMs: HANDED_OVER_MS,
      ...(!isKnown && { registeredAtMs: HANDED_OVER_MS, yes: HANDED_OVER_MS }),
    });
  }

  /** The account signs up and agrees, before anything else happens. */
  #register(account: Account, details: Partial<Profile> = {}): void {
    const entrance = account.system === 'app' && this.#random.chance(0.2) ? 'append' : 'live';
    this.#arrive(account, 0, { entrance, asOfMs: REGISTERED_MS, ...details });
  }

  /** A record that is newer than the opt-out. Unless the details differ, its consent is older. */
  #arrive(account: Account, round: number, details: Partial<Profile> = {}): void {
    const entrances = ['live', 'list', 'append'] as const;
    this.profiles.push({
      account,
      address: this.address,
      round,
      entrance: this.#random.pick(account.system === 'app' ? entrances : entrances.slice(0, 2)),
      fileAsOfMs: this.#random.pick([RESTATED_MS, undefined]),
      registeredAtMs: REGISTERED_MS,
      asOfMs: RESTATED_MS,
      yes: REGISTERED_MS,
      ...details,
    });
  }

  /** An opt-out by address. Shopify adds the number of a customer that had the address at the time, if there is one. */
  #optOut(round: number, isSuitable: (way: Way) => boolean = () => true, atMs = OPTED_OUT_MS): void {
    const ways = WAYS_BY_ADDRESS.filter(isSuitable);
    const turn = this.#index + Math.floor(this.#index / (EPISODES.length * WAYS_BY_ADDRESS.length));
    const way = ways[turn % ways.length]!;
    const isKnown = (one: Profile) => one.round < round && one.asOfMs <= atMs;
    const senders = this.accounts.filter(
      (one) => one.system === 'shopify' && addressOf(this, one, isKnown) === this.address,
    );
    const account = isShopify(way) && senders.length > 0 ? this.#random.pick(senders) : undefined;
    this.#addOptOut({ by: 'address', account, round }, way, atMs);
  }

  #addOptOut(details: Pick<OptOut, 'by' | 'account' | 'round'>, [entrance, dating]: Way, atMs: number): void {
    // A vendor's list has no date but `--as-of`. An own list has a column for it, and may get the option too.
    const hasAsOf = entrance === 'own list' ? this.#random.chance(0.5) : dating === 'dated';
    this.optOuts.push({
      ...details,
      address: this.address,
      entrance,
      fileAsOfMs: hasAsOf ? atMs : undefined,
      atMs: dating === 'dated' ? atMs : undefined,
    });
  }
}

function isShopify([entrance]: Way): boolean {
  return entrance === 'webhook' || entrance === 'shopify list';
}

function ownAddressOf({ tag }: Account): string {
  return `${tag}home@example.com`;
}

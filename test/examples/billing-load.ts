/** Callers that write to the billing model and remove customers, and a ledger of what each call was told. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, RingfoldError } from '../../src/client/index.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { uuidText } from '../../src/lib/uuid/uuid.js';
import { seededPrng } from '../support/seeds.js';
import { waitUntil } from '../support/wait-until.js';

const CALLERS = 16;
/** So few that callers often meet at one customer. */
const CUSTOMERS_AT_ONCE = 12;
const WRITES_PER_CUSTOMER = 16;
const MONTHS = 8;
const PAUSE_MS = 40;
const REMOVE_PROBABILITY = 0.3;
/** The short ones end many calls between two attempts, or during one. */
const DEADLINES_MS = [30, 300, 1500, 5000, 10_000];
const PLANS = ['basic', 'plus', 'team'];

const TODAY = new Date();
/** About two weeks from today, so that no renewal falls due during the test. */
const BILLING_DAY = 1 + ((TODAY.getUTCDate() + 13) % 28);

export const AGGREGATES = ['subscription', 'invoices', 'account'] as const;
export type Aggregate = (typeof AGGREGATES)[number];

export interface Append {
  readonly aggregate: Aggregate;
  readonly events: { type: string; data: object; occurredAt?: Date; metadata?: { of: string } };
  readonly expected?: bigint | undefined;
}

/** Times are on the clock of `performance.now()`. */
interface Span {
  readonly startedAtMs: number;
  /** Infinite until the call is acknowledged. */
  acknowledgedAtMs: number;
}

export interface Write extends Span {
  readonly appendId: string;
  readonly appends: readonly Append[];
  /** For each append, as acknowledged. */
  revisions?: bigint[];
  refusal?: RingfoldError;
}

export interface Customer {
  readonly customerId: string;
  readonly writes: Write[];
  /** It begins when all calls for the customer have ended. */
  removal?: Span;
}

export class BillingLoad {
  readonly ledger: Customer[] = [];
  /** Counts the calls by their error's code, or as `acknowledged`. */
  readonly outcomes = new Map<string, number>();
  readonly #current = Array.from({ length: CUSTOMERS_AT_ONCE }, () => this.#newCustomer());
  readonly #calls = new Map<Write, Promise<void>>();
  readonly #callers: Promise<unknown>;
  #isStopped = false;

  constructor(clients: readonly Client[]) {
    const start = (_: unknown, at: number) => this.#call(clients[at % clients.length]!, seededPrng(1, at));
    this.#callers = Promise.all(Array.from({ length: CALLERS }, start));
  }

  /** Resolves when so many more calls have ended with this outcome, or with any. */
  async ended(count: number, outcome?: string): Promise<void> {
    const counted = () =>
      this.outcomes.entries().reduce((sum, [one, calls]) => sum + (one === (outcome ?? one) ? calls : 0), 0);
    const wanted = counted() + count;
    await waitUntil(() => counted() >= wanted, `${count} more calls (${outcome ?? 'any outcome'})`);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#callers;
  }

  async #call(client: Client, random: Prng): Promise<void> {
    while (!this.#isStopped) {
      const at = random.below(CUSTOMERS_AT_ONCE);
      const customer = this.#current[at]!;
      if (customer.writes.length < WRITES_PER_CUSTOMER) await this.#write(client, customer, random);
      else {
        this.#current[at] = this.#newCustomer();
        if (random.chance(REMOVE_PROBABILITY)) await this.#remove(client, customer, random);
      }
      await pause(random.below(2 * PAUSE_MS));
    }
  }

  #newCustomer(): Customer {
    const customer = { customerId: `customer-${this.ledger.length}`, writes: [] };
    this.ledger.push(customer);
    return customer;
  }

  async #write(client: Client, customer: Customer, random: Prng): Promise<void> {
    const appendId = uuidText(random.uuid());
    // The metadata names the write, because only its first stream is stored under its id.
    const appends = this.#chooseAppends(customer, random);
    for (const { events } of appends) events.metadata = { of: appendId };
    const write: Write = { appendId, appends, ...begin() };
    customer.writes.push(write);
    const decide = async () => {
      let answer = await this.#send(client, customer, write, random);
      const isUnknown = answer instanceof RingfoldError && isUnknownOutcome(answer);
      if (isUnknown && random.chance(0.5)) answer = await this.#send(client, customer, write, random);
      if (Array.isArray(answer))
        Object.assign(write, { revisions: answer, acknowledgedAtMs: performance.now() });
      // The refusal of a second call says nothing about the first, which may still be on its way.
      else if (!isUnknown) write.refusal = answer;
    };
    this.#calls.set(write, decide());
    await this.#calls.get(write);
  }

  /** Resolves with the revision of each append, or with the error. */
  async #send(client: Client, { customerId }: Customer, { appendId, appends }: Write, random: Prng) {
    const limitMs = random.pick(DEADLINES_MS);
    const bound = random.chance(0.2) ? { signal: AbortSignal.timeout(limitMs) } : { deadlineMs: limitMs };
    const { events, ...options } = appends[0]!;
    const sent =
      appends.length === 1
        ? client.append(customerId, events, { ...options, appendId, ...bound }).then((one) => [one])
        : client.write(customerId, { appends }, { appendId, ...bound }).then((all) => all.appends);
    const answer = await sent.then((all) => all.map(({ lastRevision }) => lastRevision), RingfoldError.from);
    const outcome = Array.isArray(answer) ? 'acknowledged' : answer.code;
    this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
    return answer;
  }

  async #remove(client: Client, customer: Customer, random: Prng): Promise<void> {
    await Promise.all(customer.writes.map((write) => this.#calls.get(write)));
    const removal = begin();
    customer.removal = removal;
    const isRemoved = () =>
      client.remove(customer.customerId).then(
        () => true,
        (error: RingfoldError) =>
          error.retryable || isUnknownOutcome(error) || error.code === 'DEADLINE_EXCEEDED'
            ? false
            : Promise.reject(error),
      );
    await waitUntil(isRemoved, `the removal of ${customer.customerId}`);
    removal.acknowledgedAtMs = performance.now();
    // A late retry must not bring the customer back.
    const acknowledged = customer.writes.find(({ revisions }) => revisions !== undefined);
    if (acknowledged !== undefined) await this.#send(client, customer, acknowledged, random);
  }

  #chooseAppends({ writes }: Customer, random: Prng): Append[] {
    // The dates mostly advance, so some events are late. The milliseconds make them all differ.
    const monthsAgo = 1 + Math.floor(MONTHS * (1 - writes.length / WRITES_PER_CUSTOMER)) + random.below(2);
    const month = TODAY.getUTCMonth() - monthsAgo;
    const occurredAt = new Date(Date.UTC(TODAY.getUTCFullYear(), month, BILLING_DAY) + writes.length);
    const known = writes.findLast(
      ({ revisions, appends }) => revisions && appends[0]!.aggregate === 'subscription',
    );
    const expected = random.chance(0.3) ? known?.revisions?.[0] : undefined;
    const subscription = (type: string, data: object): Append => ({
      aggregate: 'subscription',
      events: { type, data, occurredAt },
      expected,
    });
    const plan = { plan: random.pick(PLANS), cents: random.between(100, 9999) };
    const email = `person-${this.ledger.length + random.below(3)}@example.com`;
    const account: Append = { aggregate: 'account', events: { type: 'registered', data: { email } } };
    // No renewal has one of these months.
    const invoice = { month: `2001-0${random.between(1, 3)}`, cents: plan.cents };
    return random.pick<Append[]>([
      [subscription('started', plan)],
      [subscription('started', plan), account],
      [subscription('plan-changed', plan)],
      [subscription('cancelled', {})],
      [account],
      [{ aggregate: 'invoices', events: { type: 'issued', data: invoice } }],
    ]);
  }
}

function begin(): Span {
  return { startedAtMs: performance.now(), acknowledgedAtMs: Number.POSITIVE_INFINITY };
}

/** Every other error promises that nothing was stored. */
function isUnknownOutcome({ details }: RingfoldError): boolean {
  return details.outcome === 'unknown';
}

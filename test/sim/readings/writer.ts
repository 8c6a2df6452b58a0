import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../../src/core/errors.js';
import { NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import { EPOCH_MS } from '../sim-clock.js';
import type { ReadingsSurroundings, Role } from './client.js';
import { CURRENCY, PURPOSE, partnersOf, SECRET_PREFIX } from './naive-person.js';
import { ORDER_MINOR } from './naive-segments.js';

const TIMEOUTS_MS = [500];
/** These say that a customer or an event is gone. */
const REFUSALS: readonly ErrorCode[] = ['INVALID_ARGUMENT', 'CUSTOMER_REMOVED'];
/** In every second stretch of this many writes only one customer changes, so no answer may use the exception. */
const STRETCH_WRITES = 20;
/** More events than an evaluation reads at once. */
const BURST_VIEWS = 65;
/** A year before the run, so that no node's clock is behind an event. */
const FIRST_EVENT_AT_MS = EPOCH_MS - 365 * 24 * 3_600_000;
const CONSENT = { purpose: PURPOSE };
/** By the type of an event: the field to redact, and its replacement. */
const REDACTIONS: Readonly<Record<string, readonly [field: string, replacement: unknown]>> = {
  page: ['secret', 'erased'],
  'email-changed': ['email', 'erased@example.com'],
  'order-placed': ['total', { amountMinor: 0, currency: CURRENCY }],
};

/** The counters that all writers of a run share. */
export interface Progress {
  writes: number;
  events: number;
}

/** Changes the customers. It never repeats a failed call, because the timeline learns from the logs what was stored. */
export class Writer implements Role {
  readonly thinkMsMean: number;
  readonly #surroundings: ReadingsSurroundings;
  readonly #progress: Progress;
  readonly #port: CallPort;
  readonly #random: Prng;

  constructor(name: string, surroundings: ReadingsSurroundings, progress: Progress, random: Prng) {
    this.thinkMsMean = surroundings.isBusy ? 1 : 25;
    this.#surroundings = surroundings;
    this.#progress = progress;
    this.#port = new CallPort(name, surroundings, random, TIMEOUTS_MS);
    this.#random = random;
  }

  async step(): Promise<boolean> {
    const { timeline, counts, isBusy } = this.#surroundings;
    const { customerIds } = timeline;
    const stretch = Math.floor(this.#progress.writes++ / STRETCH_WRITES);
    const isOneBusy = !isBusy && stretch % 2 === 1;
    const id = isOneBusy ? customerIds[stretch % customerIds.length]! : this.#random.pick(customerIds);
    // Busy customers disturb a read only while they are linked.
    const partingShare = isBusy ? 0.2 : 1;
    const steps = [
      { weight: 24, take: () => this.#append(id, 'customer', [this.#order()]) },
      { weight: 10, take: () => this.#append(id, 'customer', [this.#emailChange()]) },
      { weight: 10, take: () => this.#append(id, 'customer', [this.#event('consent-given', CONSENT)]) },
      { weight: 4, take: () => this.#append(id, 'customer', [this.#event('consent-withdrawn', CONSENT)]) },
      { weight: 20, take: () => this.#append(id, 'activity', this.#views(1)) },
      { weight: 0.5, take: () => this.#append(id, 'activity', this.#views(BURST_VIEWS)) },
      { weight: 12, take: () => this.#redact(id) },
      { weight: isOneBusy ? 0 : 20, take: () => this.#link(id) },
      { weight: isOneBusy ? 0 : 14 * partingShare, take: () => this.#unlink(id) },
      { weight: isOneBusy ? 0 : 8 * partingShare, take: () => this.#remove(id) },
    ];
    try {
      await this.#random.weighted(steps, ({ weight }) => weight).take();
      return true;
    } catch (thrown) {
      checkClientError(thrown, `${this.#port.name} changes ${id}`, this.#surroundings);
      counts['failed write']++;
      return false;
    }
  }

  async #append(customerId: string, aggregateType: string, events: readonly ProposedEvent[]): Promise<void> {
    const expected = { kind: 'any' } as const;
    await this.#port.call('append', { customerId, aggregateType, appendId: NO_BYTES, expected, events });
    this.#surroundings.counts.append++;
  }

  async #link(customerId: string): Promise<void> {
    const { timeline, counts } = this.#surroundings;
    const otherId = this.#random.pick(timeline.customerIds.filter((id) => id !== customerId));
    const result = await unlessRefused(this.#port.call('link', { customerId, otherId, evidence: '' }));
    if (result?.isChanged) counts.link++;
  }

  async #unlink(customerId: string): Promise<void> {
    const { timeline, counts } = this.#surroundings;
    const partnerIds = partnersOf(customerId, timeline.customers);
    if (partnerIds.length === 0) return;
    const otherId = this.#random.pick(partnerIds);
    const result = await unlessRefused(this.#port.call('unlink', { customerId, otherId, evidence: '' }));
    if (result?.isChanged) counts.unlink++;
  }

  async #redact(customerId: string): Promise<void> {
    const { timeline, counts } = this.#surroundings;
    const aggregateType = this.#random.pick(['customer', 'activity'] as const);
    const events = timeline.customers[customerId]![aggregateType].filter(({ type }) => type in REDACTIONS);
    if (events.length === 0) return;
    // A state shows the latest event, and a cache may keep any.
    const { type, revision } = this.#random.chance(0.5) ? events.at(-1)! : this.#random.pick(events);
    const [field, value] = REDACTIONS[type]!;
    const change = { path: ['data', field], replacement: jsonBytes(value) };
    const request = { customerId, aggregateType, revision, ...change };
    if ((await unlessRefused(this.#port.call('redact', request)))?.repeated === false) counts.redaction++;
  }

  async #remove(customerId: string): Promise<void> {
    const { removedStreams } = await this.#port.call('remove', { customerId });
    if (removedStreams > 0) this.#surroundings.counts.removal++;
  }

  #order(): ProposedEvent {
    const total = { amountMinor: ORDER_MINOR, currency: CURRENCY };
    return this.#event('order-placed', { orderId: `order-${this.#progress.events}`, itemCount: 1, total });
  }

  #emailChange(): ProposedEvent {
    return this.#event('email-changed', { email: `mail-${this.#progress.events}@example.com` });
  }

  #views(length: number): ProposedEvent[] {
    return Array.from({ length }, () =>
      this.#event('page', { secret: SECRET_PREFIX + this.#progress.events }),
    );
  }

  /** Each event of a run gets a later time than the one before. */
  #event(type: string, data: object): ProposedEvent {
    const occurredAtMs = FIRST_EVENT_AT_MS + 1000 * this.#progress.events++;
    return { type, data: jsonBytes(data), metadata: NO_BYTES, occurredAtMs };
  }
}

function jsonBytes(value: unknown): Uint8Array {
  return utf8Bytes(JSON.stringify(value));
}

async function unlessRefused<Result>(call: Promise<Result>): Promise<Result | undefined> {
  try {
    return await call;
  } catch (thrown) {
    if (thrown instanceof RingfoldError && REFUSALS.includes(thrown.code)) return undefined;
    throw thrown;
  }
}

/** One case: up to four customers that begin as one person. It makes random calls, and records them for a failure's message. */
import type { Calls } from '../../../../src/api/calls.js';
import type { Model } from '../../../../src/core/model/model.js';
import { valuesAt } from '../../../../src/features/segments/comparison.js';
import { parseJsonBytes, utf8Bytes } from '../../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { anyCall } from '../../../support/open-node.js';
import { anIdentify } from '../../../support/people.js';
import type { movableClock } from '../../../support/segments.js';
import { anAppend, anEvent, eventsOf } from '../../../support/store-requests.js';
import { TICKET_AGGREGATES } from './models.js';
import { type GeneratedEvent, RandomEvents } from './random-events.js';

const CUSTOMERS_MAX = 4;
const APPEND_EVENTS_MAX = 100;
const AGGREGATES = ['customer', 'customer', 'customer', 'activity', 'activity', ...TICKET_AGGREGATES];
const KINDS = ['account', 'guest', 'device', 'browser'] as const;
/** By a path in an event's data: the value that a redaction puts there. */
const REPLACEMENTS = {
  name: 'Erased',
  tag: 'erased',
  path: '/erased',
  topic: 'erased',
  'traits.plan': 'erased',
  'total.amountMinor': 0,
};

/** A `browser` is a device that only a browser's message links. */
type Kind = (typeof KINDS)[number];

export interface Surroundings {
  readonly store: Calls;
  readonly model: Model;
  readonly clock: ReturnType<typeof movableClock>;
}

export class RandomPerson {
  readonly name: string;
  /** All customers that the case has had, including removed ones. */
  readonly customerIds: string[] = [];
  readonly calls: string[] = [];
  readonly #place: number;
  readonly #random: Prng;
  readonly #surroundings: Surroundings;
  readonly #events: RandomEvents;
  readonly #kinds = new Map<string, Kind>();
  #links: (readonly [string, string])[] = [];
  /** A stream with about as many events as a loader takes. Later appends prefer it, so that it crosses that limit. */
  #longStream: readonly [customerId: string, aggregateType: string] | undefined;

  /** @param place among all cases. It decides the rare shapes, so that the first ten cases have nearly all. */
  constructor(place: number, random: Prng, surroundings: Surroundings) {
    this.name = `case${place}`;
    this.#place = place;
    this.#random = random;
    this.#surroundings = surroundings;
    const isExtended = surroundings.model.aggregate('customer').eventTypes.includes('shop.tier-set');
    this.#events = new RandomEvents(random, this.name, isExtended, () => surroundings.clock.nowMs());
  }

  async create(): Promise<void> {
    const [random, place] = [this.#random, this.#place];
    if (place % 12 === 0) await this.#addCustomer('device');
    else {
      await this.#addCustomer(random.pick(['account', 'account', 'guest']));
      if (place % 4 === 1) await this.#addCustomer('browser');
      const count = place % 4 === 0 ? 1 : random.pick([1, 2, 2, 3, 4]);
      while (this.customerIds.length < count) await this.#addCustomer(random.pick(KINDS));
    }
    const streams = this.customerIds.flatMap((id) => AGGREGATES.map((type) => [id, type] as const));
    if (place % 6 === 2) await this.#append(this.#someId(), 'activity', this.#events.overflowingActivity());
    for (const [id, type] of random.shuffled(streams))
      if (random.chance(0.5)) await this.#appendSome(id, type, random.pick([1, 1, 2, 3, 6]));
    for (const id of this.customerIds) {
      if (random.chance(0.7)) await this.#append(id, 'customer', this.#events.sharedOrder());
      if (this.#kinds.get(id) === 'browser') await this.#append(id, 'customer', this.#events.newProfile());
    }
    if (place % 2 === 0) await this.#append(this.#someId(), 'customer', this.#events.voidedOrder());
    if (place % 12 === 3) await this.#lengthen(random.between(60, 63));
    if (place % 12 === 9) await this.#lengthen(random.pick([64, 65, random.between(64, 70)]));
    if (place % 96 === 7) await this.#lengthen(random.pick([256, 257, random.between(256, 260)]));
    if (place % 96 === 31) await this.#lengthen(random.pick([255, random.between(250, 255)]));
  }

  /** Makes one append for each mark, all to one customer. Returns the time after the first. */
  async append(...areImported: boolean[]): Promise<number> {
    const random = this.#random;
    const [longId, longType] = this.#longStream ?? [];
    const isLong = longId !== undefined && this.#kinds.has(longId) && random.chance(0.7);
    const customerId = isLong ? longId : this.#someId();
    const timesMs: number[] = [];
    for (const isImported of areImported) {
      const aggregateType = isLong ? longType! : random.pick(AGGREGATES);
      await this.#appendSome(customerId, aggregateType, random.pick([1, 2, 5, 8]), isImported);
      timesMs.push(this.#surroundings.clock.nowMs());
    }
    return timesMs[0]!;
  }

  /** Changes the links or erases something. */
  async restructure(): Promise<void> {
    await this.#random.pick([
      () => this.#link(),
      () => this.#link(),
      () => this.#unlink(),
      () => this.#redact(),
      () => this.#redact(),
      () => this.#removeStream(),
      () => this.#removeCustomer(),
    ])();
  }

  #someId(): string {
    return this.#random.pick([...this.#kinds.keys()]);
  }

  #knownIds(): string[] {
    return [...this.#kinds].filter(([, kind]) => kind === 'account' || kind === 'guest').map(([id]) => id);
  }

  /** Adds a customer, and links it to a known one if there is one. */
  async #addCustomer(kind: Kind): Promise<void> {
    const knownIds = this.#knownIds();
    const partnerId = knownIds.length === 0 ? undefined : this.#random.pick(knownIds);
    const name = `${this.name}-${kind}${this.customerIds.length}`;
    let customerId = kind === 'guest' ? `${name}@example.com` : name;
    const isDevice = kind === 'device' || kind === 'browser';
    if (isDevice) ({ customerId } = await this.#identify({ anonymous: name }));
    this.customerIds.push(customerId);
    this.#kinds.set(customerId, kind);
    if (!isDevice) await this.#appendSome(customerId, this.#random.pick(AGGREGATES), 1);
    if (partnerId === undefined) return;
    if (!isDevice) return await this.#linkByHand(partnerId, customerId);
    await this.#identify({ customerId: partnerId, anonymous: name }, kind === 'browser');
    this.#links.push([partnerId, customerId]);
  }

  #identify(ids: Record<string, string>, isFromBrowser = false) {
    const request = anIdentify(ids, { isFromBrowser });
    return this.#call('identify', request, (store) => store.identify(request, anyCall));
  }

  async #link(): Promise<void> {
    const [one, other] = this.#random.shuffled(this.#knownIds());
    const isFull = this.customerIds.length === CUSTOMERS_MAX;
    if (other !== undefined && (isFull || this.#random.chance(0.4))) await this.#linkByHand(one!, other);
    else if (one !== undefined && !isFull) await this.#addCustomer(this.#random.pick(KINDS));
  }

  async #linkByHand(customerId: string, otherId: string): Promise<void> {
    const request = { customerId, otherId, evidence: '' };
    const { isChanged } = await this.#call('link', request, (store) => store.link(request, anyCall));
    if (isChanged) this.#links.push([customerId, otherId]);
  }

  async #unlink(): Promise<void> {
    const [link, ...others] = this.#random.shuffled(this.#links);
    if (link === undefined) return;
    this.#links = others;
    const request = { customerId: link[0], otherId: link[1], evidence: '' };
    await this.#call('unlink', request, (store) => store.unlink(request, anyCall));
  }

  async #redact(): Promise<void> {
    const [customerId, aggregateType] = [this.#someId(), this.#random.pick(AGGREGATES)];
    const events = await eventsOf(this.#surroundings.store, customerId, { aggregateType });
    const fields = events.flatMap(({ revision, data }) =>
      Object.entries(REPLACEMENTS)
        .map(([text, value]) => ({ customerId, aggregateType, revision, path: text.split('.'), value }))
        .filter(({ path }) => valuesAt(parseJsonBytes(data), path).length > 0),
    );
    if (fields.length === 0) return;
    const { value, ...field } = this.#random.pick(fields.slice(-4));
    const request = { ...field, replacement: utf8Bytes(JSON.stringify(value)) };
    await this.#call('redact', { ...field, value }, (store) => store.redact(request, anyCall));
  }

  async #removeStream(): Promise<void> {
    const request = { customerId: this.#someId(), aggregateType: this.#random.pick(AGGREGATES) };
    await this.#call('remove', request, (store) => store.remove(request, anyCall));
  }

  async #removeCustomer(): Promise<void> {
    const customerId = this.#someId();
    await this.#call('remove', { customerId }, (store) => store.remove({ customerId }, anyCall));
    this.#kinds.delete(customerId);
    this.#links = this.#links.filter((link) => !link.includes(customerId));
    if (this.#kinds.size === 0) await this.#addCustomer('account');
  }

  async #lengthen(eventCount: number): Promise<void> {
    const customerId = this.#someId();
    const aggregateType = this.#random.pick(['customer', 'customer', 'activity']);
    this.#longStream = [customerId, aggregateType];
    const { length } = await eventsOf(this.#surroundings.store, customerId, { aggregateType });
    for (let left = eventCount - length; left > 0; left -= APPEND_EVENTS_MAX)
      await this.#appendSome(customerId, aggregateType, Math.min(left, APPEND_EVENTS_MAX));
  }

  #appendSome(customerId: string, aggregateType: string, count: number, isImported?: boolean) {
    const events = this.#events.events(aggregateType, count, this.customerIds);
    return this.#append(customerId, aggregateType, events, isImported);
  }

  async #append(
    customerId: string,
    aggregateType: string,
    events: readonly GeneratedEvent[],
    isImported = this.#random.chance(0.25),
  ): Promise<void> {
    const proposed = events.map(({ type, data, occurredAtMs }) => ({ ...anEvent(type, data), occurredAtMs }));
    await this.#call('append', { customerId, aggregateType, isImported, events }, (store) =>
      store.append(anAppend(customerId, proposed, { aggregateType, isImported }), anyCall),
    );
  }

  /** Gives each call a millisecond of its own. */
  #call<Result>(name: string, shown: object, call: (store: Calls) => Promise<Result>): Promise<Result> {
    const { store, clock } = this.#surroundings;
    clock.jump(1);
    this.calls.push(`${clock.nowMs()} ${name} ${JSON.stringify(shown)}`);
    return call(store);
  }
}

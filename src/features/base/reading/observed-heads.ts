/**
 * Records the stream heads that one call has seen, and checks that they were all current at one moment. A head never
 * returns to an earlier value. So if two observations of a stream are equal, it was unchanged between them.
 */
import {
  type CustomerReading,
  type Head,
  hasEvents,
  ofStream,
  type ReadCustomer,
  type WantedStream,
} from '../../../core/customer-reading.js';
import type { CallContext } from '../../../core/customer-store.js';
import { andThen } from '../../../lib/async/reply.js';
import type { Dependency } from './result-cache.js';

/** How often `settle` reads the heads again while it waits for a moment in which at most one customer changes. */
const SETTLING_ROUNDS_MAX = 4;
const NO_STREAMS: readonly WantedStream[] = [];

/** Orders the starts and ends of a node's observations. A clock is too coarse for that. */
export interface Ticks {
  next(): number;
}

interface Observation {
  readonly heads: readonly Head[];
  readonly startTick: number;
  readonly endTick: number;
}

/** A customer's streams, which one read observes atomically. */
export class Unit {
  readonly customerId: string;
  readonly observations: Observation[] = [];
  /** The observation on which the call's answer is based. */
  pinned: Observation | undefined;
  pinning: Promise<unknown> | undefined;
  pins: Pin[] = [];

  constructor(customerId: string) {
    this.customerId = customerId;
  }
}

/** A stream, fixed at the head on which the call's answer is based. */
export class Pin {
  readonly unit: Unit;
  readonly aggregateType: string;
  readonly isPresenceOnly: boolean;
  readonly head: Head | undefined;
  /** Whether the call's answer depends on this stream. */
  isUsed = false;
  /**
   * Whether an ordinary call has read the stream. That call may have seen a redaction, which only a later token
   * reveals.
   */
  isPaged = false;
  #cachedSinceTick = Number.POSITIVE_INFINITY;

  constructor(unit: Unit, aggregateType: string, isPresenceOnly: boolean) {
    this.unit = unit;
    this.aggregateType = aggregateType;
    this.isPresenceOnly = isPresenceOnly;
    this.head = ofStream(unit.pinned!.heads, aggregateType);
  }

  get sinceTick(): number {
    let tick = this.#cachedSinceTick;
    for (const one of this.unit.observations) if (one.endTick < tick && this.#isIn(one)) tick = one.endTick;
    return tick;
  }

  get untilTick(): number {
    let tick = 0;
    for (const one of this.unit.observations)
      if (one.startTick > tick && this.#isIn(one)) tick = one.startTick;
    return tick;
  }

  /** Whether a later observation shows that events were taken away or changed. */
  get isOvertaken(): boolean {
    const { head, aggregateType } = this;
    const { observations, pinned } = this.unit;
    const differs = ({ startTick, heads }: Observation) =>
      startTick > pinned!.endTick && ofStream(heads, aggregateType)?.token !== head!.token;
    return hasEvents(head) && observations.some(differs);
  }

  get dependency(): Dependency {
    const { unit, aggregateType, isPresenceOnly, head, sinceTick } = this;
    return { customerId: unit.customerId, aggregateType, isPresenceOnly, head, sinceTick };
  }

  /** Takes over a result that an ordinary call has read until that tick. A later pin of the same token has confirmed it. */
  inherit(pagedAtTick = 0): void {
    this.isPaged ||= hasEvents(this.head) && this.unit.pinned!.startTick < pagedAtTick;
  }

  /** Returns whether a cached result has seen the same head. If so, that counts as an earlier observation. */
  confirms({ head, sinceTick }: Dependency): boolean {
    if (!this.isLike(head)) return false;
    this.#cachedSinceTick = Math.min(this.#cachedSinceTick, sinceTick);
    return true;
  }

  isLike(other: Head | undefined): boolean {
    const { head } = this;
    if (head === undefined || other === undefined) return head === other;
    return head.token === other.token && (this.isPresenceOnly || head.lastRevision === other.lastRevision);
  }

  #isIn({ heads }: Observation): boolean {
    return this.isLike(ofStream(heads, this.aggregateType));
  }
}

/** The period, in ticks, in which all used streams of a unit are known to have had their pinned heads. */
interface Span {
  readonly unit: Unit;
  readonly sinceTick: number;
  readonly untilTick: number;
}

/** `changed`: several units have had appends. `overtaken`: events were taken away or changed, so the answer is unusable. */
export type Proof = 'proven' | 'changed' | 'overtaken';

export class ObservedHeads {
  /**
   * Set if another node has answered a part of the call, at an unknown moment. No used stream may then change until the
   * call ends.
   */
  mustStayUnchanged = false;
  readonly #readCustomer: ReadCustomer;
  readonly #ticks: Ticks;
  readonly #context: CallContext;
  readonly #units = new Map<string, Unit>();

  constructor(readCustomer: ReadCustomer, ticks: Ticks, context: CallContext) {
    this.#readCustomer = readCustomer;
    this.#ticks = ticks;
    this.#context = context;
  }

  tick(): number {
    return this.#ticks.next();
  }

  unitOf(customerId: string): Unit {
    let unit = this.#units.get(customerId);
    if (unit === undefined) {
      unit = new Unit(customerId);
      this.#units.set(customerId, unit);
    }
    return unit;
  }

  /** @param unit must be pinned */
  pinOf(unit: Unit, aggregateType: string, isPresenceOnly: boolean): Pin {
    for (const pin of unit.pins)
      if (pin.aggregateType === aggregateType && pin.isPresenceOnly === isPresenceOnly) return pin;
    const pin = new Pin(unit, aggregateType, isPresenceOnly);
    unit.pins.push(pin);
    return pin;
  }

  /** Asks the unit's owner. The first answer pins the unit. It never throws synchronously. */
  observe(unit: Unit, streams = NO_STREAMS): CustomerReading | Promise<CustomerReading> {
    const startTick = this.#ticks.next();
    let answer: CustomerReading | Promise<CustomerReading>;
    try {
      answer = this.#readCustomer({ customerId: unit.customerId, streams }, this.#context);
    } catch (thrown) {
      return Promise.reject(thrown);
    }
    return andThen(answer, (reading) => {
      const observation = { heads: reading.heads, startTick, endTick: this.#ticks.next() };
      unit.observations.push(observation);
      unit.pinned ??= observation;
      return reading;
    });
  }

  /** Whether an ordinary call has read a stream. */
  get isPaged(): boolean {
    return [...this.#units.values()].some(isPaged);
  }

  /** Asks the owners again, as far as that is needed to show that the used heads held together at some moment of the call. */
  async prove(): Promise<Proof> {
    const spans = this.#spans();
    const endTick = this.#ticks.next();
    const due = this.mustStayUnchanged ? spans : spans.filter(needsObservation(spans));
    if (due.length === 0) return 'proven';
    await Promise.all(due.map(({ unit }) => this.observe(unit)));
    const hasPin = (matches: (pin: Pin) => boolean) => spans.some(({ unit }) => unit.pins.some(matches));
    if (hasPin((pin) => pin.isPaged && pin.isOvertaken)) return 'overtaken';
    const later = this.#spans();
    if (this.mustStayUnchanged)
      return later.every(({ untilTick }) => untilTick > endTick) ? 'proven' : 'overtaken';
    if (haveOneMoment(later)) return 'proven';
    return hasPin((pin) => pin.isUsed && pin.isOvertaken) ? 'overtaken' : 'changed';
  }

  /** Moves on to later heads, until those of the used streams hold together. Returns false if several keep changing. */
  async settle(): Promise<boolean> {
    const units = this.#spans().map(({ unit }) => unit);
    for (let round = 0; round < SETTLING_ROUNDS_MAX; round++) {
      for (const unit of units) this.#pinLatest(unit);
      await Promise.all(units.map((unit) => this.observe(unit)));
      if (haveOneMoment(this.#spans())) return true;
    }
    return false;
  }

  /**
   * Prepares another attempt by forgetting the units that have changed or were not used. The attempt then pins the
   * changed ones again, between two observations of the others.
   */
  keepUnchanged(): void {
    for (const [key, unit] of this.#units) {
      const used = unit.pins.filter(({ isUsed }) => isUsed);
      const latestTick = Math.max(...unit.observations.map(({ startTick }) => startTick));
      if (used.length === 0 || used.some(({ untilTick }) => untilTick < latestTick)) this.#units.delete(key);
      for (const pin of unit.pins) Object.assign(pin, { isUsed: false, isPaged: false });
    }
  }

  #pinLatest(unit: Unit): void {
    const used = unit.pins.filter(({ isUsed }) => isUsed);
    unit.pinned = unit.observations.reduce((one, other) => (other.startTick > one.startTick ? other : one));
    unit.pins = [];
    for (const { aggregateType, isPresenceOnly } of used)
      this.pinOf(unit, aggregateType, isPresenceOnly).isUsed = true;
  }

  #spans(): Span[] {
    const spans: Span[] = [];
    for (const unit of this.#units.values()) {
      let [sinceTick, untilTick] = [0, Number.POSITIVE_INFINITY];
      for (const pin of unit.pins) {
        if (!pin.isUsed) continue;
        sinceTick = Math.max(sinceTick, pin.sinceTick);
        untilTick = Math.min(untilTick, pin.untilTick);
      }
      if (sinceTick > 0) spans.push({ unit, sinceTick, untilTick });
    }
    return spans;
  }
}

function isPaged({ pins }: Unit): boolean {
  return pins.some((pin) => pin.isPaged);
}

/**
 * Selects the units to observe again. A unit that was read after all others defines the moment, and needs no second
 * read.
 */
function needsObservation(spans: readonly Span[]): (span: Span) => boolean {
  if (haveOneMoment(spans)) return ({ unit }) => isPaged(unit);
  const newest = spans.reduce((one, other) => (other.sinceTick > one.sinceTick ? other : one));
  const { startTick, endTick } = newest.unit.pinned!;
  const isLast = spans.every((span) => span === newest || span.sinceTick < startTick);
  return (span) => isPaged(span.unit) || (span.untilTick < endTick && !(isLast && span === newest));
}

/** Whether the spans share a moment: all of them overlap, or all but one enclose the observation of that one. */
function haveOneMoment(spans: readonly Span[]): boolean {
  if (spans.length < 2) return true;
  const [newest, secondNewest] = firstTwo(spans, ({ sinceTick }) => -sinceTick);
  const [shortest, secondShortest] = firstTwo(spans, ({ untilTick }) => untilTick);
  if (newest.sinceTick < shortest.untilTick) return true;
  return [newest, shortest].some((busy) => {
    const { startTick, endTick } = busy.unit.pinned!;
    const { sinceTick } = busy === newest ? secondNewest : newest;
    const { untilTick } = busy === shortest ? secondShortest : shortest;
    return sinceTick < startTick && untilTick > endTick;
  });
}

function firstTwo(spans: readonly Span[], rankOf: (span: Span) => number): [Span, Span] {
  let [first, second] = [spans[0]!, spans[1]!];
  if (rankOf(second) < rankOf(first)) [first, second] = [second, first];
  for (const span of spans.slice(2)) {
    if (rankOf(span) < rankOf(first)) [first, second] = [span, first];
    else if (rankOf(span) < rankOf(second)) second = span;
  }
  return [first, second];
}

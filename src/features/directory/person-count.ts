import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { batchesOf } from '../../lib/async/batches.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import { counted } from '../../lib/text/printable.js';
import { sleep } from '../../ports/clock.js';
import { TimeSlice } from '../../ports/time-slice.js';
import type { DirectoryParts, IdSource } from './dependencies.js';
import { withNetSales } from './net-sales.js';
import { PackedFigures, PackedIdSet, PackedTexts } from './packed-figures.js';
import { readRow } from './person-row.js';
import { comparePlaces, type Figures, figuresOf, type Order, type Place, placeOf } from './sort-order.js';

/** The number of persons read at once: enough to hide network latency, and few enough to leave room for lookups. */
const READS_AT_ONCE = 16;
const CALL_MS_MAX = 30_000;
const ATTEMPTS_MAX = 10;
const RETRY_MS = 500;
/**
 * A count pauses if no request has asked for it for this long. The console opens with the list, but most visitors go on
 * to search, and their visit must not cost a whole count.
 */
const UNWATCHED_MS_MAX = 5000;
/**
 * From the second page on, a scan also caches this many following persons in sort order. Otherwise an export would scan
 * all persons for each page.
 */
const PLACES_AHEAD = 8000;

/**
 * One pass over all persons, or over a segment's, which keeps the figures that the list is sorted by. An index cannot
 * do this, because it knows customers only: it would list a person once for each customer, with a part of the sums.
 *
 * It checks no rights and is shared by all callers. No mask covers these figures, and the rows of a page are read again
 * as the caller.
 */
export class PersonCount {
  readonly startedAtMs: number;
  readonly persons = new PackedFigures();
  /** Resolves when the count has finished or failed. It never rejects. */
  readonly ended: Promise<void>;
  /** The result, or undefined while the count runs. `atMs` is on the monotonic clock. Both times exclude the pauses. */
  end: { atMs: number; durationMs: number; error?: RingfoldError } | undefined;
  percent = 0;
  /** The ids that are still to be read, in pages. */
  private pending: PackedTexts[] = [];
  private seen = new PackedIdSet();
  private pausedMs = 0;
  private watchedAtMs: number;
  private readonly watched = new WakeUp();
  private readonly personsByCurrency = new Map<string, number>();
  private readonly parts: DirectoryParts;
  private readonly stopping = new AbortController();
  #ahead: { order: string; places: readonly Place[]; isToEnd: boolean } | undefined;

  constructor(parts: DirectoryParts, source: IdSource) {
    const { clock } = parts;
    this.parts = parts;
    this.startedAtMs = clock.nowMs();
    const startMs = clock.monotonicMs();
    this.watchedAtMs = startMs;
    const finish = (error?: RingfoldError) => {
      const atMs = clock.monotonicMs() - this.pausedMs;
      this.end = { atMs, durationMs: atMs - startMs, error };
      this.pending = [];
      this.seen = new PackedIdSet();
    };
    this.ended = this.run(source).then(
      () => finish(),
      (thrown: unknown) => finish(RingfoldError.from(thrown)),
    );
  }

  /** The currencies in which the counted persons have sums, the most frequent first. */
  get currencies(): string[] {
    return [...this.personsByCurrency]
      .sort(([one, ofOne], [other, ofOther]) => ofOther - ofOne || (one < other ? -1 : 1))
      .map(([currency]) => currency);
  }

  get sizeBytes(): number {
    const { pending, persons, seen } = this;
    return pending.reduce((sum, ids) => sum + ids.sizeBytes, persons.sizeBytes + seen.sizeBytes);
  }

  get hasPaused(): boolean {
    return this.pausedMs > 0 || this.isUnwatched;
  }

  /** Records that a request still wants this count, and resumes the count if it has paused. */
  watch(): void {
    this.watchedAtMs = this.parts.clock.monotonicMs();
    this.watched.ring();
  }

  stop(): void {
    this.stopping.abort();
    this.watched.ring();
  }

  /** Returns the next `limit` persons in the sort order, starting after `after`. */
  async placesAfter(
    after: Place | undefined,
    order: Order,
    limit: number,
    slice: TimeSlice,
  ): Promise<Place[]> {
    if (after === undefined || this.end === undefined) return await this.#select(after, order, limit, slice);
    const orderText = JSON.stringify([order.sort, order.descending, order.currency]);
    if (this.#ahead?.order === orderText) {
      const { places, isToEnd } = this.#ahead;
      const start = places.findIndex((place) => comparePlaces(place, after, order) === 0) + 1;
      if (start > 0 && (isToEnd || start + limit <= places.length)) return places.slice(start, start + limit);
    }
    const places = await this.#select(after, order, limit + PLACES_AHEAD, slice);
    this.#ahead = { order: orderText, places, isToEnd: places.length < limit + PLACES_AHEAD };
    return places.slice(0, limit);
  }

  /** Selects the first `limit` persons after `after` in one pass, because sorting all persons would block the node. */
  async #select(after: Place | undefined, order: Order, limit: number, slice: TimeSlice): Promise<Place[]> {
    const compare = (one: Place, other: Place) => comparePlaces(one, other, order);
    let best: Place[] = [];
    let worst: Place | undefined;
    for (const chunk of this.persons.chunks()) {
      for (const figures of chunk) {
        const place = placeOf(figures, order);
        if ((after && compare(place, after) <= 0) || (worst && compare(place, worst) > 0)) continue;
        if (best.push(place) < 2 * limit) continue;
        best = best.sort(compare).slice(0, limit);
        worst = best.at(-1);
      }
      if (slice.isOver) await slice.next();
    }
    return best.sort(compare).slice(0, limit);
  }

  private async run(source: IdSource): Promise<void> {
    const slice = new TimeSlice(this.parts.clock, 'personCount', this.context(Number.POSITIVE_INFINITY));
    const idCount = await this.listIds(source, slice);
    let readCount = this.persons.length;
    while (this.pending.length > 0) {
      const ids = this.pending.shift()!.unpack();
      for (const wave of batchesOf(ids, READS_AT_ONCE)) {
        await this.addPersonsOf(wave, slice);
        readCount += wave.length;
        this.percent = Math.min(99, Math.floor((100 * readCount) / idCount));
        await this.nextTurn(slice);
      }
      this.checkSize();
    }
  }

  private async addPersonsOf(ids: readonly string[], slice: TimeSlice): Promise<void> {
    const { uncheckedCalls, readings, scan } = this.parts;
    const calls = uncheckedCalls();
    const { seen } = this;
    const read = async (id: string) => {
      const row = await this.retried(
        async (context) =>
          (await scan?.rowAtHand(id, context)) ??
          (await readings.glance(context, (reading) => readRow(calls, id, reading))),
      );
      return (
        row && withNetSales(row, (request) => this.retried((context) => calls.listOrders(request, context)))
      );
    };
    const unseenIds = ids.filter((id) => !seen.has(id));
    for (const row of await slice.map(unseenIds, read)) {
      if (row === undefined || seen.has(row.id)) continue;
      for (const id of row.customerIds) seen.add(id);
      this.add(figuresOf(row));
    }
  }

  private add(figures: Figures): void {
    this.persons.push(figures);
    for (const { currency } of figures.spend ?? [])
      this.personsByCurrency.set(currency, (this.personsByCurrency.get(currency) ?? 0) + 1);
  }

  /** Counts the persons whose figures the source gives, and keeps the other ids. Returns the number of both. */
  private async listIds(source: IdSource, slice: TimeSlice): Promise<number> {
    let idCount = 0;
    let pageToken = '';
    do {
      const page = await this.retried((context) => source(pageToken, context));
      const { ids, figures = [], coveredShare = 0 } = page;
      for (const person of figures) {
        // Remember the id, because a new link may lead to this person again from a customer that is read later.
        this.seen.add(person.id);
        this.add(person);
      }
      if (ids.length > 0) this.pending.push(new PackedTexts(ids));
      idCount += ids.length + figures.length;
      this.percent = Math.min(99, Math.floor((100 * coveredShare * this.persons.length) / (idCount || 1)));
      this.checkSize();
      pageToken = page.nextPageToken;
      await this.nextTurn(slice);
    } while (pageToken !== '');
    return idCount;
  }

  private checkSize(): void {
    const { personListBytesMax } = this.parts.limits;
    if (this.sizeBytes > personListBytesMax)
      throw tooLarge(`a list of more than ${counted(personListBytesMax, 'byte')}`);
  }

  private get isUnwatched(): boolean {
    return this.parts.clock.monotonicMs() - this.watchedAtMs > UNWATCHED_MS_MAX;
  }

  /** @throws CANCELLED after `stop` */
  private async nextTurn(slice: TimeSlice): Promise<void> {
    const { clock } = this.parts;
    if (this.isUnwatched && !this.stopping.signal.aborted) {
      const pausedAtMs = clock.monotonicMs();
      this.watched.reset();
      await this.watched.rung();
      this.pausedMs += clock.monotonicMs() - pausedAtMs;
    }
    await slice.next();
  }

  /** Retries a call after a temporary failure, so that a change of leader does not waste the count so far. */
  private async retried<Result>(call: (context: CallContext) => Promise<Result>): Promise<Result> {
    const { signal } = this.stopping;
    for (let attempt = 1; ; attempt++) {
      try {
        return await call(this.context());
      } catch (thrown) {
        if (attempt === ATTEMPTS_MAX || signal.aborted || !RingfoldError.from(thrown).retryable) throw thrown;
        await sleep(this.parts.clock, RETRY_MS);
      }
    }
  }

  private context(durationMs = CALL_MS_MAX): CallContext {
    const { signal } = this.stopping;
    return {
      principal: '',
      deadlineMs: this.parts.clock.monotonicMs() + durationMs,
      get isCancelled() {
        return signal.aborted;
      },
    };
  }
}

function tooLarge(what: string): RingfoldError {
  const message = `${what} cannot be counted and sorted here: give the node more memory, choose a smaller segment, or use \`ringfold sql\``;
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

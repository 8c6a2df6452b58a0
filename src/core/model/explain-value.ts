import { RingfoldError } from '../errors.js';
import { countedEvents, MEASURES_MAX, outermostMeasures } from './explain-sums.js';
import { FieldChanges } from './field-changes.js';
import { isSameJson } from './json-value.js';
import type { PartialFold, Steps } from './partial-fold.js';

export interface EventsBehind {
  /** Undefined if the state has no value at the path. */
  value: unknown;
  /** Positions in the history, in order. */
  places: readonly number[];
}

/** Up to this many events are tried one by one. More are first tried in groups. */
const ONE_BY_ONE_MAX = 128;

/**
 * Finds the events behind a value: folding only these gives the same value, and leaving out any one of them does not.
 * There are none if the value equals the initial one.
 *
 * Many sets may qualify. People expect the newest events that really changed the value: the later of two changes to an
 * address, but the first of two equal tags, because the second changed nothing. So the search starts with the last
 * change of each field. It then adds all changes of the fields that need more, such as sums. It adds the rest of the
 * history only when other parts of the state matter. Finally it drops unneeded events, the oldest first.
 *
 * @throws any error of the model from folding the whole history; REQUEST_TOO_LARGE
 */
export function* eventsBehind(fold: PartialFold): Steps<EventsBehind> {
  const changes = new FieldChanges(fold.initialValue);
  const changing: number[] = [];
  let before = fold.initialValue;
  const value = yield* fold.valueOf(fold.events.keys(), (after, place) => {
    if (!isSameJson(before, after)) changing.push(place);
    changes.record(after, place);
    before = after;
  });
  if (isSameJson(value, fold.initialValue)) return { value, places: [] };
  const search = new Search(fold, value, changes);
  return { value, places: yield* search.least(yield* search.firstEnough(changing)) };
}

class Search {
  private readonly fold: PartialFold;
  private readonly value: unknown;
  private readonly changes: FieldChanges;

  constructor(fold: PartialFold, value: unknown, changes: FieldChanges) {
    this.fold = fold;
    this.value = value;
    this.changes = changes;
  }

  /** Returns a small set of events that gives the value. @param changing all events that changed the value */
  *firstEnough(changing: readonly number[]): Steps<readonly number[]> {
    const { changes } = this;
    const newest = changes.placesOf(() => true);
    const result = yield* this.fold.valueIfFolded(newest);
    if (result !== undefined && isSameJson(result.value, this.value)) return newest;
    const missed = result === undefined ? undefined : changes.differingFrom(result.value);
    const candidates = [
      changes.placesOf((field) => missed !== undefined && !missed.has(field)),
      changes.placesOf(() => false),
      changing,
    ];
    for (const candidate of candidates) if (yield* this.isEnough(candidate)) return candidate;
    return yield* this.withoutNeedlessTypes([...this.fold.events.keys()]);
  }

  /** Drops events until every remaining one is needed. */
  *least(enough: readonly number[]): Steps<readonly number[]> {
    const isLong = enough.length > ONE_BY_ONE_MAX;
    const needed = isLong ? yield* this.counted(enough) : new Set<number>();
    const kept = new Set(enough);
    let isSettled = false;
    // Repeat, because an event may be needed only for another one that is dropped later.
    while (!isSettled) {
      const countBefore = kept.size;
      const unsure = [...kept].filter((place) => !needed.has(place));
      yield* this.leaveOut(kept, unsure, isLong);
      isSettled = kept.size === countBefore;
    }
    return [...kept];
  }

  private *counted(enough: readonly number[]): Steps<ReadonlySet<number>> {
    const counted = new Set<number>();
    for (const measures of [this.changes.busiest(MEASURES_MAX), outermostMeasures(this.value)]) {
      if (enough.length - counted.size <= ONE_BY_ONE_MAX) break;
      for (const place of yield* countedEvents(this.fold, enough, measures)) counted.add(place);
    }
    return counted;
  }

  /** Drops whole event types, which removes most of the unrelated events in a few folds. */
  private *withoutNeedlessTypes(places: readonly number[]): Steps<readonly number[]> {
    const types = new Set(this.fold.events.map((event) => event.type));
    let kept = places;
    for (const type of types) {
      const others = kept.filter((place) => this.fold.events[place]!.type !== type);
      if (yield* this.isEnough(others)) kept = others;
    }
    return kept;
  }

  /** Removes the unneeded events among `places` from `kept`, the oldest first. */
  private *leaveOut(kept: Set<number>, places: readonly number[], manyAtATime: boolean): Steps<void> {
    if (places.length === 0) return;
    if (manyAtATime || places.length === 1) {
      const leftOut = new Set(places);
      if (yield* this.isEnough([...kept].filter((place) => !leftOut.has(place)))) {
        for (const place of places) kept.delete(place);
        return;
      }
    }
    if (places.length === 1) return;
    const middle = places.length >>> 1;
    yield* this.leaveOut(kept, places.slice(0, middle), manyAtATime);
    yield* this.leaveOut(kept, places.slice(middle), manyAtATime);
  }

  private *isEnough(places: readonly number[]): Steps<boolean> {
    const result = yield* this.fold.valueIfFolded(places);
    return result !== undefined && isSameJson(result.value, this.value);
  }
}

/** The error for a stream without events. @param removedRevision undefined if it never had any */
export function nothingToExplain(
  { customerId, aggregateType }: { customerId: string; aggregateType: string },
  removedRevision: number | undefined,
): RingfoldError {
  const stream = `the ${aggregateType} stream of customer ${JSON.stringify(customerId)}`;
  return removedRevision === undefined
    ? new RingfoldError('REVISION_NOT_REACHED', `${stream} has no events`)
    : new RingfoldError('CUSTOMER_REMOVED', `${stream} was removed, up to revision ${removedRevision}`);
}

import { countedEvents, MEASURES_MAX, outermostMeasures } from './counted-events.js';
import { MemberChanges } from './field-changes.js';
import { isSameJson } from './json-value.js';
import type { PartialFold, Steps } from './partial-fold.js';

export interface EventsBehind {
  /** Undefined when the state has nothing there. */
  value: unknown;
  /** Places in the history, in order. */
  places: readonly number[];
}

/** So few events are tried one by one; more are first tried many at a time. */
const ONE_BY_ONE_MAX = 128;

/**
 * The events behind a value: folding only these gives the same value, and leaving out any one of them does not. None,
 * when the value is what it was before the first event.
 *
 * Many sets may do that. The one that people expect has the events that made the value what it is, and of several that
 * would do the newest: of two changes to one address the later one; but of two equal tags the first, since the second
 * changed nothing. So the search begins with the last change of each member, then takes all changes of those members for
 * which that is not enough, such as sums, and the rest of the history only when other parts of the state matter. What
 * is not needed is left out of that, the oldest first.
 *
 * @throws what the model throws when it folds the whole history; REQUEST_TOO_LARGE
 */
export function* eventsBehind(fold: PartialFold): Steps<EventsBehind> {
  const changes = new MemberChanges(fold.initialValue);
  const changing: number[] = [];
  let before = fold.initialValue;
  const value = yield* fold.valueOf(fold.events.keys(), (after, place) => {
    if (!isSameJson(before, after)) changing.push(place);
    changes.note(after, place);
    before = after;
  });
  if (isSameJson(value, fold.initialValue)) return { value, places: [] };
  const search = new Search(fold, value, changes);
  return { value, places: yield* search.least(yield* search.firstEnough(changing)) };
}

class Search {
  private readonly fold: PartialFold;
  private readonly value: unknown;
  private readonly changes: MemberChanges;

  constructor(fold: PartialFold, value: unknown, changes: MemberChanges) {
    this.fold = fold;
    this.value = value;
    this.changes = changes;
  }

  /** A small set of events that gives the value. @param changing all that changed the value in any way */
  *firstEnough(changing: readonly number[]): Steps<readonly number[]> {
    const { changes } = this;
    const newest = changes.placesOf(() => true);
    const result = yield* this.fold.valueIfFolded(newest);
    if (result !== undefined && isSameJson(result.value, this.value)) return newest;
    const missed = result === undefined ? undefined : changes.differingFrom(result.value);
    const candidates = [
      changes.placesOf((member) => missed !== undefined && !missed.has(member)),
      changes.placesOf(() => false),
      changing,
    ];
    for (const candidate of candidates) if (yield* this.isEnough(candidate)) return candidate;
    return yield* this.withoutNeedlessTypes([...this.fold.events.keys()]);
  }

  /** Leaves out events until each one that is left is needed. */
  *least(enough: readonly number[]): Steps<readonly number[]> {
    const isLong = enough.length > ONE_BY_ONE_MAX;
    const needed = isLong ? yield* this.counted(enough) : new Set<number>();
    const kept = new Set(enough);
    let isSettled = false;
    // An event may be needed only because of one that is left out later.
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

  /** Types of events that do not matter are most of what a value has nothing to do with. */
  private *withoutNeedlessTypes(places: readonly number[]): Steps<readonly number[]> {
    const types = new Set(this.fold.events.map((event) => event.type));
    let kept = places;
    for (const type of types) {
      const others = kept.filter((place) => this.fold.events[place]!.type !== type);
      if (yield* this.isEnough(others)) kept = others;
    }
    return kept;
  }

  /** Takes those of the given events out of `kept` that are not needed, the oldest first. */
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

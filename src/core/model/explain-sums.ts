import { Prng } from '../../lib/numbers/prng.js';
import { isJsonObject, type ValuePath, valueAt } from './json-value.js';
import type { PartialFold, Steps } from './partial-fold.js';

/** Each selection, and each measure, is one bit of a 32-bit number. */
const SELECTIONS = 32;
export const MEASURES_MAX = 32;
/** An event must be missing from this many folded selections to be proven necessary. */
const LEFT_OUT_MIN = 3;
/** The relative tolerance for comparing sums. The last digits of a sum of fractions depend on the order of adding. */
const ROUNDING = 1e-9;

/**
 * Finds the events that are certainly needed for the value, because each adds its share to a number: a sum, a count,
 * the length of a list.
 *
 * Leaving out one event at a time would cost a whole fold per event, so random selections are folded instead. A number
 * is a sum if it equals the total of the selected shares every time. If one event's share depends on another event, any
 * selection with only one of the two reveals it. Two rounds of 32 miss one case in a hundred million.
 *
 * @param measures paths in the value that may hold such a number; at most `MEASURES_MAX`
 */
export function* countedEvents(
  fold: PartialFold,
  places: readonly number[],
  measures: readonly ValuePath[],
): Steps<readonly number[]> {
  const first = yield* countedInRound(fold, places, measures, 1);
  if (first.length === 0) return first;
  const second = new Set(yield* countedInRound(fold, places, measures, 2));
  return first.filter((place) => second.has(place));
}

function* countedInRound(
  fold: PartialFold,
  places: readonly number[],
  measures: readonly ValuePath[],
  round: number,
): Steps<number[]> {
  const selections = selectionsOf(places.length, round);
  const shares = new Shares(measures, fold.initialValue, selections);
  yield* fold.valueOf(places, (after) => shares.add(after));
  let folded = 0;
  // A bit for each measure that may be a sum.
  let sums = -1;
  for (let selection = 0; selection < SELECTIONS; selection++) {
    const selected = places.filter((_, at) => (selections[at]! >>> selection) & 1);
    const result = yield* fold.valueIfFolded(selected);
    if (result === undefined) continue;
    folded |= 1 << selection;
    sums &= shares.agreeingWith(result.value, selection);
  }
  return places.filter(
    (_, at) => (shares.changed[at]! & sums) !== 0 && bitCount(~selections[at]! & folded) >= LEFT_OUT_MIN,
  );
}

/**
 * Returns, for each event, a bit for each selection that includes it. Half of the selections omit one event in two. The
 * others omit one in eight, because a model may fail to fold when much is missing.
 */
function selectionsOf(count: number, round: number): Uint32Array {
  const prng = Prng.seeded(count, round);
  return Uint32Array.from({ length: count }, () => {
    const half = prng.uint32();
    return half | ((prng.uint32() | prng.uint32()) & 0xffff0000);
  });
}

/** Tracks what each event adds to each measure, and the resulting sums for each selection. */
class Shares {
  /** By event: a bit for each measure that it changed. */
  readonly changed: number[] = [];
  private readonly measures: readonly ValuePath[];
  private readonly selections: Uint32Array;
  private readonly expected: Float64Array;
  private readonly moved: Float64Array;
  private before: readonly number[];

  constructor(measures: readonly ValuePath[], initial: unknown, selections: Uint32Array) {
    this.measures = measures;
    this.selections = selections;
    this.before = this.measure(initial);
    this.moved = new Float64Array(measures.length);
    this.expected = new Float64Array(SELECTIONS * measures.length);
    for (let selection = 0; selection < SELECTIONS; selection++) {
      this.expected.set(this.before, selection * measures.length);
    }
  }

  /** Records the value after the next event. */
  add(value: unknown): void {
    const after = this.measure(value);
    const selections = this.selections[this.changed.length]!;
    let changed = 0;
    for (const [measure, now] of after.entries()) {
      const before = this.before[measure]!;
      const share = now - before;
      if (share === 0) continue;
      // A share that could be lost in rounding proves nothing.
      if (Number.isSafeInteger(share) || Math.abs(share) > 10 * ROUNDING * Math.abs(now))
        changed |= 1 << measure;
      this.moved[measure]! += Math.abs(share);
      for (let selection = 0; selection < SELECTIONS; selection++) {
        if ((selections >>> selection) & 1) this.expected[selection * after.length + measure]! += share;
      }
    }
    this.changed.push(changed);
    this.before = after;
  }

  /** A bit for each measure that is the sum of the selected shares. */
  agreeingWith(value: unknown, selection: number): number {
    let agreeing = 0;
    for (const [measure, now] of this.measure(value).entries()) {
      const expected = this.expected[selection * this.measures.length + measure]!;
      const rounding = Number.isSafeInteger(expected) ? 0 : ROUNDING * this.moved[measure]!;
      if (Math.abs(now - expected) <= rounding) agreeing |= 1 << measure;
    }
    return agreeing;
  }

  private measure(value: unknown): number[] {
    return this.measures.map((path) => sizeOf(valueAt(value, path)));
  }
}

/** Returns paths in a value that can be measured, the outermost first. */
export function outermostMeasures(value: unknown): readonly ValuePath[] {
  const found: { path: ValuePath; part: unknown }[] = [{ path: [], part: value }];
  for (let at = 0; at < found.length && found.length < MEASURES_MAX; at++) {
    const { path, part } = found[at]!;
    if (!isJsonObject(part)) continue;
    for (const [field, content] of Object.entries(part))
      found.push({ path: [...path, field], part: content });
  }
  return found.slice(0, MEASURES_MAX).map(({ path }) => path);
}

/** Measures a value: a number as itself, anything else by its length or its number of fields. */
function sizeOf(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'string' || Array.isArray(value)) return value.length;
  return isJsonObject(value) ? Object.keys(value).length : 0;
}

function bitCount(bits: number): number {
  let count = 0;
  for (let left = bits >>> 0; left !== 0; left = (left & (left - 1)) >>> 0) count++;
  return count;
}

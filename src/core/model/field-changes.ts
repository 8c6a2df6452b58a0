import { fieldOf, isJsonObject, isSameJson, type ValuePath } from './json-value.js';

/**
 * Records which events changed which fields of a value during a fold. A list counts as one field, because removing an
 * item moves the others.
 */
export class FieldChanges {
  /**
   * By the JSON pointer (RFC 6901) of each leaf field: the positions of the events that changed it since it last had
   * its initial value.
   */
  private readonly places = new Map<string, number[]>();
  private readonly initial: unknown;
  private value: unknown;

  constructor(initial: unknown) {
    this.initial = initial;
    this.value = initial;
  }

  /** Records the value after the event at this position. */
  record(value: unknown, place: number): void {
    this.compare('', this.initial, this.value, value, place);
    this.value = value;
  }

  /** Returns the positions of changes, in order. @param isLastEnough whether a field needs only its last change */
  placesOf(isLastEnough: (field: string) => boolean): number[] {
    const found = new Set<number>();
    for (const [field, places] of this.places) {
      for (const place of isLastEnough(field) ? places.slice(-1) : places) found.add(place);
    }
    return [...found].sort((one, other) => one - other);
  }

  /** Returns the paths of the fields that changed most often. */
  busiest(countMax: number): ValuePath[] {
    return [...this.places]
      .sort(([, one], [, other]) => other.length - one.length)
      .slice(0, countMax)
      .map(([field]) => pathOf(field));
  }

  /** Returns the fields that differ between the current value and another one. */
  differingFrom(other: unknown): ReadonlySet<string> {
    const differing = new FieldChanges(this.value);
    differing.record(other, 0);
    return new Set(differing.places.keys());
  }

  private compare(field: string, initial: unknown, before: unknown, after: unknown, place: number): void {
    const namesAfter = namesIn(after);
    const namesBefore = namesIn(before);
    if (namesAfter.length === 0 && namesBefore.length === 0) {
      this.compareInnermost(field, initial, before, after, place);
      return;
    }
    const compareWithin = (name: string, was: unknown, is: unknown) => {
      // Most fields are unchanged, so skip them early.
      if (was === is) return;
      const within = `${field}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
      this.compare(within, fieldOf(initial, name), was, is, place);
    };
    const [was, is] = [isJsonObject(before) ? before : {}, isJsonObject(after) ? after : {}];
    for (const name of namesAfter) compareWithin(name, fieldOf(was, name), is[name]);
    for (const name of namesBefore) if (!Object.hasOwn(is, name)) compareWithin(name, was[name], undefined);
  }

  private compareInnermost(
    field: string,
    initial: unknown,
    before: unknown,
    after: unknown,
    place: number,
  ): void {
    if (isSameJson(before, after)) return;
    if (isSameJson(initial, after)) {
      this.places.delete(field);
      return;
    }
    const places = this.places.get(field);
    if (places === undefined) this.places.set(field, [place]);
    else places.push(place);
  }
}

function namesIn(value: unknown): readonly string[] {
  return isJsonObject(value) ? Object.keys(value) : [];
}

function pathOf(pointer: string): ValuePath {
  return pointer
    .split('/')
    .slice(1)
    .map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
}

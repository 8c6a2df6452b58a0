import { isJsonObject, isSameJson, memberOf, type ValuePath } from './json-value.js';

/**
 * Records which events changed which fields of a value during a fold. A list counts as one field, because removing an
 * item moves the others.
 */
export class MemberChanges {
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
  note(value: unknown, place: number): void {
    this.compare('', this.initial, this.value, value, place);
    this.value = value;
  }

  /** Returns the positions of changes, in order. @param isLastEnough whether a field needs only its last change */
  placesOf(isLastEnough: (member: string) => boolean): number[] {
    const found = new Set<number>();
    for (const [member, places] of this.places) {
      for (const place of isLastEnough(member) ? places.slice(-1) : places) found.add(place);
    }
    return [...found].sort((one, other) => one - other);
  }

  /** Returns the paths of the fields that changed most often. */
  busiest(countMax: number): ValuePath[] {
    return [...this.places]
      .sort(([, one], [, other]) => other.length - one.length)
      .slice(0, countMax)
      .map(([member]) => pathOf(member));
  }

  /** Returns the fields that differ between the current value and another one. */
  differingFrom(other: unknown): ReadonlySet<string> {
    const differing = new MemberChanges(this.value);
    differing.note(other, 0);
    return new Set(differing.places.keys());
  }

  private compare(member: string, initial: unknown, before: unknown, after: unknown, place: number): void {
    const namesAfter = namesIn(after);
    const namesBefore = namesIn(before);
    if (namesAfter.length === 0 && namesBefore.length === 0) {
      this.compareInnermost(member, initial, before, after, place);
      return;
    }
    const compareWithin = (name: string, was: unknown, is: unknown) => {
      // Most fields are unchanged, so skip them early.
      if (was === is) return;
      const within = `${member}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;
      this.compare(within, memberOf(initial, name), was, is, place);
    };
    const [was, is] = [isJsonObject(before) ? before : {}, isJsonObject(after) ? after : {}];
    for (const name of namesAfter) compareWithin(name, memberOf(was, name), is[name]);
    for (const name of namesBefore) if (!Object.hasOwn(is, name)) compareWithin(name, was[name], undefined);
  }

  private compareInnermost(
    member: string,
    initial: unknown,
    before: unknown,
    after: unknown,
    place: number,
  ): void {
    if (isSameJson(before, after)) return;
    if (isSameJson(initial, after)) {
      this.places.delete(member);
      return;
    }
    const places = this.places.get(member);
    if (places === undefined) this.places.set(member, [place]);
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

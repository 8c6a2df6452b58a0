import { isJsonObject, isSameJson, memberOf, type ValuePath } from './json-value.js';

/**
 * Which events changed which members of a value, as it was folded. Lists count as a whole: when one item goes, all
 * others move.
 */
export class MemberChanges {
  /** By JSON pointer (RFC 6901), innermost members only: the places of events, since the member was last as in the beginning. */
  private readonly places = new Map<string, number[]>();
  private readonly initial: unknown;
  private value: unknown;

  constructor(initial: unknown) {
    this.initial = initial;
    this.value = initial;
  }

  /** Takes note of what the value is after the event at this place. */
  note(value: unknown, place: number): void {
    this.compare('', this.initial, this.value, value, place);
    this.value = value;
  }

  /** In order. @param isLastEnough says of each member whether its last change is all that is asked for */
  placesOf(isLastEnough: (member: string) => boolean): number[] {
    const found = new Set<number>();
    for (const [member, places] of this.places) {
      for (const place of isLastEnough(member) ? places.slice(-1) : places) found.add(place);
    }
    return [...found].sort((one, other) => one - other);
  }

  /** Paths to those that changed most often. */
  busiest(countMax: number): ValuePath[] {
    return [...this.places]
      .sort(([, one], [, other]) => other.length - one.length)
      .slice(0, countMax)
      .map(([member]) => pathOf(member));
  }

  /** Those members that differ between the value now and another one. */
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
      // Most members stay what they were: they should cost nothing more.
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

import { isJsonObject } from '../../../model/json-value.js';
import { ownField } from '../../../model/label-maps.js';
import { isApplied, type TraitChanges, type TraitValue, withTraits } from '../traits.js';
import {
  fieldOf,
  isAboutTraits,
  type ListHistory,
  latestEventOf,
  profileStateOf,
  TRAITS_CHANGED,
} from './list-history.js';
import type { RowEvent, StoredEvent } from './list-row.js';
import { compareValue } from './profile-difference.js';
import type { ComparedRow, RowDifference } from './row-difference.js';

type Trait = [name: string, value: TraitValue | null];

export function traitsIn(event: { data: unknown } | undefined): TraitChanges {
  const traits = event && fieldOf(event, 'traits');
  // Users name the traits, and the model checks their values when they are appended.
  return isJsonObject(traits) ? (traits as TraitChanges) : {};
}

/** Whether a row's event has more than empty cells. */
export function setsTraits(event: { data: unknown }): boolean {
  return Object.values(traitsIn(event)).some((value) => value !== null);
}

/** Compares each trait by the rules for contact fields, and leaves out those for which the profile has no room. */
export function compareTraits(compared: ComparedRow, difference: RowDifference): void {
  const stated = compared.events.find(isAboutTraits);
  if (stated === undefined) return;
  const { history } = compared;
  const stored = eventsByTrait(history);
  const traits: Record<ReturnType<typeof compareTrait>, Trait[]> = {
    same: [],
    first: [],
    change: [],
    kept: [],
    stands: [],
  };
  for (const trait of Object.entries(traitsIn(stated)))
    traits[compareTrait(trait, stored.get(trait[0]) ?? [], compared)].push(trait);

  const known = profileStateOf(history.events).profile.traits ?? {};
  const fitting = withTraits(known, [...traits.change, ...traits.first]);
  const fits = (trait: Trait) => isApplied(fitting, trait);
  const surplus = [...traits.change, ...traits.first].filter((trait) => !fits(trait));
  difference.remarks.push(...surplus.map(() => 'surplus-trait' as const));
  difference.changes.push(...asEvents(traits.change.filter(fits)));
  difference.added.push(...asEvents(traits.first.filter(fits)));
  difference.kept.push(...asEvents(traits.kept));
  for (const trait of traits.stands) difference.skipped.push(['stored-value-stands', asEvents([trait])[0]!]);
  const isRepeat = traits.same.length + surplus.length === Object.keys(traitsIn(stated)).length;
  if (isRepeat && traits.same.some(([, value]) => value !== null)) difference.repeated.push(stated);
}

/**
 * Returns events for the traits that this list once stored as text, and that this import reads as numbers or dates.
 * Each has the time of the old event. A statement with that time would not work, because text wins a tie.
 */
export function rereadTraits({ events, row, history }: ComparedRow): RowEvent[] {
  const traits = traitsIn(events.find(isAboutTraits));
  const stored = eventsByTrait(history);
  const reread = [...(row.traitTexts ?? [])].flatMap(([name, text]) => {
    const event = latestEventOf(stored.get(name) ?? []);
    const value = ownField(traits, name) ?? text;
    const isText = event !== undefined && history.isOwn(event) && traitsIn(event)[name] === text;
    return isText && value !== text ? [{ trait: [name, value] as Trait, atMs: event.occurredAtMs }] : [];
  });
  return [...Map.groupBy(reread, ({ atMs }) => atMs)].flatMap(([occurredAtMs, same]) =>
    asEvents(same.map(({ trait }) => trait)).map((event) => ({ ...event, occurredAtMs })),
  );
}

/** Like `compareValue`, but returns `first` for a trait that this list adds, as when its export has gained a column. */
function compareTrait([name, value]: Trait, events: readonly StoredEvent[], compared: ComparedRow) {
  const outcome = compareValue(value, events, (event) => traitsIn(event)[name], compared);
  if (value === null || events.some((event) => compared.history.isOwn(event))) return outcome;
  const isAmongLists = outcome === 'change' && compared.onChange !== 'correct';
  return events.length === 0 || isAmongLists ? 'first' : outcome;
}

function eventsByTrait({ events }: ListHistory): Map<string, StoredEvent[]> {
  const byName = new Map<string, StoredEvent[]>();
  for (const event of events.filter(isAboutTraits)) {
    for (const name of Object.keys(traitsIn(event))) {
      if (!byName.has(name)) byName.set(name, []);
      byName.get(name)!.push(event);
    }
  }
  return byName;
}

function asEvents(traits: readonly Trait[]): RowEvent[] {
  return traits.length === 0 ? [] : [{ type: TRAITS_CHANGED, data: { traits: Object.fromEntries(traits) } }];
}

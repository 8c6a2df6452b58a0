/** A redacted value differs from its cell, so the next import of the list would take the cell for a change. */
import { isSame } from '../../../../lib/is-same.js';
import { ownField } from '../../../model/by-label.js';
import { REDACTED } from '../../../redaction.js';
import { isStatedTag } from '../tags.js';
import { isAboutProfile, isAboutTraits, type ListHistory } from './list-history.js';
import type { RowEvent, StoredEvent } from './list-row.js';
import { traitsIn } from './trait-difference.js';

/** A value of a row that no stored event has, and that would replace one from the same list. */
export interface ReplacedValue {
  /** The place of its event in the row. */
  readonly at: number;
  readonly field: string;
  readonly value: unknown;
  readonly stored: StoredEvent;
  /** Whether the list has stored another value since. */
  readonly isSuperseded: boolean;
}

type Content = Pick<RowEvent, 'type' | 'data'>;

/** The schemas of these fields refuse the default replacement. */
const UNMARKED_FIELDS = ['email', 'phone', 'address'];

/** @param isDated if so, the node decides on contact data and traits */
export function replacedValues(
  events: readonly RowEvent[],
  history: ListHistory,
  isDated: boolean,
): ReplacedValue[] {
  const kinds = ['tagged', 'note-added', ...(isDated ? [] : ['registered', 'traits-changed'])];
  return events.flatMap((event, at) => {
    if (!kinds.includes(event.type)) return [];
    const isAlike = (other: Content) => event.type === (isAboutProfile(other) ? 'registered' : other.type);
    // A row has many tags, and only the key shows which is which. A stated tag has no key, so it may be any of them.
    const mayBeTag = (other: StoredEvent) =>
      other.appendId === event.appendId || (!isDated && isStatedTag(other));
    const own = history.own.filter((other) => isAlike(other) && (event.type !== 'tagged' || mayBeTag(other)));
    return Object.entries(valuesIn(event)).flatMap(([field, value]) => {
      const isIn = (some: readonly Content[], wanted: unknown) =>
        some.some((other) => isAlike(other) && isSame(valueIn(other, field), wanted));
      if (value === null || isIn(history.events, value)) return [];
      const earlier = own.filter(
        (other) => valueIn(other, field) !== undefined && !isIn(events, valueIn(other, field)),
      );
      return (
        earlier
          .map((stored) => ({
            at,
            field,
            value,
            stored,
            isSuperseded: stored !== earlier.at(-1) && !isStatedTag(stored),
          }))
          // A trait may change with every export, which would take too many questions to the node.
          .filter((one) => !one.isSuperseded || !isAboutTraits(event) || isRedacted(one))
      );
    });
  });
}

/** Undefined if only the node can tell, because a redaction may have any replacement. */
export function isRedacted({ stored, field }: ReplacedValue): boolean | undefined {
  const isMarked = (value: unknown) => JSON.stringify(value).includes(REDACTED);
  if (isMarked(valueIn(stored, field))) return true;
  // The node knows only that the event was redacted, which a mark in another field explains.
  return isMarked(stored.data) && !UNMARKED_FIELDS.includes(field) ? false : undefined;
}

/** Returns the row's events with the stored values, so that they count as repeats. */
export function withStoredValues(
  events: readonly RowEvent[],
  redacted: readonly ReplacedValue[],
): readonly RowEvent[] {
  return redacted.reduce(
    (all, { at, field, stored }) => all.with(at, withValue(all[at]!, field, valueIn(stored, field))),
    events,
  );
}

export function withValue<Event extends Content>(event: Event, field: string, value: unknown): Event {
  const values = { ...valuesIn(event), [field]: value };
  return { ...event, data: isAboutTraits(event) ? { traits: values } : values };
}

function valuesIn(event: Content): Readonly<Record<string, unknown>> {
  return isAboutTraits(event) ? traitsIn(event) : Object(event.data);
}

function valueIn(event: Content, field: string): unknown {
  return ownField(valuesIn(event), field);
}

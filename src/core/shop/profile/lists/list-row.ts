import type { FoldedEvent } from '../../../model/aggregate.js';

/** The metadata field by which later imports recognise the events of a list. */
export const LIST_FIELD = 'list';
/** The metadata field of a registration that lists the purposes its row refused. No event type records a refusal. */
export const REFUSED_FIELD = 'refused';

export interface StoredEvent extends FoldedEvent {
  readonly appendId: string;
}

/** An event that a row states, or that follows from it. */
export interface RowEvent {
  readonly type: string;
  readonly data: unknown;
  readonly metadata?: Record<string, unknown>;
  readonly occurredAtMs?: number;
  /** The append id that is derived from the event's `key` in the mapping, if it has one. */
  readonly appendId?: string;
}

export interface ListName {
  /** The name of the mapping. */
  readonly name: string;
  /** The value of `--source`. */
  readonly source?: string;
  /** 2 or more if the customer occurred earlier in the file. Set when the row is compared. */
  repeat?: number;
  /** The value of `--as-of`. Exports with different dates are still the same list. */
  readonly asOfMs?: number;
}

/** What a row of a customer list says besides its events. */
export interface ListRow {
  readonly list: ListName;
  /** The metadata of the mapping, without `list`. */
  readonly metadata: Readonly<Record<string, unknown>>;
  /** For each event of the row but its traits, the append id derived from its key. */
  readonly appendIds: readonly string[];
  /** Purposes without consent: the cell is empty (`blank`), says that no answer was given (`unasked`), or has another text (`no`). */
  readonly refusals: ReadonlyMap<string, 'no' | 'unasked' | 'blank'>;
  /** By purpose: when the customer said no, if the row has the date of the answer. */
  readonly refusedAtMs: ReadonlyMap<string, number>;
  /** Parts of the profile whose columns exist but are empty. */
  readonly blanks: readonly ('phone' | 'address')[];
  /** Whether the column of the email address exists but is empty. */
  readonly lacksEmail?: boolean;
  /** The profile fields whose cells are missing because the row is too short. They change no stored value. */
  readonly truncated: readonly string[];
  /** Whether the file has a column for the street. Without one, it cannot say that the street is gone. */
  readonly hasStreetColumn: boolean;
  /** Whether the row names all tags that the list gives the customer. */
  readonly hasAllTags: boolean;
  /** By trait: the text of a cell that was read as a number or a date. */
  readonly traitTexts?: ReadonlyMap<string, string>;
  /** Whether a stored event has an append id that this mapping derives from its keys. */
  hasKeyOf(event: StoredEvent): boolean;
}

import type { RecordedEvent } from '../../../../client/types.js';

/** The metadata field by which later imports recognise the events of a list. */
export const LIST_FIELD = 'list';
/** The metadata field of a registration that lists the purposes its row refused. No event type records a refusal. */
export const REFUSED_FIELD = 'refused';

export interface ListName {
  /** The name of the mapping. */
  readonly name: string;
  /** The value of `--source`. */
  readonly source?: string;
  /** 2 or more if the customer occurred earlier in the file. Set when the row is compared. */
  repeat?: number;
}

/** What a row of a customer list says besides its events. */
export interface ListRow {
  readonly list: ListName;
  /** The metadata of the mapping, without `list`. */
  readonly metadata: Readonly<Record<string, unknown>>;
  /** For each event of the row, the append id derived from its key. */
  readonly appendIds: readonly string[];
  /** Purposes without consent: the cell has something other than a yes (`no`), or is empty (`blank`). */
  readonly refusals: ReadonlyMap<string, 'no' | 'blank'>;
  /** Parts of the profile whose columns exist but are empty. */
  readonly blanks: readonly ('phone' | 'address')[];
  /** Whether the row names all tags that the list gives the customer. */
  readonly hasAllTags: boolean;
  /** Whether an event was stored under one of the mapping's keys. */
  hasKeyOf(event: RecordedEvent): boolean;
}

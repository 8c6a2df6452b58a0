import type { z } from 'zod';
import type { Names } from '../columns.js';
import type { KeyedEvent } from '../keyed-event.js';
import type { MappedRecord } from '../mapped-record.js';
import type { MAPPING } from '../mapping.js';

/** A mapping that is chosen automatically when a file has the columns in `recognisedBy`. */
export type ReadyMapping = z.input<typeof MAPPING> &
  VendorHooks & { readonly recognisedBy: readonly Names[] };

/** The code and data that a ready mapping can have in addition to the mapping language. */
export interface VendorHooks {
  /** Returns the object to read in place of a JSON record, if there is one. */
  unwrap?(object: object): object | undefined;
  /**
   * Returns the reason to skip a record, as a phrase that follows "3 rows", such as `with a test order`. @throws
   * BadLine
   */
  reasonToLeaveOut?(record: MappedRecord): string | undefined;
  /**
   * For each consent column, the expected answers other than "no", normalised by `plainWord`. Any other answer causes a
   * warning.
   */
  readonly consentWords?: Readonly<Record<string, readonly string[]>>;
  /**
   * Patterns for the columns that the summary does not list as unused. They look like money, a status or a consent, but
   * change none, as with a subtotal. A header is matched in lower case, with single spaces between its words.
   */
  readonly unneededColumns?: readonly string[];
  readonly sales?: SalesReader;
}

/** Derives the money events of a shop's records from statuses and balances, which a mapping cannot express. */
export interface SalesReader {
  /** Returns the events that come after the ones that the mapping describes. @throws BadLine */
  eventsOf(record: MappedRecord): KeyedEvent[];
  /** Whether a row describes a refund of the order. Its dates are then the refund's, and not the order's. */
  isRefundRow?(row: MappedRecord): boolean;
  /** The customer id that the shop gives to all guests. */
  readonly guestId?: string;
  /** The columns with amounts, from which the file's decimal sign is inferred. */
  readonly amounts: readonly string[];
  /** The columns with dates, from which the order of day and month is inferred. The first has the time of the sale. */
  readonly dates: readonly string[];
  /**
   * The columns that describe the whole order. Rows that are not adjacent and differ here are two versions of the
   * order.
   */
  readonly orderColumns?: readonly string[];
  /** Matches numbered columns like `line_item_1`, which the reader uses although the mapping does not list them. */
  readonly numberedColumns?: RegExp;
  /** The columns that describe an item. */
  readonly lines?: readonly string[];
}

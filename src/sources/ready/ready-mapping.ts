import type { z } from 'zod';
import type { Names } from '../columns.js';
import type { KeyedEvent } from '../keyed-event.js';
import type { MappedRecord } from '../mapped-record.js';
import type { MAPPING } from '../mapping.js';

/** A mapping that is chosen automatically when a file has the columns in `recognisedBy`. */
export type ReadyMapping = z.input<typeof MAPPING> &
  VendorRules & { readonly recognisedBy: readonly Names[] };

/** What a ready mapping knows beyond the mapping language. */
export interface VendorRules {
  /** Returns the object to read in place of a JSON record, if there is one. */
  unwrap?(object: object): object | undefined;
  /** Says why a record is not of the mapping's kind, in words that read well after "3 rows". @throws BadLine */
  reasonToLeaveOut?(record: MappedRecord): string | undefined;
  /** For each column about consent, the known answers besides no, in the form of `plainWord`. */
  readonly consentWords?: Readonly<Record<string, readonly string[]>>;
  readonly sales?: SalesReader;
}

/** Derives the money events of a shop's records from statuses and balances, which a mapping cannot express. */
export interface SalesReader {
  /** Returns the events that come after the ones that the mapping describes. @throws BadLine */
  eventsOf(record: MappedRecord): KeyedEvent[];
  /** Whether a row is a refund of the order with its number. Its dates are then not those of the order. */
  isRefundRow?(row: MappedRecord): boolean;
  /** The customer id that the shop gives to all guests. */
  readonly guestId?: string;
  /** The columns that show how the file writes amounts. */
  readonly amounts: readonly string[];
  /** The columns that show how the file writes dates. */
  readonly dates: readonly string[];
  /** The columns that describe the order as a whole. Distant rows that differ here are two versions of it. */
  readonly facts?: readonly string[];
  /** Matches the columns that it reads besides the mapping's own. */
  readonly numberedColumns?: RegExp;
  /** The columns that describe an item. */
  readonly lines?: readonly string[];
}

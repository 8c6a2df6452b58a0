import type { z } from 'zod';
import type { Names } from '../../table/columns.js';
import type { KeyedEvent } from '../keyed-event.js';
import type { MappedRecord } from '../mapped-record.js';
import type { MAPPING } from '../mapping.js';

/** A mapping that is chosen by itself when a file has these of its columns. */
export type ReadyMapping = z.input<typeof MAPPING> & {
  readonly recognisedBy: readonly Names[];
  readonly sales?: SalesReader;
};

/** The money of a shop's records follows from statuses and balances, which takes code. */
export interface SalesReader {
  /** They follow the events that the mapping describes. @throws BadLine */
  eventsOf(record: MappedRecord): KeyedEvent[];
  /** Why a record is no sale; it reads well after "3 rows". @throws BadLine */
  reasonToLeaveOut?(record: MappedRecord): string | undefined;
  /** The object that a JSON record stands for, if not itself. */
  unwrap?(object: object): object | undefined;
  /** The customer id that the shop gives to all guests. */
  readonly guestId?: string;
  /** The columns that show how the file writes amounts. */
  readonly amounts: readonly string[];
  /** The columns that show how the file writes dates. */
  readonly dates: readonly string[];
  /** The columns that describe the order as a whole. Distant rows that differ here are two versions of it. */
  readonly facts?: readonly string[];
  /** Columns that it reads besides those of the mapping. */
  readonly numberedColumns?: RegExp;
  /** The columns that describe an item. */
  readonly lines?: readonly string[];
}

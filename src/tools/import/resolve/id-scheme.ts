import type { RingfoldError } from '../../../core/errors.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Evidence, ResolvedRecord } from './candidate-customers.js';
import type { PersonRecord } from './person-record.js';
import type { Clearance } from './suppressions.js';

/** The part of the resolve stage that finds customers and gives new ones their ids: `OpaqueIds` or `GivenIds`. */
export interface IdScheme<Item extends PersonRecord = PersonRecord> {
  /** Whether a customer must be chosen for this append. If not, it keeps the customer id of its line. */
  appliesTo(append: NumberedAppend): boolean;
  /** Finds the stored customers that each record may belong to. It stores nothing. */
  lookUp(window: readonly NumberedAppend[][]): Promise<Candidates<Item>>;
  /**
   * Claims identifiers for the chosen customers, and returns an outcome for each accepted record. The list ends early
   * if the node refuses a record and that stops the import.
   * @param all includes the rejected records, because an accepted one may have joined a customer that they introduced
   */
  assign(accepted: readonly ResolvedRecord<Item>[], all: readonly ResolvedRecord<Item>[]): Promise<Outcome[]>;
}

/** The records of a window in file order, and the evidence for each at the same index. */
export interface Candidates<Item extends PersonRecord = PersonRecord> {
  readonly records: readonly Item[];
  readonly evidence: readonly Evidence[];
}

/** The appends of a record with their final customer id. */
export interface AssignedRecord {
  readonly appends: readonly NumberedAppend[];
  /** Set if `identify` has accepted the record, so that it needs no further check for a removed person. */
  readonly clearance?: Clearance;
}

/** A record is either assigned to a customer, or dropped because its person was removed, or a bad line. */
export type Outcome = AssignedRecord | 'suppressed' | RingfoldError;

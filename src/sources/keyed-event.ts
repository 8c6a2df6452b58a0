import { BadLine } from './bad-line.js';
import type { MappedRecord } from './mapped-record.js';

/** An event with the key that identifies it across imports. */
export interface KeyedEvent {
  type: string;
  data: unknown;
  occurredAt?: Date;
  metadata?: Record<string, unknown>;
  readonly key: string;
  /** Returns the data that earlier versions made from the same record, or undefined if they could not. */
  readonly formerData?: () => unknown;
  /** The shop's internal id of an order. Only the ledger stores it, so that the line itself stays as earlier releases sent it. */
  readonly internalId?: string;
  /** When the record was true, if it is an entry of a log. A file's date cannot make it later. */
  readonly statedAtMs?: number;
  /** The event types that the record says nothing about. A dated record denies the others that it lacks. */
  readonly silentOn?: readonly string[];
}

/** Returns the types of a record's events, and the types that it says nothing about. */
export function undeniedTypesOf(events: readonly KeyedEvent[]): string[] {
  return events.flatMap(({ type, silentOn = [] }) => [type, ...silentOn]);
}

/** The code in a column that identifies an event. @throws BadLine if there is none */
export function keyPart(record: MappedRecord, name: string): string {
  const code = record.code(name);
  if (code === '') throw new BadLine(`its column "${name}" is empty, which should tell it from others`);
  return code;
}

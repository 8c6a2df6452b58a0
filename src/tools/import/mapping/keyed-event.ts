import type { NewEvent } from '../../../client/types.js';
import { BadLine, type ImportedAppend } from '../imported-append.js';
import type { MappedRecord } from './mapped-record.js';

/** An event with the key that identifies it across imports. */
export interface KeyedEvent extends NewEvent {
  readonly key: string;
  readonly formerData?: ImportedAppend['formerData'];
}

/** The code in a column that identifies an event. @throws BadLine if there is none */
export function keyPart(record: MappedRecord, name: string): string {
  const code = record.code(name);
  if (code === '') throw new BadLine(`its column "${name}" is empty, which should tell it from others`);
  return code;
}

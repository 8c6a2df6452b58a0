import { checkCustomerId, checkValueName } from '../../core/check-names.js';
import type * as domain from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import {
  checkArray,
  checkFieldNames,
  checkOptionNames,
  checkText,
  invalid,
  revisionNumber,
  shown,
} from '../check-arguments.js';
import type { CustomerChanges, ExpectedVersion, ValueChange } from '../value-types.js';
import { appendIdBytes, streamEvents } from './append-request.js';
import { jsonBytes } from './json-bytes.js';

const PUT_FIELDS = ['name', 'value', 'expected', 'ttlMs'];
const DELETE_FIELDS = ['name', 'delete', 'expected'];

/** Builds a write's request, which always has an append id. @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function writeRequest(
  customerId: string,
  changes: CustomerChanges,
  appendId: string | undefined,
): domain.WriteRequest {
  checkText(customerId, 'the customer id');
  checkCustomerId(customerId);
  checkOptionNames(changes, ['appends', 'values']);
  const { appends = [], values = [] } = changes;
  checkArray(appends, 'appends');
  checkArray(values, 'values');
  if (appends.length + values.length === 0)
    throw invalid('there is nothing to write: give `appends`, `values` or both');
  return {
    customerId,
    appendId: appendIdBytes(appendId),
    streams: Array.from(appends, (append, at) => {
      if (typeof append !== 'object' || append === null)
        throw invalid(`appends[${at}] must be an object like { events }, not ${shown(append)}`);
      checkFieldNames(append, ['events', 'aggregate', 'expected'], `appends[${at}]`);
      return streamEvents(append);
    }),
    values: Array.from(values, (value, at) => valueChange(value, `values[${at}]`)),
  };
}

/** @param place names the argument in errors */
export function valueChange(change: ValueChange, place: string): domain.ValueChange {
  if (typeof change !== 'object' || change === null)
    throw invalid(`${place} must be an object like { name, value }, not ${shown(change)}`);
  checkFieldNames(change, 'delete' in change ? DELETE_FIELDS : PUT_FIELDS, place);
  checkText(change.name, 'the name of a value');
  checkValueName(change.name);
  const { name, expected } = change;
  const expectation = expected === undefined ? {} : { expectedVersion: expectedVersion(expected) };
  if ('delete' in change) {
    if (change.delete !== true) throw invalid(`${place}.delete must be true, not ${shown(change.delete)}`);
    return { name, ttlMs: 0, ...expectation };
  }
  if (!('value' in change)) throw invalid(`${place} must have a value, or delete: true`);
  return { name, value: valueBytes(name, change.value), ttlMs: ttlMs(change.ttlMs), ...expectation };
}

function expectedVersion(expected: ExpectedVersion): number {
  if (expected === 'absent') return 0;
  if (typeof expected === 'string')
    throw invalid(`expected must be 'absent' or a version, not ${shown(expected)}`);
  return revisionNumber(expected, 'expected');
}

function ttlMs(ttlMs: number | undefined): number {
  if (ttlMs === undefined) return 0;
  if (Number.isInteger(ttlMs) && ttlMs > 0 && ttlMs <= LIMITS.valueTtlMsMax) return ttlMs;
  throw invalid(
    `ttlMs must be a whole number from 1 to ${LIMITS.valueTtlMsMax}, not ${shown(ttlMs)}; leave it out for a value that stays`,
  );
}

function valueBytes(name: string, value: unknown): Uint8Array {
  try {
    return jsonBytes(value, `the value ${shown(name)}`);
  } catch (thrown) {
    // `jsonBytes` throws INVALID_EVENT, which does not fit a value.
    const { message, details } = RingfoldError.from(thrown);
    throw new RingfoldError('INVALID_ARGUMENT', message, { details, cause: thrown });
  }
}

/**
 * A value is a named byte string of a customer, without a history. The customer's row lists the names and versions, and
 * each value's bytes have a row of their own. Both change in one batch.
 *
 * Versions only grow, even across a deletion (`value-versions.ts`). A value expires by a log entry (`expiry-job.ts`),
 * so all replicas agree on whether it exists.
 */

import { decodeCustomerRecord, decodeStoredValue } from '../../codec/rows.js';
import type { CustomerValue, GetValuesRequest, ValueChange } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { CustomerRecord, StoredValue, ValueHead } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { byName } from '../../lib/collections/by-name.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import type { RowReader } from '../rows/row-reader.js';

/** Values that one read fetches at a time from a remote store. Their sizes are unknown until then. */
const FETCHED_VALUES_MAX = 16;

/** Whether the customer stays within the limit on values, or at least has no more than before. */
export function hasValueRoom(customer: CustomerRecord | undefined, changes: readonly ValueChange[]): boolean {
  const names = new Set(customer?.values.map(({ name }) => name));
  for (const { name, value } of changes) {
    if (value === undefined) names.delete(name);
    else names.add(name);
  }
  return names.size <= Math.max(LIMITS.valuesPerCustomerMax, customer?.values.length ?? 0);
}

export function tooManyValues(customerId: string): RingfoldError {
  const message =
    `customer ${JSON.stringify(customerId)} would have more than ${LIMITS.valuesPerCustomerMax} values; delete some, or ` +
    'put several things into one value';
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

/**
 * The customer's values as they were at one moment, by name. Undefined if a batch has overwritten one and is not
 * published yet. Call it again after that.
 *
 * @throws STORAGE_DAMAGED when a row is missing, REQUEST_TOO_LARGE when they do not fit an answer
 */
export function readValues(
  source: RowReader,
  address: CustomerAddress,
  { names, namesOnly }: Pick<GetValuesRequest, 'names' | 'namesOnly'>,
): CustomerValue[] | undefined {
  const record = source.customer(address);
  const values: CustomerValue[] = [];
  let sizeBytes = 0;
  for (const { name, version, expiresAtMs } of askedHeads(record, names)) {
    const stored = namesOnly ? undefined : storedValue(source, address, name);
    if (!namesOnly && stored?.version !== version) {
      if (hasNewer(source, address, record!)) return undefined;
      throw valueLost(source, address);
    }
    const value = stored?.value ?? NO_BYTES;
    sizeBytes += value.length;
    if (values.length > 0 && sizeBytes > LIMITS.valuesAnswerBytesMax) throw tooLarge();
    values.push({ name, value, version, expiresAtMs });
  }
  return values.sort(byName);
}

/** Prefetches the rows that `readValues` reads. It stops soon after it has enough values to fill an answer. */
export function expectValues(
  source: RowReader,
  address: CustomerAddress,
  names: readonly string[],
  hold: RowHold,
): void {
  const heads = askedHeads(source.customer(address), names);
  let [missingCount, sizeBytes] = [0, 0];
  for (const { name } of heads) {
    const key = source.keys.value(address, name);
    if (!hold.add(key)) missingCount++;
    else if (heads.length > FETCHED_VALUES_MAX) sizeBytes += source.get(key)?.length ?? 0;
    if (missingCount === FETCHED_VALUES_MAX || sizeBytes > LIMITS.valuesAnswerBytesMax) return;
  }
}

/** @param names empty for all */
function askedHeads(record: CustomerRecord | undefined, names: readonly string[]): ValueHead[] {
  return (record?.values ?? []).filter(({ name }) => names.length === 0 || names.includes(name));
}

function storedValue(source: RowReader, address: CustomerAddress, name: string): StoredValue | undefined {
  const row = source.get(source.keys.value(address, name));
  return row === undefined ? undefined : decodeStoredValue(row);
}

/**
 * Whether the store has newer values than `record` lists. Every change of a value changes the customer's row as well,
 * in the same batch.
 */
function hasNewer(source: RowReader, address: CustomerAddress, record: CustomerRecord): boolean {
  const row = source.get(source.keys.customer(address));
  const versions = (values: CustomerRecord['values']) =>
    values.map(({ name, version }) => `${version} ${name}`).join('\n');
  return row === undefined || versions(decodeCustomerRecord(row).values) !== versions(record.values);
}

function valueLost({ keys }: RowReader, { hash }: CustomerAddress): RingfoldError {
  const message = `a value row of a customer with hash ${hash} is missing, or is an older one, in slot ${keys.slot}`;
  return new RingfoldError('STORAGE_DAMAGED', message);
}

function tooLarge(): RingfoldError {
  const message =
    `the customer's values have more than the ${LIMITS.valuesAnswerBytesMax} bytes that fit an answer; ask for some of ` +
    'them by name, or for the names only';
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

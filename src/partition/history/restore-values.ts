import type { CustomerHistory, CustomerValue } from '../../core/customer-store.js';
import type { AppendEntry } from '../../core/stream/log-entry.js';
import { type CustomerRecord, removedValueVersion, type Tombstone } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { type CustomerAddress, customerAddress } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import type { RestoredCounts, RestoreOptions } from './restore-history.js';

/**
 * Restores exported values. It skips a name that the customer already has. Unless `revivesValues` is set, it also skips
 * values that were removed or deleted since the export.
 * @throws what proposing fails with
 */
export async function restoreValues(
  { customerId, customerHash, values = [], revivesValues = false, notRemovedAfter }: CustomerHistory,
  options: RestoreOptions,
): Promise<Partial<RestoredCounts>> {
  if (values.length === 0) return {};
  const { copy, context } = options;
  const rows = copy.customers;
  const address = customerAddress('', customerId, customerHash);
  const propose = (entry: AppendEntry) => copy.log.propose(entry, context);
  const result = { values: 0, repeatedValues: 0, removedValues: 0, index: 0 };
  await copy.readIndex();
  const tombstone = () => withRows(copy, () => rows.latestTombstone(address));
  const before = await tombstone();
  for (const value of values) {
    if (!revivesValues && isRemoved(value, await withRows(copy, () => rows.latest(address)), before)) {
      result.removedValues++;
      continue;
    }
    const outcome = await propose({ ...entryOf(address, value, revivesValues, options), notRemovedAfter });
    if (outcome.kind === 'refused' && outcome.error.code !== 'REVISION_CONFLICT') throw outcome.error;
    if (outcome.kind !== 'appended' || outcome.repeated) {
      result.repeatedValues++;
      continue;
    }
    result.index = outcome.index;
    await copy.readIndex();
    // A removal may have come between the check and the value.
    if ((await tombstone())?.customerRemovedIndex === before?.customerRemovedIndex) {
      result.values++;
      continue;
    }
    const deletion = {
      name: value.name,
      value: undefined,
      expectedVersion: outcome.valueVersion,
      expiresAtMs: 0,
    };
    await propose({
      ...entryOf(address, value, revivesValues, options),
      appendId: NO_BYTES,
      restoredVersion: undefined,
      values: [deletion],
    });
    result.removedValues++;
  }
  return result;
}

/** If the customer has come back since its removal, only values from before the removal count as removed. */
function isRemoved(
  { version }: CustomerValue,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): boolean {
  const removedVersion = removedValueVersion(tombstone);
  return removedVersion > 0 && (customer === undefined || version <= removedVersion);
}

/**
 * Builds the entry that restores a value. Unless `revivesValues` is set, the append id is the same each time, so a
 * value that was deleted after one import does not return with the next.
 */
function entryOf(
  { space, customerId }: CustomerAddress,
  { name, value, version, expiresAtMs }: CustomerValue,
  revivesValues: boolean,
  { copy, stampedAtMs, context: { principal } }: RestoreOptions,
): AppendEntry {
  const appendId = revivesValues
    ? NO_BYTES
    : copy.customers.furtherAppendId(value, `restored ${version} ${name}`);
  return {
    kind: 'append',
    space,
    customerId,
    stampedAtMs,
    actor: principal,
    isStamped: true,
    streams: [],
    // The original request is unknown, so it has no digest.
    appendId,
    requestDigest: NO_BYTES,
    values: [{ name, value, expectedVersion: 0, expiresAtMs }],
    ...(version > 0 && { restoredVersion: version }),
  };
}

import type { CustomerValue } from '../../core/customer-store.js';
import type { AppendEntry } from '../../core/stream/log-entry.js';
import { type CustomerRecord, removedValueVersion, type Tombstone } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/bytes.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import type { CustomerAddress } from '../rows/keys.js';
import type { Outcome } from '../write/outcome.js';

export interface RestoreValuesOptions {
  rows: CustomerRows;
  stampedAtMs: number;
  principal: string;
  /** All members know entries in which values keep their versions. */
  keepsVersions: boolean;
  /** Also put back what was deleted or removed here. */
  revivesValues: boolean;
  propose: (entry: AppendEntry) => Promise<Outcome>;
  /** Resolves when all that was committed before the call can be seen. */
  caughtUp: () => Promise<unknown>;
}

/**
 * Puts values back that were exported, where there are none of their names. What was removed or deleted since the copy was
 * made does not come back, unless `revivesValues` is set.
 *
 * @throws what proposing fails with
 */
export async function restoreValues(
  address: CustomerAddress,
  values: readonly CustomerValue[],
  options: RestoreValuesOptions,
): Promise<{ values: number; repeatedValues: number; removedValues: number; index: number }> {
  const { rows, propose, caughtUp } = options;
  const result = { values: 0, repeatedValues: 0, removedValues: 0, index: 0 };
  await caughtUp();
  const before = rows.latestTombstone(address);
  for (const value of values) {
    if (!options.revivesValues && isRemoved(value, rows.latest(address), before)) {
      result.removedValues++;
      continue;
    }
    const outcome = await propose(entryOf(address, value, options));
    if (outcome.kind === 'refused' && outcome.error.code !== 'REVISION_CONFLICT') throw outcome.error;
    if (outcome.kind !== 'appended' || outcome.repeated) {
      result.repeatedValues++;
      continue;
    }
    result.index = outcome.index;
    await caughtUp();
    // A removal may have come between the look and the value.
    if (rows.latestTombstone(address)?.customerRemovedIndex === before?.customerRemovedIndex) {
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
      ...entryOf(address, value, options),
      appendId: NO_BYTES,
      restoredVersion: undefined,
      values: [deletion],
    });
    result.removedValues++;
  }
  return result;
}

/** Of a customer that has come back since, what is older than the removal. */
function isRemoved(
  { version }: CustomerValue,
  customer: CustomerRecord | undefined,
  tombstone: Tombstone | undefined,
): boolean {
  const removedVersion = removedValueVersion(tombstone);
  return removedVersion > 0 && (customer === undefined || version <= removedVersion);
}

/** With the same append id each time: what was deleted after a restoration does not come back by the next one. */
function entryOf(
  { space, customerId }: CustomerAddress,
  { name, value, version, expiresAtMs }: CustomerValue,
  { rows, stampedAtMs, principal, keepsVersions, revivesValues }: RestoreValuesOptions,
): AppendEntry {
  const appendId = revivesValues ? NO_BYTES : rows.furtherAppendId(value, `restored ${version} ${name}`);
  return {
    ...{ kind: 'append', space, customerId, stampedAtMs, actor: principal, isStamped: true, streams: [] },
    // What the caller had sent is not known.
    ...{ appendId, requestDigest: NO_BYTES },
    values: [{ name, value, expectedVersion: 0, expiresAtMs }],
    ...(keepsVersions && version > 0 && { restoredVersion: version }),
  };
}

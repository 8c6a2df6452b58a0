/** When a person of the list was last active: the time of the latest `activity` event of its customers. */

import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import type { Model } from '../../core/model/model.js';
import type { ActivityState } from '../../core/shop/activity.js';
import type { ListedPerson } from '../../core/shop/person-directory.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { momentText } from '../../lib/time/moment.js';
import type { Reading } from '../base/reading/reading.js';

/**
 * Reads a row, and adds `lastSeenAt`. It checks no right: the row of `listPersons` in the table of calls does.
 * @param readRow must use the same reading, which must not have read its customers yet
 */
export async function withLastSeen(
  { aggregates }: Model,
  reading: Reading,
  readRow: () => Promise<ListedPerson | undefined>,
): Promise<ListedPerson | undefined> {
  if (!aggregates.some((one) => one.type === ACTIVITY && hasBuiltInFields(one))) return await readRow();
  // Fetch the state of `activity` with the calls that the row needs anyway, which saves a call for each customer.
  reading.alwaysWantState(ACTIVITY);
  const row = await readRow();
  if (row === undefined || row.unreadable) return row;
  const times = await Promise.all(row.customerIds.map((id) => lastActiveAtMs(id, reading)));
  const known = times.filter((atMs) => atMs !== null);
  return known.length === 0 ? row : { ...row, lastSeenAt: momentText(Math.max(...known)) };
}

/**
 * Returns the time of one customer's latest activity, from its state. Reading the person's merged activity instead
 * could need all its events.
 */
async function lastActiveAtMs(customerId: string, reading: Reading): Promise<number | null> {
  const request = { customerId, aggregateType: ACTIVITY, sessionToken: '' };
  const found = await reading.get({ ...request, consistency: 'linearizable' });
  // While a new model is rolled out, the owner may have replaced the aggregate.
  if (found.status !== 'found' || !hasBuiltInFields(found)) return null;
  return parseJsonBytes<ActivityState>(found.state).lastAtMs;
}

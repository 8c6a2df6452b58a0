/** Refuses the tables of sales to a masked account whose events lack something that the ledger reads. */
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import { BOOKKEEPING_FIELD, PARTIAL } from '../../core/shop/sales/bookkeeping.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import { quoted } from './parse-sql.js';
import type { Workspace } from './update-context.js';

const IS_SALE = `aggregate = '${CUSTOMER}' and type in (${SALE_EVENTS.map(quoted).join(', ')})`;
const BOOKKEEPING = `(metadata ->> '${BOOKKEEPING_FIELD}')`;

/**
 * Call it in the update's transaction, so that a mirror does not keep such events. It checks the events and not the
 * node, because a load may continue on another one.
 * @throws PERMISSION_DENIED if a node of the previous release has sent a touched event
 */
export async function checkHasBookkeeping(work: Workspace, account: string): Promise<void> {
  const rows = await work.rows(
    `select 1 from touched_events where ${IS_SALE} and ${BOOKKEEPING} is null limit 1`,
  );
  if (rows.length === 0) return;
  throw refusal(
    account,
    'the node runs the previous release, whose masks hide what they need',
    'Upgrade the node',
  );
}

/** Returns the error to throw after the update, so that a mirror still loses erased data. */
export async function partialSaleError(work: Workspace, account: string): Promise<RingfoldError | undefined> {
  const [row] = await work.rows<[string, bigint, bigint]>(`
    select customer_id, revision, count(*) over () from events
    where ${IS_SALE} and ${BOOKKEEPING} = '${PARTIAL}' order by customer_id, revision limit 1`);
  if (row === undefined) return undefined;
  const [customerId, revision, count] = row;
  const events = `revision ${revision} of ${JSON.stringify(customerId)}${count > 1n ? `, and in ${count - 1n} more` : ''}`;
  return refusal(
    account,
    `masks hide what they need in ${events}`,
    "Redact the text that stands for an id in the event's metadata, unmask the model's order ids and amounts",
  );
}

function refusal(account: string, reason: string, remedy: string): RingfoldError {
  const message = `orders, order_items and payments could have wrong sums, because ${reason}\n${remedy}, or use an account that is not masked`;
  return new RingfoldError('PERMISSION_DENIED', message, { details: { account, right: '--unmasked' } });
}

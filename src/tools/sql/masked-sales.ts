/** Refuses the tables of sales to a masked account whose events lack something that the ledger reads. */
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import { BOOKKEEPING_FIELD, PARTIAL } from '../../core/shop/sales/bookkeeping.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import { quoted } from './parse-sql.js';
import type { Workspace } from './update-context.js';

const IS_SALE = `aggregate = '${CUSTOMER}' and type in (${SALE_EVENTS.map(quoted).join(', ')})`;
const BOOKKEEPING = `(metadata ->> '${BOOKKEEPING_FIELD}')`;

/** Returns the error to throw after the update, so that a mirror still loses erased data. */
export async function partialSaleError(work: Workspace, account: string): Promise<RingfoldError | undefined> {
  const [row] = await work.rows<[string, bigint, bigint]>(`
    select customer_id, revision, count(*) over () from events
    where ${IS_SALE} and ${BOOKKEEPING} = '${PARTIAL}' order by customer_id, revision limit 1`);
  if (row === undefined) return undefined;
  const [customerId, revision, count] = row;
  const events = `revision ${revision} of ${JSON.stringify(customerId)}${count > 1n ? `, and in ${count - 1n} more` : ''}`;
  const message =
    `orders, order_items and payments could have wrong sums, because masks hide what they need in ${events}\n` +
    "Redact the text that stands for an id in the event's metadata, unmask the model's order ids and amounts, " +
    'or use an account that is not masked';
  return new RingfoldError('PERMISSION_DENIED', message, { details: { account, right: '--unmasked' } });
}

import type { Person } from '../../client/people-types.js';
import type { ReadableModel } from '../../client/types.js';
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import { IDENTITY_AGGREGATE } from '../../core/reserved-names.js';
import { hasOnlyContact } from '../../core/shop/provisional-link-evidence.js';
import { batchesOf } from '../../lib/async/batches.js';
import { counted } from '../../lib/text/printable.js';
import { quoted } from './parse-sql.js';
import { jsonText, type Workspace } from './update-context.js';

/** A node merges only a few histories at once, and further lookups wait. */
const LOOKUPS_AT_ONCE_MAX = 100;

const WITH_FELLOWS = `
  insert into touched select customer_id from ringfold_sync.links where person_id in (
    select person_id from ringfold_sync.links where customer_id in (from touched))`;

/**
 * Brings `ringfold_sync.links` up to date, which has a row for each linked customer. The temporary table `touched` then
 * has the customers whose rows must be derived again: whole persons, both as they were and as they are.
 */
export async function loadPersons(work: Workspace, model: ReadableModel): Promise<void> {
  await work.run(`
    create or replace temp table touched as
      select distinct customer_id from changed where aggregate in ('${CUSTOMER}', '${IDENTITY_AGGREGATE}');
    create or replace temp table members (customer_id VARCHAR, person_id VARCHAR, consents VARCHAR, traits VARCHAR, contact VARCHAR, has_only_contact VARCHAR);
    ${WITH_FELLOWS}`);
  const linked = `
    select customer_id from changed where aggregate = '${IDENTITY_AGGREGATE}'
    union select customer_id from ringfold_sync.links where customer_id in (from touched)`;
  let count = 0;
  for await (const page of work.pages<[string]>(linked)) {
    const found = await membersAmong(work, page);
    const rows: [customerId: string, ...(string | null)[]][] = [];
    for (const batch of batchesOf(page, LOOKUPS_AT_ONCE_MAX)) {
      const ids = batch.flatMap(([id]) => (found.has(id) ? [] : id));
      for (const person of await Promise.all(ids.map((id) => lookUp(work, model, id)))) {
        if (person === undefined || person.customers.length < 2) continue;
        const { consents, profile } = Object(person.state);
        const contact = { email: profile?.email, phone: profile?.phone };
        const shared = [consents, profile?.traits, contact].map((value) =>
          value === undefined ? null : jsonText(value),
        );
        for (const customer of person.customers) {
          const { customerId } = customer;
          if (found.has(customerId)) continue;
          found.add(customerId);
          const links =
            customer.kind === 'anonymous'
              ? []
              : person.links.filter(({ customerIds }) => customerIds.includes(customerId));
          rows.push([customerId, person.id, ...shared, String(hasOnlyContact(customer, links))]);
        }
      }
    }
    // A link that was made during the load can bring back a customer of an earlier page.
    const repeated = await membersAmong(work, rows);
    const added = rows.filter(([customerId]) => !repeated.has(customerId));
    await work.insert('members', added);
    count += added.length;
    work.source.report(counted(count, 'linked customer'));
  }
  await work.run(`
    delete from ringfold_sync.links where customer_id in (from touched union select customer_id from members);
    insert into ringfold_sync.links from members;
    insert into touched select customer_id from members;
    ${WITH_FELLOWS}`);
}

/**
 * Returns the customers of these rows that the temporary table `members` has already. A set of all members would grow
 * in the heap, where DuckDB's memory limit does not apply.
 */
async function membersAmong(
  work: Workspace,
  rows: readonly (readonly [customerId: string, ...unknown[]])[],
): Promise<Set<string>> {
  const ids = quoted(jsonText(rows.map(([customerId]) => customerId)));
  const members = await work.rows<[string]>(
    `select customer_id from members where customer_id in (select unnest(from_json(${ids}, '["VARCHAR"]')))`,
  );
  return new Set(members.flat());
}

/**
 * Looks up a customer's person. If its `customer` events cannot be merged, asks for another aggregate, and returns the
 * linked customers without a state.
 */
async function lookUp(
  work: Workspace,
  model: ReadableModel,
  customerId: string,
): Promise<Person | undefined> {
  const { client } = work.source;
  try {
    return await client.person(customerId, work.lookupOptions);
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code !== 'REQUEST_TOO_LARGE' && error.code !== 'FOLD_FAILED') throw thrown;
    for (const { type: aggregate } of model.aggregates.filter(({ type }) => type !== CUSTOMER)) {
      const person = await client
        .person(customerId, { ...work.lookupOptions, aggregate })
        .catch(() => undefined);
      if (person !== undefined) return { ...person, state: undefined };
    }
    const message = `the person of customer ${JSON.stringify(customerId)} cannot be read: ${error.message}`;
    throw new RingfoldError(error.code, message, { cause: error });
  }
}

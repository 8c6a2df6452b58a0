import type { Workspace } from './workspace.js';

const STATE = JSON.stringify({
  profile: {
    name: 'VARCHAR',
    email: 'VARCHAR',
    phone: 'VARCHAR',
    address: { city: 'VARCHAR', postalCode: 'VARCHAR', country: 'VARCHAR' },
  },
  registeredAtMs: 'BIGINT',
  closed: { atMs: 'BIGINT' },
  consents: 'JSON',
  tags: ['VARCHAR'],
  points: 'BIGINT',
});
const CONSENTS = '"MAP(VARCHAR, STRUCT(withdrawnAtMs DOUBLE))"';

/** Replaces the rows of the touched customers in `customers`. */
export async function deriveCustomers(work: Workspace): Promise<void> {
  await work.run(`
    delete from customers where customer_id in (from touched);
    insert into customers
    with own as (
      select customer_id, from_json(state, '${STATE}') as s from touched_states
    ), linked as (from ringfold_sync.links where customer_id in (from touched))
    select customer_id, coalesce(person_id, customer_id), s.profile.name, s.profile.email, s.profile.phone,
      s.profile.address.city, s.profile.address.postalCode, s.profile.address.country,
      epoch_ms(s.registeredAtMs), epoch_ms(s.closed.atMs),
      list_sort([
        entry.key
        for entry in map_entries(from_json(if(person_id is null, s.consents, linked.consents), '${CONSENTS}'))
        if entry.value.withdrawnAtMs is null
      ]),
      s.tags, s.points
    from own full join linked using (customer_id)`);
}

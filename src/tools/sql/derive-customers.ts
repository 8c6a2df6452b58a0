import { UNDATED_AT_MS } from '../../core/undated-time.js';
import type { Workspace } from './update-context.js';

const STATE = JSON.stringify({
  profile: {
    name: 'VARCHAR',
    email: 'VARCHAR',
    phone: 'VARCHAR',
    address: { city: 'VARCHAR', postalCode: 'VARCHAR', country: 'VARCHAR' },
    // Traits stay JSON: they can have any number of names, and the names of columns would ignore case.
    traits: 'JSON',
  },
  changedAtMs: { email: 'DOUBLE' },
  registeredAtMs: 'BIGINT',
  closed: { atMs: 'BIGINT' },
  consents: 'JSON',
  tags: ['VARCHAR'],
  points: 'BIGINT',
});
const CONSENTS = '"MAP(VARCHAR, STRUCT(givenAtMs DOUBLE, withdrawnAtMs DOUBLE))"';

const digitsOf = (phone: string) => `regexp_replace(${phone}, '[ ()./-]', '', 'g')`;

/**
 * Replaces the rows of the touched customers in `customers`.
 *
 * `own_consents` follows the rules of a segment's member list. A consent ends when a linked customer withdraws it
 * later. It does not count if the customer's address is not the person's, or is merely an undated contact address.
 * Withdrawals are also read from the events, because a state forgets one when its customer agrees again.
 */
export async function deriveCustomers(work: Workspace): Promise<void> {
  await work.run(`
    delete from customers where customer_id in (from touched);
    insert into customers
    with own as (
      select customer_id, from_json(state, '${STATE}') as s from touched_states
    ), linked as (
      from ringfold_sync.links where customer_id in (from touched)
    ), stated as (
      select customer_id, person_id,
        has_only_contact and s.changedAtMs.email = ${UNDATED_AT_MS}
          or lower(s.profile.email) != lower(coalesce(contact ->> 'email', '')) as has_other_email,
        ${digitsOf('s.profile.phone')} != ${digitsOf("coalesce(contact ->> 'phone', '')")} as has_other_phone,
        unnest(map_entries(from_json(s.consents, '${CONSENTS}')), recursive := true)
      from own join linked using (customer_id)
    ), answered as (
      select customer_id, person_id, data ->> 'purpose' as key, type = 'consent-given' as is_given,
        max(epoch_ms(occurred_at)) as at_ms, max(try_cast(metadata ->> 'mergedAtMs' as BIGINT)) as merged_ms
      from touched_events join linked using (customer_id)
      where type in ('consent-given', 'consent-withdrawn') group by all
    ), withdrawn as (
      select person_id, key, max(greatest(at_ms, if(withdrawnAtMs is null, null, merged_ms))) as last_withdrawn_ms
      from answered left join stated using (customer_id, person_id, key) where not is_given group by all
    ), given as (
      select customer_id, list(key) as purposes from (
        from stated left join withdrawn using (person_id, key)
          left join (from answered where is_given) using (customer_id, person_id, key)
        qualify withdrawnAtMs is null and if(key = 'sms-marketing', has_other_phone, has_other_email) is not true
          and coalesce(greatest(givenAtMs, merged_ms)
            >= greatest(last_withdrawn_ms, max(withdrawnAtMs) over (partition by person_id, key)), true)
      ) group by customer_id
    ), joined as (
      select *, list_sort([
        entry.key
        for entry in map_entries(from_json(if(person_id is null, s.consents, linked.consents), '${CONSENTS}'))
        if entry.value.withdrawnAtMs is null
      ]) as in_force
      from own full join linked using (customer_id)
    )
    select customer_id, coalesce(person_id, customer_id), s.profile.name, s.profile.email, s.profile.phone,
      nullif(s.profile.address.city, ''), s.profile.address.postalCode, nullif(s.profile.address.country, ''),
      epoch_ms(s.registeredAtMs), epoch_ms(s.closed.atMs), in_force, s.tags, s.points,
      [purpose for purpose in in_force if person_id is null or list_contains(purposes, purpose)],
      if(person_id is null, s.profile.traits, traits)
    from joined left join given using (customer_id)`);
}

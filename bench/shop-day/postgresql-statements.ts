import type { Message } from './messages.js';
import { BIG_SPENDER_MINOR, CART_PATH, ENGAGED_VIEWS, REPEAT_ORDERS } from './shop.js';

/** A person's id is the user's, or the device's until somebody logs in there. `changed` is the queue of `updateMembers`. */
export const SCHEMA = `
  create schema shop;
  create table users (
    id text primary key, name text not null, email text not null unique, plan text not null,
    orders int4 not null default 0, spent_minor int8 not null default 0
  );
  create table devices (id text primary key, person text not null);
  create index on devices (person);
  create table page_views (
    message_id uuid primary key, device text not null, path text not null, at timestamptz not null default now()
  );
  create index on page_views (device, at) include (path);
  create table orders (
    id text primary key, person text not null, total_minor int8 not null, items jsonb not null,
    at timestamptz not null default now()
  );
  create index on orders (person, at);
  create table changed (person text not null);
  create table members (person text, segment text, primary key (person, segment));
  create table segment_events (
    id bigserial primary key, person text not null, segment text not null, type text not null,
    at timestamptz not null default now()
  );

  create function person_of(who text) returns table (name text, orders int4, spent_minor int8, segments text[])
  language sql stable as $$
    select u.name, coalesce(u.orders, 0), coalesce(u.spent_minor, 0), array_remove(array[
      case when u.spent_minor >= ${BIG_SPENDER_MINOR} then 'big-spender' end,
      case when u.plan = 'club' then 'club' end,
      case when seen.views >= ${ENGAGED_VIEWS} then 'engaged' end,
      case when seen.cart and (select max(at) > now() - interval '7 days' from orders where person = who) is not true
        then 'left-cart' end,
      case when u.orders >= ${REPEAT_ORDERS} then 'repeat-buyer' end
    ], null)
    from (
      select count(*) as views, bool_or(path = '${CART_PATH}' and at > now() - interval '7 days') as cart
      from devices d join page_views v on v.device = d.id
      where d.person = who and at > now() - interval '30 days'
    ) seen left join users u on u.id = who
  $$`;

export const STATEMENTS = {
  view: `
    with device as (insert into devices values ($1, $2) on conflict do nothing),
      viewed as (insert into page_views values ($3, $1, $4) on conflict do nothing)
    insert into changed values ($2)`,
  logIn: `
    with profile as (
      insert into users values ($2, $3, $4, $5) on conflict (id) do update set name = $3, email = $4, plan = $5
      where (users.name, users.email, users.plan) <> ($3, $4, $5)
    ), device as (
      insert into devices values ($1, $2) on conflict (id) do update set person = $2 where devices.person = $1
    )
    insert into changed values ($1), ($2)`,
  order: `
    with placed as (insert into orders values ($2, $1, $3, $4) on conflict do nothing returning total_minor),
      sums as (update users set orders = orders + 1, spent_minor = spent_minor + total_minor from placed where id = $1)
    insert into changed values ($1)`,
  batch: `
    with views as (select * from unnest($1::text[], $2::text[], $3::uuid[], $4::text[]) v (device, person, id, path)),
      log_ins as (
        select * from unnest($5::text[], $6::text[], $7::text[], $8::text[], $9::text[]) l (device, person, name, email, plan)
      ), device as (insert into devices select device, person from views on conflict do nothing),
      viewed as (insert into page_views select id, device, path from views on conflict do nothing),
      profile as (
        insert into users select person, name, email, plan from log_ins
        on conflict (id) do update set name = excluded.name, email = excluded.email, plan = excluded.plan
        where (users.name, users.email, users.plan) <> (excluded.name, excluded.email, excluded.plan)
      ), claimed as (
        insert into devices select device, person from log_ins
        on conflict (id) do update set person = excluded.person where devices.person = devices.id
      ), placed as (
        insert into orders select id, person, total_minor, items
        from unnest($10::text[], $11::text[], $12::int8[], $13::jsonb[]) o (person, id, total_minor, items)
        on conflict do nothing returning person, total_minor
      ), sums as (
        update users set orders = orders + 1, spent_minor = spent_minor + total_minor from placed where id = person
      )
    insert into changed select unnest($2 || $5 || $6 || $10)`,
  read: `
    select name, orders, spent_minor::float8 as "spentMinor", segments
    from devices, person_of(person) where id = $1`,
  updateMembers: `
    with taken as (delete from changed returning person),
      evaluated as materialized (
        select person, segments from (select distinct person from taken) persons, person_of(person)
      ), entered as (
        insert into members select person, unnest(segments) from evaluated on conflict do nothing returning *
      ), gone as (
        delete from members m using evaluated e where m.person = e.person and m.segment <> all (e.segments) returning m.*
      )
    insert into segment_events (person, segment, type)
    select *, 'entered' from entered union all select *, 'left' from gone`,
  countMembers: 'select count(*)::int4 from members where segment = $1',
  countViews: 'select count(*)::int4 from devices d join page_views v on v.device = d.id where person = $1',
};

/** The number of values that each kind of write has, in the order of the arrays of `batch`. */
const VALUE_COUNTS = { view: 4, logIn: 5, order: 4 };

export interface Query {
  readonly name: keyof typeof STATEMENTS;
  readonly text: string;
  readonly values: unknown[];
}

export function queryOf(name: Query['name'], ...values: unknown[]): Query {
  return { name, text: STATEMENTS[name], values };
}

/** Returns one statement that stores all the messages. Its parts do not see each other, so the persons must differ. */
export function queryOfMessages(messages: readonly Message[]): Query {
  const writes = messages.map(queryOfMessage);
  if (writes.length === 1) return writes[0]!;
  const arrays = Object.entries(VALUE_COUNTS).flatMap(([kind, length]) => {
    const rows = writes.filter(({ name }) => name === kind);
    return Array.from({ length }, (_, at) => rows.map(({ values }) => values[at]));
  });
  return queryOf('batch', ...arrays);
}

function queryOfMessage(message: Message): Query {
  const { anonymousId, userId, messageId } = message;
  switch (message.type) {
    case 'page':
      return queryOf('view', anonymousId, userId ?? anonymousId, messageId, message.properties.path);
    case 'identify': {
      const { name, email, plan } = message.traits;
      return queryOf('logIn', anonymousId, userId, name, email, plan);
    }
    case 'track': {
      const { orderId, total, products } = message.properties;
      const items = products.map(({ sku, price }) => ({ sku, priceMinor: Math.round(price * 100) }));
      return queryOf('order', userId, orderId, Math.round(total * 100), JSON.stringify(items));
    }
  }
}

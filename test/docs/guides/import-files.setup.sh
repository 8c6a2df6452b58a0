cp "$CLONE/examples/shop/orders.csv" .
start_node

start_background feed 'listening' node "$CLONE/test/docs/guides/kurrent-feed.mjs"

# Message DB's table. /var/lib and /run are empty and belong to this page.
install -d -o postgres /var/lib/postgresql /run/postgresql
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups env --chdir=/var/lib/postgresql)
"${as_postgres[@]}" "$programs/initdb" -D data -A trust -E UTF8 --locale=C --no-sync
start_background postgres 'ready to accept connections' "${as_postgres[@]}" "$programs/postgres" -D data
export PGUSER=postgres
psql -c 'create database message_store'
psql -d message_store -v ON_ERROR_STOP=1 <<'SQL'
create schema message_store;
create table message_store.messages (
  global_position bigserial, position bigint, time timestamp default (now() at time zone 'utc'),
  stream_name text, type text, data jsonb, metadata jsonb, id uuid default gen_random_uuid()
);
insert into message_store.messages (stream_name, position, type, data, metadata) values
  ('account-1', 1, 'Noted', '{"text": "a \"quote\",\na line and a \\"}', '{"correlationStreamName": "order-7"}'),
  ('account-2', 0, 'Opened', null, null),
  ('account-1', 0, 'Opened', '{"limits": [{"amount": 5}]}', null);
SQL

# The old service: a PostgreSQL that takes writes while the page runs. /var/lib and /run are empty and belong to this page.
install -d -o postgres /var/lib/postgresql /run/postgresql
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups env --chdir=/var/lib/postgresql)
"${as_postgres[@]}" "$programs/initdb" -D data -A trust -E UTF8 --locale=C --no-sync
start_background postgres 'ready to accept connections' "${as_postgres[@]}" "$programs/postgres" -D data
export PGUSER=postgres PGDATABASE=bank
createdb bank

sql() { command psql -qAt -v ON_ERROR_STOP=1 "$@"; }

sql <<'SQL'
create user service;
create table accounts (id text primary key, email text, balance bigint not null default 0);
create table account_events (
  id bigserial primary key, account_id text not null, type text not null, data jsonb not null,
  created_at timestamptz not null default now()
);
create index on account_events (account_id);
grant all on accounts, account_events, account_events_id_seq to service;

create procedure record_event(account text, cents int) begin atomic
  insert into account_events (account_id, type, data)
  values (account, case when cents > 0 then 'deposited' else 'withdrawn' end, jsonb_build_object('cents', abs(cents)));
end;
create procedure book(account text, cents int) language sql as $$
  update accounts set balance = balance + cents where id = account;
  call record_event(account, cents);
$$;
create procedure open_account(account text, address text) language sql as $$
  insert into accounts values (account, address);
  insert into account_events (account_id, type, data) values (account, 'opened', jsonb_build_object('email', address));
  call book(account, 1000);
$$;
-- Returns when another session waits for such a lock.
create procedure await_waiter(lock_mode text) language plpgsql as $$ begin
  while not exists (select from pg_locks where mode = lock_mode and not granted) loop
    perform pg_sleep(0.01);
  end loop;
end $$;

do $$ begin
  for number in 1..60 loop call open_account(to_char(number, 'FM0000'), number || '@example.com'); end loop;
end $$;
-- These are equal on both sides, and a careless query lists them.
call open_account('7', null);
call open_account('70', '');
call open_account('700', e'"a, b"\n\\@example.com');
-- An old overdraft, and an event after it.
call book('0005', -3000);
call book('0005', 200);
-- The three differences.
update accounts set balance = balance + 500 where id = '0013';
delete from accounts where id = '0021';
insert into accounts values ('0099');
SQL

# The service deposits into ten accounts in turn, until it loses its rights. It also leaves gaps in the ids.
echo "call book('00' || 50 + nextval('account_events_id_seq') / 2 % 10, 1) \watch 0.25" >"$STATE/service.sql"
start_background service CALL psql -U service -f "$STATE/service.sql"

# begin_transaction NAME STATEMENTS LAST: runs the statements as the service. The job commits after the last one.
begin_transaction() {
  start_background "$1" '^open' psql -U service -v ON_ERROR_STOP=1 -c begin -c "$2" -c '\echo open' -c "$3" -c commit
}

# expect_equal ACTUAL EXPECTED
expect_equal() { [[ $1 == "$2" ]] || { echo "expected $2, but got $1" >&2 && return 1; }; }

# The page's catch-ups are numbered, and `before_N` and `after_N` say what the service does around each.
catch_ups=0
sh() {
  local status=0
  catch_ups=$((catch_ups + 1))
  if declare -F "before_$catch_ups" >/dev/null; then "before_$catch_ups" || return; fi
  command sh "$@" || status=$?
  if declare -F "after_$catch_ups" >/dev/null; then "after_$catch_ups" || return; fi
  return "$status"
}

# A transaction takes its ids before the load, and commits after it. The two events of 0008 leave its balance as it is.
# 0042 gets a newer event from an older transaction, which commits in time, so only its whole history shows the order.
before_1() {
  mkfifo "$STATE/early" "$STATE/late"
  begin_transaction early "call book('0001', 1)" "\\i $STATE/early"
  begin_transaction late "call book('0007', 200); call book('0008', 5); call book('0008', -5); call record_event('0042', 30)" \
    "\\i $STATE/late"
  echo "call book('0042', -10);" >"$STATE/early"
  wait_for_output early COMMIT
}
after_1() {
  echo "update accounts set balance = balance + 30 where id = '0042';" >"$STATE/late"
  wait_for_output late COMMIT
}
after_3() {
  expect_equal "$(command ringfold sql --csv "select string_agg(data->>'cents', ' ' order by revision) as cents
    from events where customer_id = '0042'")" $'cents\n1000 30 10'
}

# A deposit commits after the dump of the events has begun, and before that of the accounts.
before_4() { begin_transaction between 'lock account_events' "call await_waiter('AccessShareLock'); call book('0042', 1)"; }
# Another is open when the pause begins. The page withdraws 1,250 cents from 0007, which needs this one and the late one.
after_4() {
  wait_for_output between COMMIT &&
    begin_transaction last "call book('0007', 50)" "call await_waiter('ShareLock')"
}

# After the switch, the new service also opens an account, and deposits three times.
after_5() { is_switched=true; }
ringfold() {
  if [[ $1 == append && -v is_switched ]]; then
    unset is_switched
    command ringfold append 0100 opened '{"email":""}' --aggregate account >/dev/null
    for cents in 1 2 3; do command ringfold append 0100 deposited "{\"cents\":$cents}" --aggregate account >/dev/null; done
  fi
  command ringfold "$@"
}

# The way back runs twice, and each new event must arrive once, in order.
psql() {
  command psql "$@" || return
  [[ $* == *copy-back.sql* ]] || return 0
  command psql "$@" 2>/dev/null &&
    expect_equal "$(sql -c "select string_agg(account_id || ':' || coalesce(data->>'cents', type), ' ' order by account_id, id)
      from account_events where ringfold_id is not null")" '0007:1250 0100:opened 0100:1 0100:2 0100:3'
}

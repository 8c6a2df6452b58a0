# A server on localhost with the guide's database and users. /var/lib and /run are empty and belong to this page.
install -d -o postgres /var/lib/postgresql /run/postgresql
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups env --chdir=/var/lib/postgresql)
"${as_postgres[@]}" "$programs/initdb" -D data -A trust -E UTF8 --locale=C --no-sync
start_background postgres 'ready to accept connections' "${as_postgres[@]}" "$programs/postgres" -D data
psql -U postgres -c 'create user ringfold' -c 'create user analyst' -c 'create database shop owner ringfold'

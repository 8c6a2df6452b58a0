# The bash session of one page. page-shell.ts sources this file first, in new network, mount and process namespaces.
# CLONE is the repository, SANDBOX the page's temporary directory, and STATE holds scripts and logs.

# A page runs as root and may name system paths. It gets empty ones, and the rest of the root is read-only.
isolate() {
  ip link set lo up
  mount --bind "$SANDBOX" "$SANDBOX"
  # npm sets the mode of bin/ringfold.js when it links the command.
  mount --bind "$CLONE/bin" "$CLONE/bin"
  local directory
  for directory in /var/lib /var/log /var/backups /mnt /srv /run; do
    if [[ -d $directory && $CLONE != "$directory"/* && $SANDBOX != "$directory"/* ]]; then
      mount --no-mtab -t tmpfs tmpfs "$directory"
    fi
  done
  mount --no-mtab -o remount,bind,ro /
  cd "$SANDBOX/home"
}

# Enters a new project beside the clone, with ringfold installed and on the PATH.
enter_project() {
  ln -s "$CLONE" ringfold
  mkdir -p project/node_modules/.bin
  cd project
  echo '{ "name": "project", "type": "module" }' >package.json
  ln -s "$CLONE" node_modules/ringfold
  ln -s ../ringfold/bin/ringfold.js node_modules/.bin/ringfold
  PATH=$PWD/node_modules/.bin:$PATH
}

# link_package NAME: installs a dependency of the repository in the current project.
link_package() {
  mkdir -p "$(dirname "node_modules/$1")"
  ln -s "$CLONE/node_modules/$1" "node_modules/$1"
}

declare -A background_jobs

# start_background NAME REGEX COMMAND…: replaces the job of that name, and returns when a line of output matches.
start_background() {
  local name=$1 until=$2 log=$STATE/$1.log
  shift 2
  stop_background "$name"
  : >"$log"
  # Job control gives the job a process group, as a terminal does. Its processes share a lock on their output.
  set -m
  (flock 1 && "$@") </dev/null >>"$log" 2>&1 &
  set +m
  background_jobs[$name]=$!
  disown
  wait_for_output "$name" "$until"
}

# wait_for_output NAME REGEX: returns when a background job has printed a matching line.
wait_for_output() {
  grep -qP -- "$2" < <(tail -n +1 -f -s 0.05 --pid="${background_jobs[$1]}" "$STATE/$1.log" || true) && return
  echo "the job \"$1\" ended without printing /$2/" >&2
  return 1
}

# stop_background NAME: presses Ctrl-C, and waits until the job's last process has ended.
stop_background() {
  [[ -v background_jobs[$1] ]] || return 0
  kill -INT -- "-${background_jobs[$1]}" 2>/dev/null || true
  flock "$STATE/$1.log" true
  unset "background_jobs[$1]"
}

# start_node [OPTION…]: runs `ringfold start` as the job "node", or as $name if that is set.
start_node() {
  start_background "${name:-node}" 'Ringfold is ready' "$CLONE/bin/ringfold.js" start "$@"
}

# start_cluster [OPTION…]: runs `ringfold cluster` as the job "cluster", until it is healthy.
start_cluster() {
  start_background cluster '\bhealthy\b' "$CLONE/bin/ringfold.js" cluster "$@"
}

# add_alice: appends a registration and order A-1.
add_alice() {
  "$CLONE/bin/ringfold.js" append alice registered '{"name":"Alice","email":"alice@example.com"}'
  "$CLONE/bin/ringfold.js" append alice order-placed \
    '{"orderId":"A-1","itemCount":2,"total":{"amountMinor":4990,"currency":"EUR"}}'
}

# add_sample_customers [COUNT]: appends generated customers, always the same ones.
add_sample_customers() {
  "$CLONE/bin/ringfold.js" generate --seed 7 --customers "${1:-20}" --send
}

set -o errexit -o errtrace -o pipefail
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO: exit code $?: $BASH_COMMAND" >>"$STATE/failed"' ERR

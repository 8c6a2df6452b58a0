#!/bin/sh
# Runs a command as a container runtime would: in a read-only root, as another user, and with only the given mounts.
# Start it in new mount and process namespaces.
# Usage: container.sh ROOT UID:GID [ro|rw SOURCE TARGET]... -- COMMAND...
set -eu
root=$1 user=$2
shift 2
mount --bind "$root" "$root"
while [ "$1" != -- ]; do
  mkdir -p "$(dirname "$root$3")"
  if [ -d "$2" ]; then mkdir -p "$root$3"; else touch "$root$3"; fi
  mount --bind -o "$1" "$2" "$root$3"
  shift 3
done
shift
mkdir -p "$root/proc"
mount -t proc proc "$root/proc"
mount -o remount,bind,ro "$root"
exec unshare --root "$root" --wd /ringfold --setuid "${user%:*}" --setgid "${user#*:}" "$@"

#!/bin/bash
# A lab keeps its own users when a package adds a user to the machine, and gets the new one, too.
# The "machine" is a mount namespace with a copy of /etc.
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
need_root
[ $$ = 1 ] || exec unshare --mount --pid --fork --kill-child --mount-proc --propagation private "$SELF"
mount -t tmpfs -o mode=755 tmpfs /run
cp -a /etc /run/etc
mount --bind /run/etc /etc

for part in lab logs expect; do source "integration/lib/$part.sh"; done
note_failure() { printf '%s\n' "$1" >&2; }
take_lab_name --name users
SCRATCH=$RUN
has_own_users() { [ "$(in_lab id -Gn holdfast)" = 'holdfast holdfast-key holdfast-config' ]; }
list_users() { cat /etc/passwd /etc/group; }

before=$(list_users)
make_lab
expect "the lab has the users and groups of the packages" has_own_users
expect "the machine's own stay as they were" test "$(list_users)" = "$before"
ids=$(in_lab id holdfast)

# As a package does. useradd replaces /etc/passwd and /etc/group by renaming new files.
mkdir /etc/lab-newcomer
useradd --system --no-log-init --user-group lab-newcomer
expect "the lab keeps its users when the machine gets another" has_own_users
expect "they keep their IDs" test "$(in_lab id holdfast)" = "$ids"
expect "the lab has the new user" in_lab id lab-newcomer
expect "the lab has the new package's files in /etc" in_lab test -d /etc/lab-newcomer

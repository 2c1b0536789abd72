#!/bin/sh
# What a package would do, for an lbhost that is built alone. `enable` and `disable` run this text, which is part of the
# program, with the units of packaging/ in $service, $boot_service and $leave_service. Its argument:
#
#   add         installs the calling program and the units, and keeps the files that they replace
#   commit      drops the replaced files
#   undo        puts the replaced files back
#   is-there    fails if there is no service
#   remove      removes all that `add` has installed
program=/usr/sbin/lbhost units=/etc/systemd/system options=/etc/default/lbhost
files="$program $units/lbhost-boot.service $units/lbhost-leave.service $units/lbhost.service"

has_other_owner() {
    for folder in /lib /usr/lib /usr/local/lib; do
        [ ! -e $folder/systemd/system/lbhost.service ] || return 0
    done
    [ -e $units/lbhost.service ] && [ ! -e $program ]
}
# By renaming, since the old program may be running.
put() { # FILE MODE <CONTENT
    cat >"$1.new" && chmod "$2" "$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && echo "installed $1"
}
commit() { for file in $files; do rm -f "$file.old" "$file.new"; done; }
add() {
    commit
    for file in $files; do [ ! -e "$file" ] || ln "$file" "$file.old" || { commit; return 1; }; done
    put $program 755 </proc/$PPID/exe &&
        printf %s "${boot_service:?}" | put $units/lbhost-boot.service 644 &&
        printf %s "${leave_service:?}" | put $units/lbhost-leave.service 644 &&
        printf %s "${service:?}" | put $units/lbhost.service 644 &&
        systemctl daemon-reload || { undo; return 1; }
}
undo() {
    # They stay active after they have run, even without their files.
    for unit in lbhost-boot lbhost-leave; do
        [ -e $units/$unit.service.old ] || systemctl stop $unit 2>/dev/null
    done
    for file in $files; do
        if [ -e "$file.old" ]; then
            ln -f "$file.old" "$file" && echo "restored $file"
        elif [ -e "$file" ]; then
            rm "$file" && echo "removed $file"
        fi || failed=yes
    done
    commit
    systemctl reset-failed lbhost 2>/dev/null
    systemctl daemon-reload && [ -z "${failed:-}" ]
}
# Unless it has options, or lines that somebody else wrote.
drop_options() { [ "$(cat $options 2>/dev/null)" != 'LBHOST_OPTIONS=""' ] || rm $options; }

if has_other_owner; then
    [ "$1" != add ] || echo "lbhost is already installed, as by a package: the service runs that program, not this file"
    exit 0
fi
case $1 in
add)
    [ -d /run/systemd/system ] || { echo "\`enable\` needs systemd; without it, run \`lbhost --set-up\` as a service" >&2; exit 1; }
    add ;;
commit) commit ;;
undo) undo && drop_options ;;
is-there) [ -e $units/lbhost.service ] ;;
remove) [ ! -e $units/lbhost.service ] || { commit && undo && drop_options; } ;;
esac

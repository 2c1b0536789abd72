# Where a lab lives: in mount, network and process namespaces of its own, so that several run at
# once and none touches the host. When its first process ends, all of its processes and links do.
#
# A lab has a name, or none: HF_LAB. Its state and logs have the same path inside and outside, $RUN:
#
#   $RUN/own/init     the first process: its number outside, and its process namespace
#   $RUN.lock         held by what brings the lab up or takes it down

# A backend holds thousands of connections, but most shells allow 1,024 open files. Root may also
# raise the hard limit, except in some containers.
raise_file_limit() {
    local wanted=20000
    [ "$(ulimit -Sn)" -lt $wanted ] || return 0
    ulimit -Sn $wanted 2>/dev/null || ulimit -n $wanted 2>/dev/null || ulimit -Sn hard
}
raise_file_limit

# For any script that has a lab to work on: takes `--name NAME` off the front of the arguments.
#     take_lab_name "$@"; set -- "${REST[@]}"
take_lab_name() {
    if [ "${1:-}" = --name ]; then
        [[ ${2:-} =~ ^[a-z0-9][a-z0-9-]{0,31}$ ]] ||
            die "--name: a lab's name has small letters, digits and -, 32 at most; not \"${2:-}\""
        export HF_LAB=$2
        shift 2
    fi
    REST=("$@")
    export RUN=/run/holdfast-lab${HF_LAB:+-$HF_LAB}
}
lab_command() { echo "integration/lab${HF_LAB:+ --name $HF_LAB}"; } # as its user would type it
lab_title() { if [ -n "${HF_LAB:-}" ]; then echo "lab $HF_LAB"; else echo "lab"; fi; }

# Process numbers are used again. So a lab is up only if the process with its first process's number
# is in the namespace that the lab made.
first_process() { # RUN
    local pid namespace
    read -r pid namespace 2>/dev/null <"$1/own/init" || return 1
    [ "$(readlink "/proc/$pid/ns/pid" 2>/dev/null)" = "$namespace" ] && echo "$pid"
}

is_inside_lab() { [ "${HF_INSIDE_LAB-outside}" = "${HF_LAB:-}" ]; }

# A lab has a copy of /etc (prepare_units). A package that was installed later needs its user and its files there, too.
update_etc() { # FIRST-PROCESS
    local updated=/proc/$1/root/run/units/updated
    [[ -e $updated && (/etc -nt $updated || /etc/alternatives -nt $updated) ]] || return 0
    nsenter --target "$1" --mount --pid "$TOP/integration/lib/prepare_units" --update
}

# Runs a command in the lab, with process numbers of the lab's.
in_lab() { # COMMAND...
    local pid
    pid=$(first_process "$RUN") || die "the $(lab_title) is not up; \`$(lab_command) up\`"
    update_etc "$pid"
    nsenter --target "$pid" --mount --net --pid \
        env -C "$CALLED_FROM" HF_INSIDE_LAB="${HF_LAB:-}" "$@" 9>&-
}

# In place of this script: the same, inside the lab.
go_inside_lab() { # SCRIPT ARGUMENTS...
    is_inside_lab && return
    in_lab "$@" && exit 0 || exit $?
}

lock_lab() {
    exec 9>"$RUN.lock"
    flock -n 9 && return
    say "$(lab_title): somebody else brings it up or takes it down; waiting"
    flock 9
}

# What it starts must not hold the lock, nor a pipe of the caller's.
make_lab() {
    local holder pid
    mkdir -p "$RUN/own" "$RUN/log"
    setsid unshare --mount --net --pid --fork --propagation private --kill-child \
        "$TOP/integration/lib/first_process" "$RUN" \
        >"$RUN/log/first_process.log" 2>&1 </dev/null 3>&- 9>&- &
    holder=$!
    disown
    wait_for 10 "the lab's namespaces; see $RUN/log/first_process.log" test -e "$RUN/own/ready"
    pid=$(pgrep -P $holder)
    echo "$pid $(readlink "/proc/$pid/ns/pid")" >"$RUN/own/init"
}

# All that there is of a lab, also of one that was broken off.
remove_lab() {
    local pid
    if pid=$(first_process "$RUN"); then
        kill -9 "$pid"
        wait_for 20 "the lab's processes to end" is_gone "$pid"
    fi
    rm -rf --one-file-system "${RUN:?}"
}
is_gone() { [ ! -e "/proc/$1" ]; }

# The directories of all labs, also of those that were broken off, and their names.
lab_directories() {
    local at
    for at in /run/holdfast-lab /run/holdfast-lab-*; do [ ! -d "$at/own" ] || echo "$at"; done
}
lab_names() { lab_directories | name_of_lab; }
name_of_lab() { sed 's|^/run/holdfast-lab-\{0,1\}||'; } # of the directory on standard input

# For what wants a lab to itself: brings it up, goes on inside it in this script, and takes it down.
#     in_lab_of_its_own NAME UP-OPTION... -- SCRIPT ARGUMENT...
in_lab_of_its_own() {
    local options=() status=0
    take_lab_name --name "$1"
    is_inside_lab && return
    shift
    while [ "$1" != -- ]; do options+=("$1"); shift; done
    shift
    trap '"$TOP/integration/lab" --name "$HF_LAB" down' EXIT
    trap 'exit 130' INT TERM
    integration/lab --name "$HF_LAB" up "${options[@]}"
    in_lab "$@" || status=$?
    exit $status
}

list_labs() {
    local at state
    lab_directories | while read -r at; do
        if first_process "$at" >/dev/null; then state=up; else state="broken off"; fi
        printf '%-32s  %-10s  %s\n' "$(name_of_lab <<<"$at")" "$state" "$at"
    done
}

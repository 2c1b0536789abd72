# Hosts on the segment of small.sh on which `lbctl init`, `join` and `replace` can run. Each has its own name, /etc and /run,
# and a systemctl that only starts and stops the node's daemons and keepalived.
PATH=$RUN/bin:$BIN/lbctl:$BIN/lbnode:$BIN/syncd:$PATH

cat >$RUN/bin/systemctl <<'END'
#!/bin/bash
log=$RUN/log/$(hostname)
start() { setsid "${@:2}" >>"$log-$1.log" 2>&1 </dev/null & echo $! >"/run/$1.main"; } # UNIT COMMAND...
runs() { [ -e "/run/$1.main" ] && ps -o stat= -p "$(<"/run/$1.main")" | grep -qv Z; } # UNIT
stop() { # UNIT
    ! runs "$1" || kill "$(<"/run/$1.main")"
    while runs "$1"; do sleep 0.1; done
}
case "$1 ${*: -1}" in
'enable syncd')
    start lbnode lbnode --config /etc/holdfast/holdfast.yaml
    start syncd syncd --user nobody --config /etc/holdfast/holdfast.yaml
    until lbctl nodes --here >/dev/null; do sleep 0.2; done ;;
'disable syncd') stop lbnode; stop syncd ;;
'is-active keepalived') runs keepalived ;;
'stop keepalived') stop keepalived ;;
'start keepalived') runs keepalived || start keepalived keepalived -nlP ;;
'restart keepalived') stop keepalived; start keepalived keepalived -nlP ;;
esac
END
chmod +x $RUN/bin/systemctl

declare -A HOSTS
on() { nsenter -t "${HOSTS[$1]}" --net --mount --uts --wd="$RUN" "${@:2}"; } # HOST COMMAND...
shows() { { on "$1" lbctl "$2" --json || true; } | gojq -e "$3"; }           # NODE VIEW FILTER
make_host() { # NAME NUMBER
    local at; at=$(mktemp -d -p $RUN)
    mkdir "$at"/{upper,work}
    plug_in "$1" "$2"
    start_in "$1" unshare --mount --uts bash -ec "
        hostname $1
        mount -t overlay -o lowerdir=/etc,upperdir=$at/upper,workdir=$at/work etc /etc
        for x in /run /var/lib; do mount -t tmpfs -o mode=755 tmpfs \$x; done
        mount -t bpf bpf /sys/fs/bpf
        echo 127.0.1.1 $1 >>/etc/hosts
        mkdir -p /{etc,run,var/lib}/holdfast
        sed -i /^holdfast/d /etc/passwd /etc/group # its daemons run as root and nobody
        echo holdfast-key:x:$(id -g nobody): >>/etc/group
        touch $at/ready
        exec sleep infinity"
    HOSTS[$1]=$!
    disown
    wait_for 10 "host $1" test -e "$at/ready"
}

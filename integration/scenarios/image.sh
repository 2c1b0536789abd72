#!/bin/bash
# A node and a backend run from the container image, by the commands of docs/start/install.md, and 1,000 connections survive
# the replacement of both containers.
[ -n "${HF_INSIDE_LAB+inside}" ] || # a lab has no route to Debian
    IMAGE=$("$(dirname "$0")/../../packaging/image" --from "$(dirname "$0")/../../${HF_BUILD:-build}") || exit
export IMAGE
source "$(dirname "$0")/../lib/scenario.sh"
node=lb2 backend=be1

# Podman gets mounts of its own, in which the usual paths are free. It needs neither systemd nor cgroups there.
make_container_host() {
    mkdir "$SCRATCH"/{etc,work}
    cat >"$SCRATCH/containers.conf" <<END
[containers]
cgroups = "disabled"
default_ulimits = []
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
lock_type = "file"
runtime = "crun"
END
    unshare --mount sh -ec "mount -t overlay overlay -o lowerdir=/etc,upperdir=$SCRATCH/etc,workdir=$SCRATCH/work /etc
        mkdir -p /etc/holdfast
        for folder in /etc/holdfast /run/holdfast /var/lib; do mount -t tmpfs -o mode=755 tmpfs \$folder; done
        [ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup # crun needs one version of them
        touch $SCRATCH/mounted
        exec sleep infinity" 3>&- &
    MOUNTS=$!
    at_exit "kill $MOUNTS"
    wait_for 10 "Podman's mounts" test -e "$SCRATCH/mounted"
}
on() { # HOST COMMAND...
    CONTAINERS_CONF=$SCRATCH/containers.conf nsenter --mount="/proc/$MOUNTS/ns/mnt" --net="/run/netns/$PREFIX$1" "${@:2}" 3>&-
}
podman() { on $node podman "$@"; }

# Runs a block of commands of the document, after the first one, with the lab's names in place of the guide's.
follow() { # HOST BLOCK
    local options
    options=$(printf -- '--interface %s ' $SPINE_NAMES; printf -- '--vip %s ' "${VIPS[@]}"
        for x in $NODE_NAMES; do printf -- '--nodes %s ' "${SOURCE4[$x]}" "${SOURCE6[$x]}"; done)
    on "$1" sh -ec "$(awk -v n="$2" '/^## / { inside = /Container/ } /^```$/ { taking = 0 } taking
                                     inside && /^```sh$/ { taking = ++block == 1 || block == n }' docs/start/install.md |
        sed "s|--interface eth0 .*|$options|; s|switch_v4=[^ ]*|$(node_neighbours $node | xargs)|")"
}
run_backend() { follow $backend 2; }
run_node() { follow $node 4; }

configure_node() {
    sed -e '/bird_socket:/d; /include:/d; s|key_file: .*|key_file: /etc/holdfast/cluster.key|' "$RUN/$node/holdfast.yaml" |
        on $node tee /etc/holdfast/holdfast.yaml
    follow $node 3 || return
    on $node cp "$RUN/cluster.key" /etc/holdfast/cluster.key # which keeps its owner and mode
}
remove_native_programs() {
    local program
    for program in lbbgp syncd lbnode bird; do stop_program $node $program; done
    stop_program $backend lbhost
    in_ns $node "$BIN/lbnode/lbnode" --instance "$PREFIX$node" --detach
    in_ns $backend "$BIN/lbhost/lbhost" --instance "$PREFIX$backend" --detach
}
remove_containers() {
    local name
    for name in holdfast holdfast-host; do podman logs $name >"$RUN/log/container-$name.log" 2>&1; done
    podman rm --all --force
    in_ns $node "$BIN/lbnode/lbnode" --detach
    on $backend "$BIN/lbhost/lbhost" --detach
    in_ns $backend sysctl -qw net.ipv4.conf.all.arp_ignore=1
} >/dev/null 2>&1

logged() { podman logs "$1" 2>&1 | grep "$2"; } # CONTAINER PATTERN
ends_cleanly() { podman stop "$1" && [ "$(podman inspect --format '{{.State.ExitCode}}' "$1")" = 0 ]; } # CONTAINER
finds_backends_up() {
    podman exec holdfast lbctl backends --here --json | select_json 'each_backend(true; .check == "up")' -e
}
serves() { all_in_cluster && is_announced $node; }
expect_service() {
    expect_within 30 "lbhost runs in its container" logged holdfast-host decapsulating
    expect_within 60 "the node is in the cluster, and announces all VIPs" serves
    expect_within 60 "lbctl in its container finds the cluster fine" podman exec holdfast lbctl status
}

check_pools "type: http, through: tunnel" # which needs capabilities, and a user of its own
make_container_host
expect "Podman loads the image" podman load -i "$IMAGE"
expect_refusal "a node without a configuration ends, and names the file" 2 holdfast.yaml \
    podman run --rm --network host localhost/holdfast
expect "the image's programs make a key and BIRD's configuration" configure_node
at_exit remove_containers
expect "the node and the backend give up their own programs" remove_native_programs
in_ns $backend sysctl -qw net.ipv4.conf.all.arp_ignore=0
expect "a backend's container starts" run_backend
expect "a node's container starts" run_node
expect_service
expect "lbhost has set its host up" [ "$(in_ns $backend sysctl -n net.ipv4.conf.spine1.arp_ignore)" = 1 ]
expect "only root and the group holdfast can reach the node's programs" \
    [ "$(podman exec holdfast find /run/holdfast -type s -group holdfast -perm 660 | wc -l)" = 3 ]
expect_within 20 "the node's own checks find the backends up" finds_backends_up
podman kill --signal HUP holdfast >/dev/null
expect_within 10 "SIGHUP reloads its configuration" logged holdfast "lbnode: .*reloaded"

start_load 1000
expect "the node forwards some of the connections" [ "$(podman exec holdfast lbnode --stats --json | gojq .counters.forwarded)" -gt 0 ]
expect "the backend's container ends cleanly on SIGTERM" ends_cleanly holdfast-host
expect "the node's container ends cleanly on SIGTERM" ends_cleanly holdfast
expect_within 10 "its VIPs are withdrawn" is_withdrawn $node
a_round
expect "a new container takes the place of the backend's, which has ended" run_backend
expect "a new container takes the place of the node's, which has ended" run_node
expect_service
a_round
expect "a new container replaces the backend's, which runs" run_backend
expect "a new container replaces the node's, which runs" run_node
expect_service

podman exec holdfast sh -c 'kill -KILL $(cat /run/holdfast/lbnode-default.lock)'
expect_within 10 "the container notices that lbnode is killed" logged holdfast "lbnode has ended"
expect_service
stop_load
expect "the backend has had its share" load_report_is ".backends.$backend > 0"

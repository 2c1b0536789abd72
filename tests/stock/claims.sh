# What must hold on stock machines, whatever happens to them. Source it after machines.sh.

# nginx names its server in each answer, and takes uploads.
set_up_nginx() { # MACHINE [LISTEN]
    on "$1" sh -c 'cat >/etc/nginx/sites-available/default && systemctl restart nginx' <<END
server {
    listen ${2:-80};
    listen 81;
    keepalive_timeout 2h;
    keepalive_requests 1000000;
    add_header Served-By \$hostname always;
    location / { return 200 "\$hostname\n"; }
    location /uploads/ { root /dev/shm; dav_methods PUT; create_full_put_path on; }
}
END
}
is_answered_by() { [ "$(client curl -sf -m 5 "http://$VIP/")" = "$1" ]; } # MACHINE

# load.py explains its commands.
start_load() {
    coproc LOAD { client python3 tests/stock/load.py "$VIP" 3>&-; }
    check "clients have connections to both servers" tell_load open 80
}
tell_load() { # COMMAND...
    local answer
    echo "$*" >&"${LOAD[1]}"
    read -r answer <&"${LOAD[0]}"
    echo "$answer"
    [[ $answer = ok* ]]
}
check_load() { # EVENT [COMMAND]
    check "no connection to a living server broke: $1" tell_load "${2:-check}"
    sed 's/^ok/  /' "$work/out"
}

# Opens 10 new connections a second while the command runs, and shows how many failed. On a slow host, one emulated server
# can't answer 50 a second in time while the other boots.
count_visitors() { # COMMAND...
    local visitors
    nsenter --net=/run/netns/client python3 integration/clients/visitors.py "$VIP" 10 >"$work/visitors" 3>&- &
    visitors=$!
    "$@"
    kill $visitors
    wait $visitors
    sed 's/^/   new connections: /' "$work/visitors"
}
has_lost_no_visitor() { json_holds '.opened > 0 and .failed == 0' <"$work/visitors"; }

upload_to_nginx() {
    head -c 900000 /dev/urandom >"$work/upload"
    for _ in {1..8}; do client curl -sSf -m 30 -T "$work/upload" "http://$VIP/uploads/large" || return; done
}
check_uploads() {
    check "large uploads arrive at full size" resends_little upload_to_nginx
    cat "$work/out"
}

is_fine() { on "$1" lbctl status; } # NODE
is_settled() {                      # NODE: new connections get no pins, so only homes lead to them
    on "$1" lbctl backends --json | json_holds '[.nodes[].backends[] | .state == "up" and .lists and .why_pins == ""] | any and all'
}

# From now on, also after a reboot, the journal says if a running lbnode does not answer for half of its lease.
watch_lbctl() { # NODE
    on "$1" install /dev/stdin /usr/local/bin/watch-lbctl <<'END'
#!/bin/bash
while :; do
    if lbctl services --here &>/dev/null || ! systemctl is-active -q lbnode; then
        silent_since=
        sleep 2
    elif [ $((SECONDS - ${silent_since:=$SECONDS})) -ge 5 ]; then
        echo "lbctl gets no answer"
    fi
done
END
    printf '[Service]\nExecStart=/usr/local/bin/watch-lbctl\n[Install]\nWantedBy=multi-user.target\n' |
        on "$1" sh -c 'cat >/etc/systemd/system/watch-lbctl.service && systemctl enable -q --now watch-lbctl'
}
has_clean_journal() { # MACHINE
    local faults='lbctl gets no answer|Watchdog timeout|(lb|sync)[a-z]*\.service: Failed|apparmor="DENIED"|Call Trace'
    faults+='|(lbnode|lbhost|syncd|lbbgp)\[.*(Operation not permitted|Permission denied)'
    faults+='|process [^ ]+ ended with'
    on "$1" journalctl >"$work/$1.journal" && [ -s "$work/$1.journal" ] &&
        ! grep -aE -e "$faults" -f tests/crashes "$work/$1.journal"
}
check_journals() {
    check "lbctl always answered, no watchdog fired, and no program failed" for_each has_clean_journal "${MACHINES[@]}"
    grep -aho 'the event loop stood still[^;]*' "$work"/*.journal | sed 's/^/   /' || true
}

# All that Holdfast may change on a host. Its users stay, as Debian's policy wants, and so do its configuration and key.
describe_host() { # MACHINE
    on "$1" bash -e <<'END'
sysctl -a --pattern '^net\.ipv[46]\.(conf|ip|tcp)' 2>/dev/null
ip address
ip route show table all
ip rule
tc qdisc
ethtool -k eth0
nft list ruleset
bpftool net
bpftool link
find /sys/fs/bpf /var/lib/holdfast* /etc/{apt,default,sysctl.d,systemd} 2>/dev/null | sort
ps -o comm= -C lbnode,lbhost,syncd,lbbgp,lbctl || true
END
}
remember_host() { describe_host "$1" >"$work/$1.before"; }         # MACHINE
is_as_before() { describe_host "$1" | diff "$work/$1.before" -; } # MACHINE

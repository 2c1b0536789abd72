# keepalived's VRRP on the two servers of integration/lib/small.sh, as a baseline.

boot_keepalived() { # SERVER INTERVAL
    plug_in "$1" "2${1#s}"
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
    cat >"$RUN/$1/keepalived.conf" <<END
vrrp_script listens {
    script "/bin/sh -c 'ss -Hltn sport = :80 | grep -q .'"
}
vrrp_instance web {
    version 3
    interface eth0
    virtual_router_id 1
    advert_int $2
    virtual_ipaddress {
        $VIP4
    }
    track_script {
        listens
    }
}
END
    rm -f "$RUN/$1"/vrrp*.pid
    start_daemon "$1" keepalived keepalived -nlP -f "$RUN/$1/keepalived.conf" -p "$RUN/$1/vrrp0.pid" -r "$RUN/$1/vrrp1.pid"
}
master() { for x in s1 s2; do ! in_ns $x ip address show eth0 | grep -q " $VIP4/" || echo $x; done; }
has_master() { [[ $(master) = s? && $(cat $RUN/log/s?-keepalived.log | grep -c 'Entering BACKUP') -ge $1 ]] && answers $VIP4 1; } # STARTS

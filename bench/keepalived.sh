# keepalived's VRRP on the two servers of integration/lib/small.sh, as a baseline.

boot_keepalived() { # SERVER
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

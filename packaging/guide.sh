# For tests that follow the manual with the packages, in containers or on stock machines. They set `work`, a folder.

check() { # WHAT COMMAND...
    last_claim=$1
    keep_output "${@:2}" || die "failed: $last_claim"
    printf 'PASS: %s (at %d s)\n' "$1" $SECONDS
}
check_soon() { check "$1" comes_true 36 keep_output "${@:2}"; } # WHAT COMMAND...
keep_output() { "$@" >"$work/out" 2>&1 </dev/null; }            # COMMAND...

# The N-th block of code of that language, or of none, in a chapter of a document.
code() { # DOCUMENT CHAPTER LANGUAGE N
    awk -v chapter="$2" -v fence="\`\`\`$3" -v n="$4" '
        $0 == "```" && taking { exit }
        taking { print }
        /^#/ && !taking { inside = index($0, chapter) > 0 }
        inside && $0 == fence && --n == 0 { taking = 1 }' "$1" | grep . || die "$1: no code in \"$2\""
}

guide() { code docs/start/anycast.md "$@"; } # CHAPTER LANGUAGE N

# Routes the tunnels' sources to their nodes, and runs BIRD.
start_switch() {
    ip route add 198.51.100.16/28 via 192.0.2.11
    ip route add 198.51.100.32/28 via 192.0.2.12
    code docs/setup/bgp.md "Spines by BIRD" "" 1 >"$work/switch.conf"
    bird -c "$work/switch.conf" -s "$work/switch.ctl"
}
is_served_by_both() { [ "$(ip route show 203.0.113.10 | grep -c 'nexthop via 192.0.2.1[12] ')" = 2 ]; }

# The same packages with a later version, whose programs say so.
make_later_packages() { # FROM-FOLDER TO-FOLDER
    local package version later
    version=$(dpkg-deb -f "$1"/holdfast_*.deb Version)
    later=${version%%.*}.9${version#*.?}
    mkdir -p "$2"
    for package in "$1"/holdfast_*.deb "$1"/holdfast-host_*.deb; do
        dpkg-deb -R "$package" "$work/tree"
        sed -i "s/\([ /]\)${version//./\\.}/\1$later/g" "$work/tree/DEBIAN/control" "$work"/tree/usr/sbin/*
        dpkg-deb -Znone -b "$work/tree" "$2/${package##*/}" >/dev/null
        rm -r "$work/tree"
    done
}

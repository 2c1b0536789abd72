# Who is where. All addresses come from ranges for documentation (RFC 5737, RFC 3849); links,
# which need many, from the range for benchmarks (RFC 2544).
#
#   clients ---- edge ==== spines ==== LB nodes (lb1, ...)
#                             \\====== backends (be1, ...)
#
# Every LB node and every backend has a link to every spine; a namespace's interfaces carry the
# names of the namespaces at their other ends.
#
# With a segment (lab up --segment) nodes have one link only, to a bridge that all spines are on.
#
# All of it is in tables, by host. A function that prints an address costs a process, and a lab looks
# up thousands.

PREFIX=hf-
VIPS_IPIP=(203.0.113.10 2001:db8:cafe::10)
VIPS_GUE=(203.0.113.11 2001:db8:cafe::11)
VIPS=("${VIPS_IPIP[@]}" "${VIPS_GUE[@]}")
WIDE_VIPS=(203.0.113.64/28) # of scenarios; backends have them all
SOURCES_PER_CLIENT=16
FIRST_EPHEMERAL_PORT=10240

MAX_SPINES=4
MAX_NODES=14
MAX_BACKENDS=99
MAX_CLIENTS=7

declare -A AS=([edge]=64600 [spine]=64601 [lb]=64602 [be]=64603) # one for each tier, as in RFC 7938

# On the segment: hosts' own addresses, and the virtual next hops that nodes hold.
SEGMENT4=198.19.0 SEGMENT6=2001:db8:5e6:
NEXT_HOPS=16
STEADY_OPTIONS="{next_hops: $NEXT_HOPS, prefix: $SEGMENT4.64/28, prefix_ipv6: \"$SEGMENT6:40/124\"}"

declare -A ADDRESS4=() ADDRESS6=() # on a host's loopback; they stand for the host
declare -A SOURCE4=() SOURCE6=()   # what a node's tunnels come from: prefixes that are routed to it
declare -A CLIENT4=() CLIENT6=()   # prefixes of clients
# Where a backend's tunnels end. Odd ones are reached over IPv4, even ones over IPv6: with the VIPs'
# families that is all four combinations.
declare -A TUNNEL_END=()
declare -A LINK4=() LINK6=() # [A,B]: the address that B has on its link to A
declare -A NEIGHBOURS=()     # hosts that one speaks BGP with
LINKS=()                     # "A B", A being the side nearer to the clients

role_is() { [ "${1%%[0-9]*}" = "$2" ]; } # HOST ROLE
family_is_6() { [[ $1 = *:* ]]; }        # ADDRESS

# What the lab of these sizes consists of.
lay_out() { # by SPINES NODES BACKENDS CLIENTS SEGMENT
    local i a b
    SPINE_NAMES='' NODE_NAMES='' BACKEND_NAMES='' CLIENT_NAMES='' LINKS=() NEIGHBOURS=()
    ADDRESS4[edge]=192.0.2.200 ADDRESS6[edge]=2001:db8:ed::1
    for ((i = 1; i <= SPINES; i++)); do
        SPINE_NAMES+="${SPINE_NAMES:+ }spine$i"
        ADDRESS4[spine$i]=192.0.2.$((200 + i)) ADDRESS6[spine$i]=2001:db8:5e:$i::1
    done
    for ((i = 1; i <= NODES; i++)); do
        NODE_NAMES+="${NODE_NAMES:+ }lb$i"
        ADDRESS4[lb$i]=198.51.100.$((16 * i + 1)) ADDRESS6[lb$i]=2001:db8:1b:$i::1
        SOURCE4[lb$i]=198.51.100.$((16 * i))/28 SOURCE6[lb$i]=2001:db8:1b:$i::/64
    done
    for ((i = 1; i <= BACKENDS; i++)); do
        BACKEND_NAMES+="${BACKEND_NAMES:+ }be$i"
        ADDRESS4[be$i]=192.0.2.$((100 + i)) ADDRESS6[be$i]=2001:db8:be:$i::1
        if ((i % 2)); then TUNNEL_END[be$i]=${ADDRESS4[be$i]}; else TUNNEL_END[be$i]=${ADDRESS6[be$i]}; fi
    done
    for ((i = 1; i <= CLIENTS; i++)); do
        CLIENT_NAMES+="${CLIENT_NAMES:+ }client$i"
        CLIENT4[client$i]=203.0.113.$((128 + 16 * (i - 1)))/28 CLIENT6[client$i]=2001:db8:c1:$i::/64
        ADDRESS4[client$i]=${CLIENT4[client$i]%/*} ADDRESS6[client$i]=${CLIENT6[client$i]%/64}1
    done
    HOSTS="edge ${SEGMENT:+segment }$SPINE_NAMES $NODE_NAMES $BACKEND_NAMES $CLIENT_NAMES"
    # What links of nodes lead to, and those of spines towards nodes.
    NODE_SIDES=$SPINE_NAMES SPINE_SIDES=$NODE_NAMES
    [ -z "$SEGMENT" ] || NODE_SIDES=segment SPINE_SIDES=segment

    for b in $CLIENT_NAMES; do link edge "$b"; done
    for a in $SPINE_NAMES; do
        link edge "$a"
        [ -n "$SEGMENT" ] || for b in $NODE_NAMES; do link "$a" "$b"; done
        for b in $BACKEND_NAMES; do link "$a" "$b"; done
    done
    [ -z "$SEGMENT" ] || for b in $SPINE_NAMES $NODE_NAMES; do link_to_segment "$b"; done
}
link() { # A B
    local n=${#LINKS[@]} four six
    LINKS+=("$1 $2")
    printf -v four '198.18.%d.%d' $((n / 128)) $((n % 128 * 2))
    printf -v six '2001:db8:ff00:%x::' "$n"
    LINK4[$2,$1]=$four LINK4[$1,$2]=${four%.*}.$((${four##*.} + 1))
    LINK6[$2,$1]=${six}0 LINK6[$1,$2]=${six}1
    role_is "$2" client || { NEIGHBOURS[$1]+="$2 " NEIGHBOURS[$2]+="$1 "; }
}
# Spines are 1 to 4 there.
link_to_segment() { # SPINE|NODE
    local n=${1##*[a-z]} x others=$NODE_NAMES
    role_is "$1" spine || { n=$((10 + n)) others=$SPINE_NAMES; }
    LINKS+=("segment $1")
    NEIGHBOURS[$1]+="$others "
    LINK4[segment,$1]=$SEGMENT4.$n
    printf -v "LINK6[segment,$1]" '%s:%x' "$SEGMENT6" "$n"
    for x in $others; do LINK4[$x,$1]=${LINK4[segment,$1]} LINK6[$x,$1]=${LINK6[segment,$1]}; done
}

# As `lab up` was told.
load_sizes() {
    [ -r "$RUN/sizes" ] || die "the $(lab_title) is not up; \`$(lab_command) up\`"
    source "$RUN/sizes"
    lay_out
}

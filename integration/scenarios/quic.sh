#!/bin/bash
# QUIC connections whose clients move go on: half of them change their port by themselves, half get
# another one from a NAT. Servers name themselves in connection IDs, each in another way. Meanwhile
# a backend is drained, a node dies, and routers hash anew.
source "$(dirname "$0")/../lib/scenario.sh"

vip=${VIPS_IPIP[1]}
port=4433
plain_port=4434 # of servers that know nothing of this
downloads=200
key=$(openssl rand -hex 16)
install -m 600 /dev/stdin "$SCRATCH/quic.key" <<<"$key"

# Rotation, lengths of server ID and nonce, key.
ways=("0 8 8 -" "1 8 8 $key" "2 3 4 $key" "3 9 8 $key")
server_id() { printf %s "$1" | sha256sum | head -c $((2 * $2)); } # BACKEND BYTES

write_config() { # with|without
    local way
    printf "    - {address: '$vip', port: %s, protocol: udp, pool: quic}\n" $port $plain_port \
        >"$SCRATCH/service"
    {
        echo "    - name: quic"
        [ "$1" = without ] || echo "      quic_lb:"
        for way in "${ways[@]}"; do
            set -- "$1" $way
            [ "$1" = without ] || echo "          - {rotation: $2, server_id_length: $3," \
                "nonce_length: $4$([ "$5" = - ] || echo ", key_file: $SCRATCH/quic.key")}"
        done
        echo "      backends:"
        for x in $BACKEND_NAMES; do
            echo "          - {name: $x, address: ${ADDRESS4[$x]}}"
        done
    } >"$SCRATCH/pool"
}
take_config() {
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" "/^services:/r $SCRATCH/service
            /^pools:/r $SCRATCH/pool"
    done
    reload_all lbnode
}

mkdir "$SCRATCH/www"
head -c 20000 /dev/urandom >"$SCRATCH/www/page"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=lab \
    -keyout "$SCRATCH/server.key" -out "$SCRATCH/server.crt" 2>/dev/null
servers=()
at_exit 'kill "${servers[@]}" 2>/dev/null'
for ((i = 0; i < BACKENDS; i++)); do
    read -r rotation id_bytes nonce_bytes with_key <<<"${ways[i % ${#ways[@]}]}"
    start_in "be$((i + 1))" env LD_PRELOAD="$BIN/integration/quic_ids.so" \
        QUIC_ID="$rotation $(server_id "be$((i + 1))" "$id_bytes") $nonce_bytes $with_key" \
        gtlsserver --quiet --htdocs "$SCRATCH/www" "$vip" $port "$SCRATCH/server.key" \
        "$SCRATCH/server.crt" >"$SCRATCH/server$i" 2>&1
    servers+=($!)
    start_in "be$((i + 1))" gtlsserver --quiet --htdocs "$SCRATCH/www" "$vip" $plain_port \
        "$SCRATCH/server.key" "$SCRATCH/server.crt" >"$SCRATCH/plain$i" 2>&1
    servers+=($!)
done

# Each client has an address of its own, by its user: where all have one, a client that moves may
# get the port that another one had a moment ago, and with it that one's pin.
chmod 711 "$SCRATCH"
prefix=${CLIENT6[client1]}
gateway=$(client ip -6 -json route show default | gojq -r '.[0].gateway')
address_of_user() { echo "${prefix%/64}$(printf %x "$1")"; }
at_exit 'while client ip -6 rule del priority 100 2>/dev/null; do :; done'
take_addresses_back() { # USER COUNT
    local u
    for ((u = $1; u < $1 + $2; u++)); do
        echo "route flush table $u"
        echo "address del $(address_of_user $u)/128 dev lo"
    done | client ip -6 -batch -
}
give_addresses() { # USER COUNT
    local u
    at_exit "take_addresses_back $1 $2"
    for ((u = $1; u < $1 + $2; u++)); do
        echo "address replace $(address_of_user $u)/128 dev lo nodad"
        echo "route replace default via $gateway src $(address_of_user $u) table $u"
        echo "rule add uidrange $u-$u lookup $u priority 100"
    done | client ip -6 -batch -
}

# The client moves three seconds after the handshake, and sends its request two seconds later.
moving=(--change-local-addr=3s --delay-stream=5s)
download() { # NAME PORT OPTION...
    client timeout 20 setpriv --reuid="$((user + $1))" --clear-groups gtlsclient --quiet \
        --no-quic-dump --no-http-dump --exit-on-all-streams-close --timeout=10s \
        --download="$SCRATCH/got/$1" "${@:3}" "$vip" "$2" "https://[$vip]:$2/page" \
        >"$SCRATCH/got/$1.log" 2>&1 || true
}
user=20000
begin_downloads() { # COUNT PORT OPTION...
    local i move
    clients=()
    user=$((user + 1000))
    give_addresses $user "$1"
    rm -rf "$SCRATCH/got"
    seq -f "$SCRATCH/got/%g" 0 $(($1 - 1)) | xargs install -d -m 777
    for ((i = 0; i < $1; i++)); do
        if ((i % 2)); then move=(--nat-rebinding); else move=(); fi
        download "$i" "${@:2}" "${move[@]}" &
        clients+=($!)
    done
}
# Sets `whole` to how many pages came whole.
end_downloads() {
    local sum
    read -r sum _ < <(sha1sum "$SCRATCH/www/page")
    wait "${clients[@]}"
    whole=$(find "$SCRATCH/got" -name page -exec sha1sum {} + | grep -c "^$sum ") || true
}

write_config without
take_config
begin_downloads 40 $port "${moving[@]}"
end_downloads
say "without quic_lb $whole of 40 downloads ended well"
expect "moves break connections without quic_lb" [ "$whole" -lt 30 ]

write_config with
take_config
chmod 644 "$SCRATCH/quic.key"
expect_refusal "a key that everybody can read is refused" 1 "everyone can access the key file" \
    lbctl lb1 check "$RUN/lb1/holdfast.yaml"
chmod 600 "$SCRATCH/quic.key"
begin_downloads 40 $plain_port --delay-stream=1s
end_downloads
expect "servers that don't name themselves are no worse off: $whole of 40" [ "$whole" = 40 ]
flows=$(count nodes flows_new)
begin_downloads $downloads $port "${moving[@]}"
have_shaken_hands() { # and say nothing until they move
    local packets
    packets=$(count nodes forwarded)
    [ "$(count nodes flows_new)" -ge $((flows + downloads)) ] &&
        [ "$(count nodes forwarded)" = "$packets" ]
}
wait_for 30 "all clients to have a connection" have_shaken_hands
override lb1 quic/be1=drain >/dev/null
kill_node lb2
rehash
end_downloads
expect "all of $downloads downloads end well, though their clients move: $whole" \
    [ "$whole" = $downloads ]
override lb1 quic/be1=undrain >/dev/null
return_node lb2

# The cluster that `integration/demo --keep` leaves: its servers, its traffic, and what to try in
# it. Its services and pools are in integration/demo.yaml.

WEB_VIPS=("${VIPS_IPIP[@]}")
DNS_VIPS=("${VIPS_GUE[@]}")
WEB_SERVERS="be1 be2 be3 be4"
NAME_SERVERS="be5 be6 be7"
TRAFFIC_HOURS=4
CHANGED_CONFIG=$RUN/changed.yaml

# The lab's responder knows too little of DNS. dnsmasq takes its place, also in `lab status`.
start_name_server() { # BACKEND
    kill_program "$1" responder
    start_daemon "$1" responder dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file \
        --log-facility=- --no-resolv --no-hosts --bind-interfaces \
        "${DNS_VIPS[@]/#/--listen-address=}" --local=/example.net/ \
        --host-record="www.example.net,${WEB_VIPS[0]},${WEB_VIPS[1]}"
    wait_for 30 "the name server on $1" says "$1" responder started
}

start_traffic() {
    start_daemon client1 traffic python3 "$TOP/integration/clients/demo_traffic.py" $((TRAFFIC_HOURS * 3600)) \
        "${WEB_VIPS[0]},${WEB_VIPS[1]}" "${DNS_VIPS[0]},${DNS_VIPS[1]}"
}

# It is also made and rolled back once. Otherwise `lbctl rollback` before any `lbctl apply` would
# remove the story's backends again.
prepare_change() {
    sed '/name: be4,/s/weight: 100/weight: 300/' "$RUN/lb1/lab.yaml" >"$CHANGED_CONFIG"
    lbctl lb1 apply "$CHANGED_CONFIG" >/dev/null
    lbctl lb1 rollback >/dev/null
}

is_fine_and_busy() {
    has lb1 status '.state == "fine" and each(.pools[]; .usable == .total and .packets_per_second > 0)'
}
prepare_cluster() {
    local backend
    for backend in $NAME_SERVERS; do start_name_server "$backend"; done
    prepare_change
    start_traffic
    wait_for 60 "the cluster to be fine; see \`$(lab_command) exec lb1 lbctl status\`" is_fine_and_busy
}

# Taking the lab down removes its logs, and the reports of the demo's clients.
keep_demo_logs() {
    local kept=$BIN/failures/demo${HF_LAB:+-$HF_LAB}
    rm -rf "$kept" && mkdir -p "$kept" && cp -r "$RUN/log" "$kept/" || return
    [ ! -d "$RUN/demo" ] || cp -r "$RUN/demo/." "$kept/log"
    say "the demo has failed; its logs are in $kept/log"
}

# tests/web/demo_test takes the commands from this text, by the words before them.
show_things_to_try() { # URL
    local lbctl web_server="integration/tools/demo-web-server${HF_LAB:+ --name $HF_LAB}"
    lbctl="$(lab_command) exec lb1 lbctl"
    cat <<END

   The pool web serves HTTP on ${WEB_VIPS[0]}, and the pool dns serves DNS on ${DNS_VIPS[0]}. Both
   have health checks. A client sends light traffic to both for the next $TRAFFIC_HOURS hours.

   The status page: $1

   Keep it open, and paste these commands in the top folder of this clone.

   1. Drain a backend. web/be1 finishes its connections, and gets no new ones.
      do:    $lbctl drain backend web/be1 --reason 'new disk'
      look:  $lbctl backends --pool web
      undo:  $lbctl undrain backend web/be1

   2. Kill a web server. Within 6 s its check fails, and new connections go to the other three.
      do:    $web_server kill be2
      look:  $lbctl status
      undo:  $web_server start be2

   3. Change a pool on all nodes. web/be4 gets three times the weight, and so half of the visits.
      do:    $lbctl apply $CHANGED_CONFIG
      look:  $lbctl backends --pool web
      undo:  $lbctl rollback

   To end it all: $(lab_command) down
END
}

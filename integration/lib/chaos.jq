# The report of a run of events, from those of its loads: the long-lived one first, then the young
# ones and the groups of clients. $happened: [{at, name}]; $doomed: the backend that an event may have killed.
def lost_with_backend($happened; $doomed):
    if $happened | any(.name == "backend_killed") then .lost[$doomed] // 0 else 0 end;
def report($happened; $doomed):
    def sum(f): map(f) | add;
    max_by(.longest_gap_ms) as $worst |
    # UDP flows leave the killed backend, whose port is closed.
    (map(select(.group == "udp") | lost_with_backend($happened; $doomed)) | add // 0) as $moved |
    ($moved + (.[0] | lost_with_backend($happened; $doomed))) as $dead |
    map(if .group == "udp" then .excused = lost_with_backend($happened; $doomed) else . end) |
    {
        events: ($happened | length),
        connections: sum(.connections),
        # Young connections count like the others; none of theirs is to the killed backend.
        broken: (sum(.broken + .stalled) - $dead),
        broken_by_group: (map(select(.group and .broken + .stalled > (.excused // 0))) | group_by(.group) |
            map({(.[0].group): sum(.broken + .stalled - (.excused // 0))}) | add // {}),
        to_dead_backends: $dead,
        longest_gap_ms: $worst.longest_gap_ms,
        longest_gap_in:
            ([$happened[] | select(.at <= $worst.longest_gap_at + 0.2)] | last.name // "opening"),
        retransmits: sum(.retransmits),
        faults: (map(.faults | to_entries) | add | group_by(.key) |
            map({(.[0].key): (map(.value) | add)}) | add)
    };

# $load: the report of connections that did not go through Holdfast, or null.
def by_hash($load; $happened; $doomed):
    $load | if . then
        {by_hash: {connections, broken: (.broken + .stalled - lost_with_backend($happened; $doomed))}}
    else {} end;

def in_words:
    "\(.events) events; of \(.connections) connections \(.broken) broke" +
    (.broken_by_group | to_entries | map("\(.key): \(.value)") |
        if length > 0 then " (\(join(", ")))" else "" end) +
    (if .to_dead_backends > 0
        then ", and \(.to_dead_backends) to the backend that was killed" else "" end) +
    "; longest gap \(.longest_gap_ms) ms (\(.longest_gap_in)); " +
    if .by_hash then "by hash alone \(.by_hash.broken) of \(.by_hash.connections) broke" else
        "\(.extra_hops) extra hops a packet; \(.records) records, \(.gossip_bytes) bytes of gossip"
    end;

# The table of integration/compare, from such reports with their mode and event.
def comparison:
    def row: "| " + join(" | ") + " |";
    def of($event; $mode): map(select(.event == $event and .mode == $mode)) | first;
    (["event", "connections", "hash only", "each node alone", "alone, with cookies",
        "pins for all", "Holdfast", "longest gap, ms", "extra hops a packet", "records",
        "gossip, KB", "records with pins for all", "their gossip, KB"] | row),
    "|---|" + ("---:|" * 12),
    (reduce .[] as $r ([]; if any(.[]; . == $r.event) then . else . + [$r.event] end))[] as $e |
    of($e; "holdfast") as $h |
    (["`\($e)`", $h.connections, of($e; "hash").broken, of($e; "alone").broken,
        of($e; "cookies-alone").broken, of($e; "pins").broken, "**\($h.broken)**",
        $h.longest_gap_ms, $h.extra_hops, $h.records,
        ($h.gossip_bytes / 1000 | round), (of($e; "pins") | .records, (.gossip_bytes / 1000 | round))] | map(tostring) | row);

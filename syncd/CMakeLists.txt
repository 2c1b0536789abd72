# The protocol: no socket, no clock. The simulator, tests and fuzzers link it, too.
add_library(sync_core STATIC
    core/timer_heap.c
    core/call.c
    core/channel.c
    core/cluster_clock.c
    core/exchange.c
    core/fetch.c
    core/frames.c
    core/handshake.c
    core/local_health.c
    core/join.c
    core/large_ping.c
    core/lookup.c
    core/member.c
    core/membership.c
    core/message.c
    core/kv_gossip.c
    core/outbox.c
    core/owners.c
    core/probe.c
    core/random.c
    core/receive.c
    core/records.c
    core/replay.c
    core/request.c
    core/rumour.c
    core/seal.c
    core/snapshot.c
    core/record_store.c
    core/sync.c
    core/view.c)
target_link_libraries(sync_core PUBLIC messages holdfast m)

add_executable(syncd
    calls.c
    daemon.c
    events.c
    keygen.c
    main.c
    metrics.c
    node_client.c
    node_message.c
    node_socket.c
    node_input.c
    seed_listener.c
    seeds.c
    streams.c
    tcp.c
    udp.c)
target_link_libraries(syncd PRIVATE sync_core holdfast_daemon PkgConfig::UV
                      PkgConfig::CAPNG)

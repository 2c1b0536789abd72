# Decisions and BIRD's control protocol, without I/O: tests and the fuzzer link it, too.
add_library(bgp_core STATIC
    core/announce.c
    core/apply.c
    core/cover.c
    core/driver.c
    core/exports.c
    core/include.c
    core/kernel_routes.c
    core/bird_poll.c
    core/other_routes.c
    core/protocols.c
    core/reply.c
    core/sent.c
    core/session_history.c
    core/sessions.c
    core/vip_sets.c
    core/bird_cli.c
    problems.c)
target_link_libraries(bgp_core PUBLIC holdfast m)

add_executable(lbbgp
    requests.c
    bird.c
    bird_conf.c
    daemon.c
    device.c
    files.c
    links.c
    main.c
    metrics.c
    neighbour_spec.c
    own_address.c
    route_watch.c)
target_link_libraries(lbbgp PRIVATE bgp_core messages holdfast_daemon holdfast_next_hop PkgConfig::UV
                      PkgConfig::SYSTEMD)

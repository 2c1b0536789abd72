bpf_object(host_bpf bpf/host.bpf.c)

add_executable(lbhost
    agent.c
    arp.c
    backlog.c
    bound.c
    by_hand.c
    claim.c
    claim_sender.c
    clsact.c
    cookie.c
    dataplane.c
    doctor.c
    enable.c
    filters.c
    host_metrics.c
    list_server.c
    listeners.c
    local_route.c
    main.c
    namespaces.c
    options_file.c
    published.c
    setup.c
    sockets.c
    vips.c)
target_link_libraries(lbhost PRIVATE holdfast_bpf holdfast_next_hop host_bpf PkgConfig::MNL PkgConfig::UV)

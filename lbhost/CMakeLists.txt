bpf_object(host_bpf bpf/host.bpf.c)
bpf_object(host_tc_bpf bpf/host_tc.bpf.c)

add_executable(lbhost
    agent.c
    bound.c
    by_hand.c
    claim.c
    claim_sender.c
    conntrack.c
    cookie.c
    dataplane.c
    doctor/examine.c
    doctor/interfaces.c
    doctor/ports.c
    doctor/services.c
    doctor/trial.c
    enable.c
    filters.c
    hooks.c
    host_metrics.c
    list_server.c
    listeners.c
    local_route.c
    main.c
    namespaces.c
    programs.c
    published.c
    report/queues.c
    report/reporter.c
    report/results.c
    service_sockets.c
    setup.c
    sockets.c
    uppers.c
    vips.c)
target_link_libraries(lbhost PRIVATE holdfast_bpf holdfast_next_hop host_bpf host_tc_bpf PkgConfig::MNL PkgConfig::UV)

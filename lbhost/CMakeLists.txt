bpf_object(host_bpf bpf/host.bpf.c)
bpf_object(host_tc_bpf bpf/host_tc.bpf.c)

add_executable(lbhost
    agent.c
    claims/claim.c
    claims/claim_sender.c
    dataplane/socket_programs.c
    dataplane/cookie.c
    dataplane/dataplane.c
    dataplane/hooks.c
    dataplane/namespaces.c
    dataplane/native_marker.c
    dataplane/programs.c
    dataplane/service_sockets.c
    dataplane/gro_splitter.c
    doctor/examine.c
    doctor/interfaces.c
    doctor/listeners.c
    doctor/ports.c
    doctor/ruleset.c
    doctor/services.c
    doctor/selftest.c
    host_metrics.c
    leave.c
    lists/conntrack.c
    lists/close_events.c
    lists/list_server.c
    lists/sockets.c
    lists/nat_connections.c
    load/census.c
    load/cpu.c
    load/meter.c
    main.c
    own_clients.c
    report/baseline.c
    report/queues.c
    report/reporter.c
    report/results.c
    setup/manual_setup.c
    setup/enable.c
    setup/local_route.c
    setup/options.c
    setup/outage.c
    setup/setup.c
    vips.c)
target_link_libraries(lbhost PRIVATE holdfast_hairpin holdfast_next_hop host_bpf host_tc_bpf PkgConfig::JANSSON
                      PkgConfig::MNL PkgConfig::UV)

# install.sh as a C string, after the units as its variables. A package does that work itself.
set(script "")
if(HF_LBHOST_ALONE)
    set(units ${PROJECT_SOURCE_DIR}/packaging)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
                 install.sh ${units}/lbhost.service ${units}/lbhost-boot.service ${units}/lbhost-leave.service)
    file(READ ${units}/lbhost.service service)
    file(READ ${units}/lbhost-boot.service boot_service)
    file(READ ${units}/lbhost-leave.service leave_service)
    file(READ install.sh script)
    foreach(name service boot_service leave_service)
        string(REPLACE "'" "'\\''" text "${${name}}")
        string(PREPEND script "${name}='${text}'\n")
    endforeach()
    string(HEX "${script}" script)
    string(REGEX REPLACE "(..)" "\\\\x\\1" script "${script}")
endif()
file(CONFIGURE OUTPUT install.sh.h CONTENT "#define HF_INSTALL_SH \"@script@\"\n" @ONLY)

if(HF_STATIC)
    # Unused functions go, and with them all calls of NSS. lib/bpf/module_btf.c replaces a function of libbpf.
    target_link_options(lbhost PRIVATE -static-pie -Wl,--gc-sections,--allow-multiple-definition,-z,now)
    target_link_options(lbhost PRIVATE -Wl,-Map=${CMAKE_CURRENT_BINARY_DIR}/lbhost.map) # for packaging/static-licenses
endif()

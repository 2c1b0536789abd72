# Enough for backtraces, and faster to compile.
add_compile_options($<$<CONFIG:RelWithDebInfo>:-g1>)

# In seconds, for tests that give way to labs. On a busy machine they get a twentieth of a processor.
set(LONG_TIMEOUT 3600)

add_library(frame STATIC frame.c)

add_library(seed STATIC seed.c)
target_link_libraries(seed PUBLIC PkgConfig::SODIUM)

add_library(xdp_harness STATIC xdp_harness.c)
target_link_libraries(xdp_harness PUBLIC lbnode_settle lbnode_dataplane frame)

# What `tests/run --sanitized` needs. clang-tidy needs the skeletons.
add_custom_target(units_and_fuzzers)
add_dependencies(units_and_fuzzers lbnode syncd lbbgp lbhost lbctl holdfast-feed skeletons)

# hf_test(FOLDER NAME LIBRARY...): NAME_test.c, a cmocka program and a ctest of that label. What only computes is nice
# to the labs that run at the same time.
function(hf_test folder name)
    add_executable(${name}_test ${folder}/${name}_test.c)
    target_link_libraries(${name}_test PRIVATE ${ARGN} PkgConfig::CMOCKA)
    # The test's own code runs once: optimizing it takes longer than it saves.
    set_source_files_properties(${folder}/${name}_test.c PROPERTIES COMPILE_OPTIONS $<$<CONFIG:RelWithDebInfo>:-Og>)
    if(folder STREQUAL packet AND NOT name STREQUAL flood) # the longest, which would end last
        set(after_others nice)
    endif()
    if(folder STREQUAL unit)
        add_dependencies(units_and_fuzzers ${name}_test)
    endif()
    add_test(NAME ${folder}.${name} COMMAND ${after_others} ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:${name}_test>)
    set_tests_properties(${folder}.${name} PROPERTIES LABELS ${folder} TIMEOUT ${LONG_TIMEOUT})
endfunction()

add_library(bird_talk STATIC unit/bird_talk.c)
target_link_libraries(bird_talk PUBLIC bgp_core PkgConfig::CMOCKA)

# What needs no rights, and finishes in seconds.
hf_test(unit address holdfast)
hf_test(unit caller holdfast_socket)
add_library(config_file STATIC unit/config_file.c)
target_link_libraries(config_file PUBLIC holdfast PkgConfig::CMOCKA)
hf_test(unit config config_file)
hf_test(unit config_pools config_file)
hf_test(unit config_learn config_file)
hf_test(unit config_clients config_file)
hf_test(unit config_digest config_file)
hf_test(unit instance holdfast)
hf_test(unit fixed_keys holdfast_daemon)
hf_test(unit digest holdfast PkgConfig::BPF)
hf_test(unit maglev holdfast)
hf_test(unit speakers holdfast)
hf_test(unit steady lbnode_steady)
hf_test(unit hearing lbnode_steady)
hf_test(unit arp_pace lbnode_steady)
hf_test(unit discovery lbnode_discovery)
hf_test(unit dns lbnode_discovery)
hf_test(unit dns_targets lbnode_discovery sync_core)
hf_test(unit card holdfast)
hf_test(unit ethtool holdfast)
hf_test(unit envelope holdfast PkgConfig::BPF)
target_sources(envelope_test PRIVATE ${PROJECT_SOURCE_DIR}/lbhost/claim.c)
hf_test(unit keys holdfast)
hf_test(unit key_files holdfast_socket)
target_sources(key_files_test PRIVATE ${PROJECT_SOURCE_DIR}/lbctl/doctor/keys.c ${PROJECT_SOURCE_DIR}/syncd/keygen.c)
hf_test(unit answers lbnode_flows)
hf_test(unit summary lbnode_settle)
hf_test(unit host_doctor holdfast_next_hop PkgConfig::JANSSON)
target_sources(host_doctor_test PRIVATE ${PROJECT_SOURCE_DIR}/lbhost/listeners.c ${PROJECT_SOURCE_DIR}/lbhost/ruleset.c
               ${PROJECT_SOURCE_DIR}/lbhost/vips.c)
hf_test(unit translations holdfast)
target_sources(translations_test PRIVATE ${PROJECT_SOURCE_DIR}/lbhost/translations.c)
hf_test(unit options_file holdfast)
hf_test(unit preflight holdfast_bpf)
hf_test(unit rounds)
target_sources(rounds_test PRIVATE ${PROJECT_SOURCE_DIR}/bench/rounds.c)
hf_test(unit repairs holdfast)
hf_test(unit quic_lb holdfast)
hf_test(unit mptcp holdfast seed)
hf_test(unit answer load_core)
hf_test(unit recorder recorder_core)
add_test(NAME unit.postmortem
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/postmortem_test.py)
set_tests_properties(unit.postmortem PROPERTIES LABELS unit TIMEOUT 60)
add_test(NAME unit.manual COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/manual_test.py $<TARGET_FILE:lbctl>)
set_tests_properties(unit.manual PROPERTIES LABELS unit TIMEOUT 120)
add_test(NAME unit.worker_config
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/worker_config_test.py $<TARGET_FILE:lbbgp>)
set_tests_properties(unit.worker_config PROPERTIES LABELS unit TIMEOUT 60)
add_test(NAME unit.version COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/version_test.py)
set_tests_properties(unit.version PROPERTIES LABELS unit TIMEOUT 60)
add_test(NAME unit.verdict COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/verdict_test.py)
set_tests_properties(unit.verdict PROPERTIES LABELS unit TIMEOUT 120)
add_test(NAME unit.feed
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/feed/feed_test.py $<TARGET_FILE:holdfast-feed>)
set_tests_properties(unit.feed PROPERTIES LABELS unit TIMEOUT 200)
add_test(NAME unit.compat COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/compat/check.py ${PROJECT_BINARY_DIR})
add_test(NAME unit.stored COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/compat/stored_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(unit.compat unit.stored PROPERTIES LABELS unit TIMEOUT ${LONG_TIMEOUT})
add_test(NAME long.chart COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/compat/chart.py)
set_tests_properties(long.chart PROPERTIES LABELS long TIMEOUT ${LONG_TIMEOUT} SKIP_RETURN_CODE 77) # it installs Helm
add_test(NAME long.downgrade COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/compat/downgrade_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(long.downgrade PROPERTIES LABELS long TIMEOUT ${LONG_TIMEOUT} SKIP_RETURN_CODE 77) # it builds former releases
hf_test(unit sets bgp_core)
hf_test(unit announce bgp_core)
hf_test(unit cover bgp_core)
hf_test(unit carrier bgp_core)
hf_test(unit bird bird_talk)
hf_test(unit bird_operator bird_talk)
hf_test(unit sent bird_talk)
hf_test(unit bird_trouble bird_talk)
hf_test(unit arrivals lbnode_flows)
hf_test(unit silence lbnode_flows)
hf_test(unit asking lbnode_sync)
hf_test(unit backends lbnode_plan)
hf_test(unit choices lbnode_plan)
hf_test(unit flood_of_flows lbnode_flows)
hf_test(unit flow_table lbnode_flows lbnode_dataplane)
hf_test(unit layout lbnode_flows lbnode_dataplane)
set_tests_properties(unit.layout PROPERTIES WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
hf_test(unit guesses lbnode_flows)
hf_test(unit past lbnode_flows)
hf_test(unit fake_daemon lbctl_asking)
set_tests_properties(unit.fake_daemon PROPERTIES ENVIRONMENT LBCTL=$<TARGET_FILE:lbctl>)
add_dependencies(fake_daemon_test lbctl)
add_library(fake_cluster STATIC unit/fake_cluster.c unit/fake_node.c unit/http.c)
target_link_libraries(fake_cluster PUBLIC holdfast_socket)
hf_test(unit lbctl_json fake_cluster PkgConfig::JANSSON)
hf_test(unit here fake_cluster)
hf_test(unit versions fake_cluster)
hf_test(unit serve fake_cluster PkgConfig::JANSSON)
hf_test(unit api fake_cluster PkgConfig::JANSSON)
set_tests_properties(unit.lbctl_json unit.here unit.versions unit.serve unit.api PROPERTIES ENVIRONMENT LBCTL=$<TARGET_FILE:lbctl>
                     WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_dependencies(lbctl_json_test lbctl)
set_property(TEST unit.here APPEND PROPERTY ENVIRONMENT SYNCD=$<TARGET_FILE:syncd> LBBGP=$<TARGET_FILE:lbbgp>)
add_dependencies(here_test lbctl syncd lbbgp)
add_dependencies(versions_test lbctl)
hf_test(unit connections lbctl_changes)
hf_test(unit next_hops lbctl_problems)
hf_test(unit consul feed_core)
hf_test(unit feed_url feed_core holdfast_curl)
target_sources(feed_url_test PRIVATE ${PROJECT_SOURCE_DIR}/feed/http.c)
hf_test(unit feed_leaders feed_core)
hf_test(unit feed_reports feed_core)
hf_test(unit feed_services feed_core)
hf_test(unit address_range holdfast)
hf_test(unit address_notice lbnode_plan)
hf_test(unit staging config_file lbnode_config)
hf_test(unit applied lbnode_config_core)
hf_test(unit metallb lbctl_import)
hf_test(unit slices feed_core)
hf_test(unit watch feed_core)
add_dependencies(serve_test lbctl)
add_dependencies(api_test lbctl)
hf_test(unit health lbnode_health sync_core)
hf_test(unit override lbnode_health)
hf_test(unit replica lbnode_health sync_core)
hf_test(unit penalty lbnode_health)
hf_test(unit finding lbnode_flows lbnode_health)
hf_test(unit suspicion lbnode_plan)
hf_test(unit usable lbnode_health)
hf_test(unit held lbnode_flows)
hf_test(unit import lbctl_import)
hf_test(unit import_verdicts lbctl_import)
hf_test(unit replace_verdicts lbctl_setup)
hf_test(unit setup lbctl_setup seed)
set_tests_properties(unit.import PROPERTIES WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME unit.import_oracle
         COMMAND nice python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/import_oracle_test.py)
add_test(NAME unit.import_report COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/unit/import_report_test.py)
set_tests_properties(unit.import_oracle unit.import_report PROPERTIES LABELS unit TIMEOUT ${LONG_TIMEOUT} SKIP_RETURN_CODE 77
                     ENVIRONMENT LBCTL=$<TARGET_FILE:lbctl>)
hf_test(unit lateness lbnode_health bird_talk)
hf_test(unit uplinks lbnode_routes)
hf_test(unit lease lbnode_lease)
hf_test(unit obstacles lbnode_lease)
hf_test(unit pod holdfast)
hf_test(unit members lbnode_discovery)
hf_test(unit memberships lbnode_plan)
hf_test(unit text holdfast)
hf_test(unit metrics holdfast)
hf_test(unit metrics_server holdfast_daemon)
hf_test(unit signals holdfast_daemon)
hf_test(unit stalls holdfast_daemon -Wl,--wrap=hf_now)
hf_test(unit network lbnode_routes)
hf_test(unit path_mtu lbnode_routes frame)
hf_test(unit path_search lbnode_routes)
hf_test(unit probe lbnode_probes)
hf_test(unit check_http lbnode_probes)
hf_test(unit check_command lbnode_probes sync_core)
hf_test(unit server_ids lbnode_plan)
hf_test(unit service_table lbnode_plan PkgConfig::BPF)
hf_test(unit sweeper lbnode_flows)
hf_test(unit arbiter lbnode_flows)
hf_test(unit search holdfast PkgConfig::BPF)
target_compile_options(search_test PRIVATE -Wno-missing-prototypes) # BPF has global functions in headers
hf_test(unit sharing lbnode_flows)
hf_test(unit listing lbnode_settle)
hf_test(unit removed lbnode_settle)
hf_test(unit cluster lbnode_plan PkgConfig::BPF)

# The simulator: syncd's core on many nodes in one thread, with faults.
add_library(sim STATIC sim/events.c sim/faults.c sim/flows.c sim/invariants.c sim/loop.c
            sim/network.c sim/notices.c sim/seeds.c sim/streams.c sim/verbs.c)
target_link_libraries(sim PUBLIC sync_core)
add_executable(sim_soak sim/soak.c)
target_link_libraries(sim_soak PRIVATE sim)
add_executable(sim_figures sim/figures.c sim/scale.c)
target_link_libraries(sim_figures PRIVATE sim)
add_executable(sim_health sim/health.c)
target_link_libraries(sim_health PRIVATE sim lbnode_health)
add_library(flow_world OBJECT sim/flows/backends.c sim/flows/clients.c sim/flows/gossip.c sim/flows/kernel.c
            sim/flows/network.c sim/flows/nodes.c sim/flows/trace.c sim/flows/verdict.c sim/flows/world.c
            sim/flows/xdp.c ${PROJECT_SOURCE_DIR}/lbhost/translations.c)
target_link_libraries(flow_world PUBLIC sim frame lbnode_agent -Wl,--wrap=hf_now)
add_executable(sim_flows sim/flows/main.c)
target_link_libraries(sim_flows PRIVATE flow_world)
add_executable(sim_cases sim/flows/cases.c)
target_link_libraries(sim_cases PRIVATE flow_world)
# The XDP program is written for clang's BPF target.
set_source_files_properties(sim/flows/xdp.c PROPERTIES COMPILE_OPTIONS "-w;-Wno-incompatible-pointer-types;-fno-strict-aliasing;-fno-sanitize=alignment")
set(host_results ${PROJECT_SOURCE_DIR}/lbhost/report/baseline.c ${PROJECT_SOURCE_DIR}/lbhost/report/results.c)
add_executable(sim_passive sim/passive/main.c sim/passive/node.c sim/passive/servers.c ${host_results})
target_link_libraries(sim_passive PRIVATE sync_core lbnode_health seed m)
add_executable(sim_state sim/state/cases.c sim/state/commands.c sim/state/faults.c sim/state/main.c sim/state/node.c
               sim/state/verdict.c sim/state/world.c)
target_link_libraries(sim_state PRIVATE sim lbnode_health lbnode_config_core)
add_executable(sim_failover sim/failover/faults.c sim/failover/main.c sim/failover/node.c sim/failover/world.c)
target_link_libraries(sim_failover PRIVATE sim lbnode_lease lbnode_steady)
add_executable(sim_vips sim/vips.c)
target_link_libraries(sim_vips PRIVATE sim bgp_core)
hf_test(unit member sync_core)
hf_test(unit messages sync_core)
hf_test(unit owners sync_core)
hf_test(unit record sync_core)
hf_test(unit board holdfast)
hf_test(unit seal sync_core)
hf_test(unit store sync_core)
hf_test(unit rogue sim)
hf_test(unit sync sim)
hf_test(unit sync_late sim)
hf_test(unit sync_recovery sim)
hf_test(unit call sim seed)
hf_test(unit exchange sim)
target_link_options(exchange_test PRIVATE -Wl,--wrap=hf_store_shard_digest)
hf_test(unit operator lbctl_views fake_cluster)
hf_test(unit firewall lbctl_setup)
hf_test(unit pair lbctl_setup fake_cluster)
hf_test(unit outage lbctl_views fake_cluster)

# With sanitizers, clang builds fastest without its optimizer. The tests of these targets compute for long, so they get it.
foreach(target sync_core sim lbnode_flows flow_table_test sharing_test)
    target_compile_options(${target} PRIVATE $<$<BOOL:${HF_SANITIZE}>:-O1>)
endforeach()

# A fixed set of seeds, and some that nobody has seen yet; by hand: tests/sim/soak. What has the label "long" runs only when
# it is asked for, as .ci/slow does.
function(sim_test name)
    add_test(NAME sim.${name} COMMAND nice ${ARGN})
    set_tests_properties(sim.${name} PROPERTIES LABELS sim TIMEOUT ${LONG_TIMEOUT})
endfunction()
foreach(nodes 1 2 3 5 9)
    sim_test(${nodes}_nodes $<TARGET_FILE:sim_soak> --nodes ${nodes} --seeds 1-6 --minutes 4)
endforeach()
sim_test(40_nodes $<TARGET_FILE:sim_soak> --nodes 40 --seeds 1-1 --minutes 1.5)
sim_test(300_nodes $<TARGET_FILE:sim_soak> --nodes 300 --seeds 1-1 --minutes 0.3)
foreach(nodes 1 2 3 5)
    sim_test(health_${nodes} $<TARGET_FILE:sim_health> --nodes ${nodes} --seeds 1-5 --minutes 10)
endforeach()
sim_test(flows $<TARGET_FILE:sim_flows> --nodes 4 --seeds 1-6 --minutes 10) # each kind of backend
sim_test(cases $<TARGET_FILE:sim_cases>)
sim_test(passive $<TARGET_FILE:sim_passive>) # with HF_SEED
# The gate has shorter forms of those that have the label "slow", which `tests/run --all` runs.
sim_test(flows_briefly $<TARGET_FILE:sim_flows> --nodes 4 --seeds 1-6 --minutes 2)
sim_test(health_briefly $<TARGET_FILE:sim_health> --nodes 2 --seeds 1-1 --minutes 10)
set_tests_properties(sim.flows sim.health_1 sim.health_2 PROPERTIES LABELS "sim;slow")
sim_test(passive_restarts $<TARGET_FILE:sim_passive> 1798668629 "restarts in turn" busy) # overload shows after a penalty's end
foreach(seed 100 106 213) # a healthy backend gets many bots by chance
    sim_test(passive_bots_${seed} $<TARGET_FILE:sim_passive> ${seed} "sends an error" bots)
endforeach()
sim_test(passive_few_clients $<TARGET_FILE:sim_passive> 308 "always reads" bots) # before the penalty
sim_test(passive_no_visitors $<TARGET_FILE:sim_passive> 113 "busy client" "long jobs") # for half a minute
sim_test(vips $<TARGET_FILE:sim_vips> --nodes 8 --seeds 1-1 --minutes 10)
sim_test(flows_of_a_new_backend $<TARGET_FILE:sim_flows> --nodes 8 --seeds 3044064543-3044064543 --minutes 5)
foreach(nodes 1 2 3)
    sim_test(failover_${nodes} $<TARGET_FILE:sim_failover> --nodes ${nodes} --seeds 1-15 --minutes 3)
endforeach()
sim_test(state_cases $<TARGET_FILE:sim_state>)
sim_test(state $<TARGET_FILE:sim_state> --seeds 1-12)
sim_test(state_after_a_wrong_clock $<TARGET_FILE:sim_state> --seeds 2936-2936) # syncd refuses a verdict with the right date
# Each run of these draws another size and other seeds, and first prints the command that repeats it.
sim_test(drawn_soak $<TARGET_FILE:sim_soak> --draw 3-40 --minutes 8)
sim_test(drawn_health $<TARGET_FILE:sim_health> --draw 3-40 --minutes 10)
sim_test(drawn_vips $<TARGET_FILE:sim_vips> --draw 3-40 --minutes 6)
sim_test(drawn_flows $<TARGET_FILE:sim_flows> --draw 3-16 --minutes 5)
sim_test(drawn_failover $<TARGET_FILE:sim_failover> --draw 2-5 --minutes 120)
sim_test(drawn_state $<TARGET_FILE:sim_state> --draw 500)
sim_test(flows_for_hours $<TARGET_FILE:sim_flows> --nodes 3 --seeds 5-6 --minutes 150) # longer than any timeout
sim_test(schedule $<TARGET_FILE:sim_soak> --nodes 6 --seeds 1-2 --minutes 2
         --schedule ${CMAKE_CURRENT_SOURCE_DIR}/sim/example.schedule)
sim_test(figures $<TARGET_FILE:sim_figures> --hours 5 --records 200000)
set_tests_properties(sim.5_nodes sim.9_nodes sim.40_nodes sim.300_nodes sim.health_3 sim.health_5
                     sim.drawn_soak sim.drawn_health sim.drawn_vips sim.drawn_flows sim.drawn_state
                     sim.drawn_failover sim.flows_for_hours sim.figures
                     PROPERTIES LABELS "sim;long")

# Packets through the real programs by BPF_PROG_TEST_RUN: these need root.
add_library(verdict STATIC packet/beside.c packet/outer.c packet/verdict.c)
target_link_libraries(verdict PUBLIC xdp_harness PkgConfig::CMOCKA)
hf_test(packet forward verdict)
hf_test(packet flow verdict)
hf_test(packet recent verdict)
hf_test(packet paths verdict seed)
hf_test(packet icmp verdict)
hf_test(packet vip_probe verdict lbnode_routes)
hf_test(packet fragment verdict)
hf_test(packet filter verdict)
hf_test(packet hostile verdict)
hf_test(packet services verdict)
bpf_object(wrap_bpf bpf/wrap.bpf.c)
add_library(wrapper STATIC wrapper.c)
target_link_libraries(wrapper PUBLIC frame wrap_bpf PkgConfig::BPF)
hf_test(packet second_chance verdict)
hf_test(packet direct verdict)
hf_test(packet limit verdict)
hf_test(packet lost verdict)
hf_test(packet shared_end verdict)
hf_test(packet quic verdict)
hf_test(packet subflow verdict)
hf_test(packet reject verdict)
hf_test(packet jumbo verdict)
hf_test(packet by_kernel verdict)
hf_test(packet still_breaks verdict)
hf_test(packet routes lbnode_routes)
hf_test(packet bond verdict lbnode_routes pass_bpf)
hf_test(packet refusal holdfast_bpf pass_bpf)
hf_test(packet resolver lbnode_discovery)
foreach(preloaded lesser_kernel interrupter)
    add_library(${preloaded} MODULE packet/${preloaded}.c)
    target_compile_options(${preloaded} PRIVATE -fno-sanitize=all)
    target_link_options(${preloaded} PRIVATE -fno-sanitize=all)
endforeach()
foreach(script features detach)
    add_test(NAME packet.${script} COMMAND nice ${CMAKE_CURRENT_SOURCE_DIR}/packet/${script} ${PROJECT_BINARY_DIR})
    set_tests_properties(packet.${script} PROPERTIES LABELS packet TIMEOUT ${LONG_TIMEOUT})
endforeach()
hf_test(packet flood xdp_harness wrapper)
add_library(host STATIC packet/host.c ${PROJECT_SOURCE_DIR}/lbhost/bound.c ${PROJECT_SOURCE_DIR}/lbhost/programs.c
            ${PROJECT_SOURCE_DIR}/lbhost/conntrack.c)
target_link_libraries(host PUBLIC holdfast_bpf host_bpf host_tc_bpf frame)
hf_test(packet decapsulate host)
hf_test(packet first_buffer host verdict)
hf_test(packet host_cookie host)
hf_test(packet recording host recorder_core record_bpf)
hf_test(packet tunnel_probe verdict probe_bpf)
hf_test(packet probe_hooks verdict lbnode_dataplane)
hf_test(packet growing verdict lbnode_dataplane)
hf_test(packet trace verdict lbnode_dataplane)
hf_test(packet last_chance host verdict PkgConfig::MNL)
target_sources(last_chance_test PRIVATE ${PROJECT_SOURCE_DIR}/lbhost/namespaces.c)
hf_test(packet host_hot host)
hf_test(packet host_port host)
hf_test(packet host_tc host)
hf_test(packet host_watch host)
target_sources(host_watch_test PRIVATE ${host_results})
bpf_object(others_bpf packet/others.bpf.c)
hf_test(packet hooks holdfast_bpf others_bpf PkgConfig::CAPNG)
hf_test(packet host_bound host)
hf_test(packet host_setup holdfast_bpf holdfast_next_hop PkgConfig::MNL)
target_sources(host_setup_test PRIVATE
               ${PROJECT_SOURCE_DIR}/lbhost/local_route.c ${PROJECT_SOURCE_DIR}/lbhost/setup.c
               ${PROJECT_SOURCE_DIR}/lbhost/vips.c)
hf_test(packet host_sockets host PkgConfig::MNL)
target_sources(host_sockets_test PRIVATE ${PROJECT_SOURCE_DIR}/lbhost/sockets.c ${PROJECT_SOURCE_DIR}/lbhost/translations.c)
hf_test(packet cookie host verdict)
hf_test(packet settled host verdict lbnode_settle lbnode_dataplane)
add_library(talk STATIC packet/talk.c ${PROJECT_SOURCE_DIR}/lbhost/claim.c)
target_link_libraries(talk PUBLIC host verdict)
hf_test(packet claim talk)
hf_test(packet refused_claim talk)

# The switch in tests/on-card.
bpf_object(partner_bpf bpf/partner.bpf.c)
bpf_object(trunk_bpf bpf/trunk.bpf.c)
add_custom_target(card_programs ALL DEPENDS partner_bpf_skeleton trunk_bpf_skeleton)

# Frames through the real program against an oracle; by hand: xdp_fuzz SEED FRAMES.
add_executable(xdp_fuzz fuzz/xdp_fuzz.c fuzz/oracle.c packet/outer.c)
target_link_libraries(xdp_fuzz PRIVATE xdp_harness)
add_test(NAME packet.fuzz COMMAND nice $<TARGET_FILE:xdp_fuzz> 1 500000)
add_executable(host_fuzz fuzz/host_fuzz.c packet/outer.c)
target_link_libraries(host_fuzz PRIVATE host PkgConfig::CMOCKA)
add_test(NAME packet.host_fuzz COMMAND nice $<TARGET_FILE:host_fuzz> 1 300000)
set_tests_properties(packet.fuzz packet.host_fuzz PROPERTIES LABELS packet TIMEOUT ${LONG_TIMEOUT})

# The same tests again, through the programs for tc. Those that are left out are about XDP itself.
hf_test(unit objects xdp_harness)
foreach(name claim cookie direct filter flow forward fragment hostile icmp jumbo last_chance limit paths quic recent
             refused_claim reject second_chance services settled shared_end still_breaks subflow trace vip_probe fuzz
             decapsulate host_bound host_cookie host_hot host_port host_watch host_fuzz)
    if(name STREQUAL fuzz)
        add_test(NAME packet.tc.fuzz COMMAND nice $<TARGET_FILE:xdp_fuzz> 2 100000)
    elseif(name STREQUAL host_fuzz)
        add_test(NAME packet.tc.host_fuzz COMMAND nice $<TARGET_FILE:host_fuzz> 2 100000)
    else()
        add_test(NAME packet.tc.${name} COMMAND nice $<TARGET_FILE:${name}_test>)
    endif()
    set_tests_properties(packet.tc.${name} PROPERTIES LABELS packet TIMEOUT ${LONG_TIMEOUT} ENVIRONMENT HF_TEST_TC=yes)
endforeach()
set_tests_properties(packet.tc.paths packet.tc.still_breaks PROPERTIES LABELS "packet;slow")

# Sets `object` to a library of the one SOURCE, which is compiled once for all fuzzers.
function(fuzzed_object source)
    string(REPLACE ${PROJECT_SOURCE_DIR}/ "" object fuzzed_${source})
    string(MAKE_C_IDENTIFIER ${object} object)
    if(NOT TARGET ${object})
        add_library(${object} OBJECT ${source})
        target_include_directories(${object} SYSTEM PRIVATE ${PROJECT_BINARY_DIR})
        target_compile_options(${object} PRIVATE -g1 -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all)
        target_link_libraries(${object} PRIVATE messages)
        add_dependencies(${object} version)
    endif()
    set(object ${object} PARENT_SCOPE)
endfunction()

# Fuzzers, which need clang: hf_fuzz(NAME SEED-FILE SOURCE...). fuzz.NAME tries the same inputs on
# any machine. long.fuzz_NAME draws a seed, prints it, and searches for half a minute.
function(hf_fuzz name seed)
    add_executable(${name}_fuzz)
    add_dependencies(units_and_fuzzers ${name}_fuzz)
    foreach(source fuzz/${name}_fuzz.c ${ARGN})
        fuzzed_object(${source})
        target_link_libraries(${name}_fuzz PRIVATE ${object})
    endforeach()
    target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer,address,undefined)
    target_link_libraries(${name}_fuzz PRIVATE PkgConfig::YAML PkgConfig::SODIUM
                          PkgConfig::BPF PkgConfig::PROTOBUF_C messages m)
    set(runs 60000) # or as many as take a few seconds
    if(name MATCHES "^(include|stream|datagram|node)$")
        set(runs 30)
    elseif(name MATCHES "^(api|bird|change|clients|config|controller|dependents|feed|import|join|kept|metallb|quic|report|ruleset|script)$")
        set(runs 2000)
    endif()
    set(fuzzer ${name}_fuzz -max_len=4096 -verbosity=0 -seed_inputs=${seed})
    add_test(NAME fuzz.${name} COMMAND ${fuzzer} -seed=1 -runs=${runs} -timeout=60)
    add_test(NAME long.fuzz_${name} COMMAND ${fuzzer} -verbosity=1 -max_total_time=30 -timeout=10)
    set_tests_properties(fuzz.${name} PROPERTIES LABELS fuzz TIMEOUT 600)
    set_tests_properties(long.fuzz_${name} PROPERTIES LABELS long TIMEOUT 600)
endfunction()

if(CMAKE_C_COMPILER_ID MATCHES Clang)
    set(lib ${PROJECT_SOURCE_DIR}/lib)
    file(GLOB config ${lib}/config/*.c)
    list(FILTER config EXCLUDE REGEX "(digest|show)\\.c$")
    list(APPEND config ${lib}/address.c ${lib}/address_range.c ${lib}/maglev.c ${lib}/protocol.c ${lib}/text.c)
    hf_fuzz(config ${PROJECT_SOURCE_DIR}/docs/holdfast.yaml ${config})
    hf_fuzz(clients ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/denied.clients ${config})
    set(import ${PROJECT_SOURCE_DIR}/lbctl/import)
    set(golden ${CMAKE_CURRENT_SOURCE_DIR}/golden/import)
    set(keepalived audit.c audit_servers.c audit_vrrp.c checks.c fit.c group.c health.c keepalived.c keywords.c lexer.c
        model.c notes.c programs.c scripts.c services.c shell.c vips.c vrrp.c vrrp_checks.c)
    list(TRANSFORM keepalived PREPEND ${import}/)
    list(APPEND keepalived ${config} ${PROJECT_SOURCE_DIR}/lbctl/memory.c)
    hf_fuzz(import ${golden}/checks.conf,${golden}/groups.conf,${golden}/services.conf,${golden}/affinity.conf,${golden}/globals.conf,${golden}/vrrp.conf,${golden}/by_hand.rules,${golden}/saved.rules
            ${keepalived} ${import}/ipvsadm.c ${import}/write.c)
    hf_fuzz(include ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/tree.includes ${keepalived} ${import}/files.c)
    hf_fuzz(script ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/track.script ${keepalived} ${import}/files.c)
    hf_fuzz(dependents ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/host.listings ${keepalived} ${import}/files.c
            ${PROJECT_SOURCE_DIR}/lbctl/setup/dependents.c ${PROJECT_SOURCE_DIR}/lbctl/setup/pair.c ${PROJECT_SOURCE_DIR}/lbctl/message.c)
    target_link_libraries(dependents_fuzz PRIVATE PkgConfig::JANSSON)
    hf_fuzz(metallb ${PROJECT_SOURCE_DIR}/integration/kubernetes/metallb.yaml ${import}/metallb.c ${import}/notes.c
            ${import}/resources.c ${PROJECT_SOURCE_DIR}/lbctl/memory.c ${PROJECT_SOURCE_DIR}/lbctl/message.c
            ${lib}/address.c ${lib}/address_range.c ${lib}/text.c)
    target_link_libraries(metallb_fuzz PRIVATE PkgConfig::JANSSON)
    hf_fuzz(join ${PROJECT_SOURCE_DIR}/docs/holdfast.yaml ${PROJECT_SOURCE_DIR}/lbctl/setup/handshake.c ${lib}/sections.c)
    hf_fuzz(parse ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/tcp6.frame)
    hf_fuzz(list ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/one.list ${lib}/connection_list.c ${lib}/address.c ${lib}/text.c)
    hf_fuzz(drain ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/service.drain ${PROJECT_SOURCE_DIR}/lbnode/plan/drain_notice.c
            ${lib}/address.c ${lib}/text.c)
    hf_fuzz(options ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/mptcp.options)
    hf_fuzz(quic ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/server.id ${lib}/aes.c ${lib}/quic_lb.c)
    set(stored ${CMAKE_CURRENT_SOURCE_DIR}/compat/d90eb36/stored)
    hf_fuzz(keys ${stored}/cluster.key ${lib}/keys.c)
    set(health ${PROJECT_SOURCE_DIR}/lbnode/health)
    hf_fuzz(report ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/one.report,${CMAKE_CURRENT_SOURCE_DIR}/fuzz/clients.report
            ${health}/capacity.c ${health}/cause.c
            ${health}/evidence.c ${health}/finding.c
            ${lib}/host_fault.c ${lib}/service_report.c ${lib}/address.c ${lib}/text.c)
    hf_fuzz(kept ${stored}/lib/default.notices,${stored}/lib/bgp/default.drained
            ${health}/agreement.c ${health}/check.c ${health}/health.c ${health}/override.c ${health}/sight.c ${health}/suspicion.c ${health}/usable.c
            ${health}/active.c ${health}/decisions.c ${health}/stored.c ${health}/schedule.c ${health}/targets.c ${health}/voting.c ${health}/weights.c
            ${health}/failure.c ${health}/island.c ${health}/proof.c
            ${PROJECT_SOURCE_DIR}/lbnode/keep/notices_file.c ${PROJECT_SOURCE_DIR}/lbnode/keep/state_file.c
            ${PROJECT_SOURCE_DIR}/lbnode/config/record_file.c
            ${PROJECT_SOURCE_DIR}/bgp/files.c ${PROJECT_SOURCE_DIR}/bgp/core/announce.c
            ${lib}/socket/last_words.c ${lib}/socket/program.c
            ${lib}/address.c ${lib}/board.c ${lib}/lateness.c ${lib}/log.c ${lib}/record.c ${lib}/stamp.c ${lib}/text.c
            ${lib}/replace_file.c ${lib}/text_file.c ${lib}/time.c)
    target_link_options(kept_fuzz PRIVATE -Wl,--wrap=open,--wrap=fopen)
    file(GLOB rollout ${PROJECT_SOURCE_DIR}/lbnode/config/core/*.c)
    hf_fuzz(change ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/one.change ${rollout} ${lib}/board.c ${lib}/stamp.c
            ${lib}/text.c ${lib}/time.c)
    hf_fuzz(ruleset ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/nft.ruleset ${PROJECT_SOURCE_DIR}/lbhost/ruleset.c ${lib}/text.c)
    target_link_libraries(ruleset_fuzz PRIVATE PkgConfig::JANSSON)
    hf_fuzz(scrape ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/metrics.request ${lib}/daemon/scrape_request.c)
    target_link_libraries(scrape_fuzz PRIVATE ${HTTP_PARSER})
    hf_fuzz(environment ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/lbhost.default ${lib}/environment_file.c)
    hf_fuzz(neighbour ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/arp.frame
            ${PROJECT_SOURCE_DIR}/lib/neighbour_frame.c ${lib}/address.c ${lib}/text.c)
    hf_fuzz(connections ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/open.connection
            ${PROJECT_SOURCE_DIR}/lbctl/changes/connections.c ${lib}/address.c ${lib}/text.c)
    hf_fuzz(path_mtu ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/too_big.icmp
            ${PROJECT_SOURCE_DIR}/lbnode/routes/path_mtu.c)
    hf_fuzz(echo ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/ping_too_big.icmp
            ${PROJECT_SOURCE_DIR}/lbnode/routes/path_echo.c ${PROJECT_SOURCE_DIR}/lbnode/routes/path_mtu.c
            ${PROJECT_SOURCE_DIR}/lbnode/routes/path_search.c)
    set(bgp ${PROJECT_SOURCE_DIR}/bgp)
    hf_fuzz(bird ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/talk.bird ${bgp}/core/announce.c ${bgp}/core/apply.c
            ${bgp}/core/driver.c ${bgp}/core/exports.c ${bgp}/core/include.c ${bgp}/core/look.c ${bgp}/core/reply.c
            ${bgp}/core/protocols.c ${bgp}/core/session_history.c ${bgp}/core/sessions.c ${bgp}/core/talk.c
            ${bgp}/problems.c ${config} ${lib}/lateness.c ${lib}/log.c ${lib}/time.c)
    file(GLOB feed ${PROJECT_SOURCE_DIR}/feed/core/*.c)
    hf_fuzz(feed ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/service.json ${feed}
            ${lib}/found.c ${lib}/address.c ${lib}/address_range.c ${lib}/text.c)
    target_link_libraries(feed_fuzz PRIVATE PkgConfig::JANSSON)
    hf_fuzz(controller ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/cluster.json ${feed} ${lib}/address.c ${lib}/address_range.c
            ${lib}/feed_status.c ${lib}/text.c ${lib}/found.c)
    target_link_libraries(controller_fuzz PRIVATE PkgConfig::JANSSON)
    hf_fuzz(members ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/web.members ${lib}/found.c
            ${PROJECT_SOURCE_DIR}/lbnode/discovery/members.c ${config} ${lib}/identity.c)
    set(lbctl ${PROJECT_SOURCE_DIR}/lbctl)
    hf_fuzz(api ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/explain.query,${CMAKE_CURRENT_SOURCE_DIR}/fuzz/backends.query
            ${lbctl}/web/api.c ${lbctl}/commands.c ${lbctl}/views/explain.c ${lbctl}/views/explain_view.c ${lbctl}/views/view.c)
    target_link_libraries(api_fuzz PRIVATE lbctl_views)
    # syncd's, with the core as it is, on two simulated nodes.
    file(GLOB core ${PROJECT_SOURCE_DIR}/syncd/core/*.c)
    list(APPEND core ${lib}/address.c ${lib}/board.c ${lib}/lateness.c ${lib}/record.c sim/events.c
         sim/flows.c
         sim/invariants.c sim/loop.c sim/network.c sim/notices.c sim/streams.c sim/verbs.c)
    hf_fuzz(datagram ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/ping.datagram ${core})
    hf_fuzz(stream ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/frame.stream ${core})
    hf_fuzz(node ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/hello.node ${core}
            ${PROJECT_SOURCE_DIR}/syncd/node_take.c)
endif()

start_longest_first()

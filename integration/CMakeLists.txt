add_executable(responder tools/responder.c)
target_link_libraries(responder PRIVATE PkgConfig::UV)

add_library(load_core STATIC load/answer.c)

add_executable(flowload load/load.c load/main.c load/sources.c load/workers.c)
target_link_libraries(flowload PRIVATE load_core PkgConfig::UV)

add_executable(recordload clients/recordload.c)
target_link_libraries(recordload PRIVATE sync_core holdfast_socket)

add_executable(flood clients/flood.c)

# Preloaded by a program that is not ours.
add_library(quic_ids MODULE tools/quic_ids.c ${PROJECT_SOURCE_DIR}/lbnode/plan/core/aes.c
            ${PROJECT_SOURCE_DIR}/lbnode/plan/core/quic_lb.c)
set_target_properties(quic_ids PROPERTIES PREFIX "" POSITION_INDEPENDENT_CODE ON)
target_link_libraries(quic_ids PRIVATE PkgConfig::SODIUM ${CMAKE_DL_LIBS})

# The lab's own traffic is not what sanitized builds are about, and would take most of their time. Nor are its lines counted
# (tests/choose-sanitized).
if(CMAKE_C_COMPILER_ID MATCHES Clang)
    set(not_counted -fno-profile-instr-generate -fno-coverage-mapping)
endif()
foreach(target responder load_core flowload flood quic_ids)
    target_compile_options(${target} PRIVATE -O2 -fno-sanitize=all ${not_counted})
    target_link_options(${target} PRIVATE -fno-sanitize=all ${not_counted})
endforeach()

# The flight recorder.
bpf_object(record_bpf tools/bpf/record.bpf.c)
add_library(recorder_core STATIC recorder/packets.c)
target_link_libraries(recorder_core PUBLIC PkgConfig::BPF)
add_executable(recorder recorder/main.c recorder/rings.c)
target_link_libraries(recorder PRIVATE recorder_core record_bpf)

add_executable(pintool tools/pintool.c)
target_link_libraries(pintool PRIVATE holdfast_bpf)

bpf_object(pass_bpf tools/bpf/pass.bpf.c)
bpf_object(ecmp_bpf tools/bpf/ecmp.bpf.c)

# What a lab and the demo run.
add_custom_target(lab_programs ALL)
add_dependencies(lab_programs lbnode syncd lbbgp lbhost lbctl responder flowload recorder pintool
                 pass_bpf_skeleton ecmp_bpf_skeleton)

# lab_test(NAME COMMAND...): as many run at once as tests/run makes room for (resource groups). The gate has these; the
# others have the label "slow".
set(gate services reload big_transfers all_start_anew gossip rehash node_death drain health lbctl_shows chaos
    chaos_of_homes gratuitous_arp_failover access_control dual_stack_seeds lab_users verified_changes closed_ports
    own_clients sticky_clients)
function(lab_test name)
    set(labels lab)
    if(NOT name IN_LIST gate)
        list(APPEND labels slow)
    endif()
    add_test(NAME lab.${name} COMMAND ${ARGN})
    set_tests_properties(lab.${name} PROPERTIES LABELS "${labels}" TIMEOUT 1200 RESOURCE_GROUPS labs:1)
endfunction()
set(here ${CMAKE_CURRENT_SOURCE_DIR})

# scenarios/NAME.sh is the test lab.NAME. These run in a lab that is up.
set(scenarios_in_lab
    affinity agent all_start_anew announcements backend_agent backend_diagnostics balance bgp_and_bfd_faults
    big_transfers bird_reconfigure canary_rollback client_acl containers cookies deployments devices discovery drain
    drain_with_foreign_route drain_without_ecmp draining ecmp enough_backends fragments gossip gue_firewall health image jumbo kernel_state
    lbctl_changes lbctl_explains lbctl_reports lbctl_rolls_out lbctl_shows lbctl_traces lbhost_coexistence lbhost_enable
    loopback_services lost_routes many_connections many_reloads memory metrics moved_vips mptcp mtus nexthops node_death
    outages overrides primary_and_backup_pools quic recorder rehash reload removed_backends replaced_nodes resources
    restarts rolling_deployment routes service_files service_removed services settled_slots shared_servers
    silent_backend silent_path silent_vip steady udp_flows upgrade uplinks vip_nodes weights)
foreach(scenario ${scenarios_in_lab})
    lab_test(${scenario} ${here}/in-lab ${here}/scenarios/${scenario}.sh)
endforeach()

# These build a network of their own.
set(standalone_scenarios
    access_control arp_side_effects backend_firewalls bgp_and_bfd_examples closed_ports config_rollback
    dual_stack_seeds gossip_diagnostics gratuitous_arp_failover gro_vxlan_overlay idle_resets keepalived_active_standby
    keepalived_other_ports keepalived_replace_refused kernel_state_networkd lab_users large_datagrams lvs_directors
    new_node no_false_failover override_persistence own_clients rejoin_and_graceful_shutdown removed_udp_server
    spare_backup startup_failures sticky_clients tc_hook unchecked_pool verified_changes veth_tc_fallback)
foreach(scenario ${standalone_scenarios})
    lab_test(${scenario} ${here}/scenarios/${scenario}.sh)
endforeach()

lab_test(small_chaos ${here}/small-chaos 2 arp 4)
lab_test(direct ${here}/direct)

# One of each kind of event; by hand and at random: integration/chaos --minutes.
string(CONCAT later_events
    "backend_killed gossip_cut syncd_killed rolling_restart "
    "resilient_group syn_flood ack_flood all_at_once young_flows")
set(chaos ${here}/in-lab ${here}/chaos --udp --connections 2000 --once --plain)
lab_test(chaos ${chaos} --events "spine_dies programs_killed node_dies ${later_events}")
# All processors are busy meanwhile: for the tests beside it, too. The spine dies while a node may still lack routes through the
# other one. That is a race, so the gate has it as a schedule of sim.cases.
lab_test(chaos_starved ${chaos} --events "programs_killed node_dies spine_dies ${later_events}" --starve)
lab_test(chaos_of_homes ${chaos} --events
         "changed_twice lbhost_killed down_but_alive all_restarted rehash_while_down lists_delayed slots_renumbered packets_lost nodes_replaced")
lab_test(chaos_of_routers ${chaos} --events "router_flaps router_restarts uplink_one_way uplink_late")

# Unfriendly backends, where both pools settle. Without FRR, since events send all flows through one node.
set(chaos ${here}/in-lab --up "--mode holdfast" ${here}/chaos --connections 1000 --once)
lab_test(chaos_of_sockets ${chaos} --events "dead_sockets time_wait syn_proxy unknown_backend sockets_lost")
lab_test(chaos_of_lists ${chaos} --events "behind_nat without_list list_endless")
lab_test(chaos_behind_nat ${chaos} --nat --events "young_flows changed_twice lbhost_killed dead_sockets conntrack_flushed")
lab_test(chaos_of_more_lists ${chaos} --events "without_list_crash list_garbage list_lies")
lab_test(chaos_of_sticky_clients ${chaos} --events "node_dies node_drains all_restarted nodes_replaced")

# It builds the last release first, which needs the history.
set_tests_properties(lab.upgrade PROPERTIES SKIP_RETURN_CODE 77)
start_longest_first()

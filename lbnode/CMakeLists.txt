# One library for each folder. Its link line says which others it may use, so a forbidden dependency
# does not link (scripts/rooms checks the includes, too).
bpf_object(lb_bpf bpf/lb.bpf.c)
bpf_object(lb_tc_bpf bpf/lb_tc.bpf.c)
bpf_object(hairpin_bpf bpf/hairpin.bpf.c)
bpf_object(probe_bpf bpf/probe.bpf.c)
bpf_object(sample_bpf bpf/sample.bpf.c)
bpf_object(sample_tc_bpf bpf/sample_tc.bpf.c)
bpf_object(trace_bpf bpf/trace.bpf.c)
bpf_object(trace_tc_bpf bpf/trace_tc.bpf.c)

# What this node knows of its cluster: the nodes, the replicated KV store and the clock. Without I/O.
add_library(lbnode_cluster_core STATIC
    cluster/core/presence.c
    cluster/core/report.c
    cluster/core/shared_state.c)
target_link_libraries(lbnode_cluster_core PUBLIC holdfast)

# Pools with their members. Without I/O.
add_library(lbnode_discovery_core STATIC
    discovery/core/identity.c
    discovery/core/members.c
    discovery/core/removed.c)
target_link_libraries(lbnode_discovery_core PUBLIC holdfast)

# The sources of members that the configuration does not list.
add_library(lbnode_discovery STATIC
    discovery/discovery.c
    discovery/dns.c
    discovery/dns_client.c
    discovery/dns_targets.c
    discovery/file_source.c
    discovery/resolver.c
    discovery/resolver_main.c
    discovery/source.c
    discovery/stored_list.c)
target_link_libraries(lbnode_discovery PUBLIC lbnode_discovery_core lbnode_persist holdfast_daemon PkgConfig::UV
                      PkgConfig::CARES resolv)

# Files that outlive lbnode.
add_library(lbnode_persist STATIC
    persist/feed_file.c
    persist/saved_config.c
    persist/kv_file.c
    persist/state_file.c)
target_link_libraries(lbnode_persist PUBLIC holdfast messages)

# The BPF programs and their maps, as lbnode has them.
add_library(lbnode_dataplane STATIC
    dataplane/attachment.c
    dataplane/backend_counts.c
    dataplane/counter_info.c
    dataplane/dataplane.c
    dataplane/hooks.c
    dataplane/kernel_table.c
    dataplane/lro.c
    dataplane/old_table.c
    dataplane/outer_map.c
    dataplane/penalty_map.c
    dataplane/probe_tunnel.c
    dataplane/program.c
    dataplane/resend.c
    dataplane/rings.c
    dataplane/sampler.c
    dataplane/statistics.c
    dataplane/bpffs_tables.c
    dataplane/takeover.c
    dataplane/tap.c
    dataplane/tracer.c)
target_link_libraries(lbnode_dataplane PUBLIC lbnode_plan_core holdfast_bpf lb_bpf lb_tc_bpf probe_bpf trace_bpf
                      trace_tc_bpf sample_bpf sample_tc_bpf)

# How backends are: checks, votes, verdicts, overrides. Without I/O.
add_library(lbnode_health_core STATIC
    health/core/active.c
    health/core/verdict.c
    health/core/rise_fall.c
    health/core/checkers.c
    health/core/contact.c
    health/core/override_lifecycle.c
    health/core/excerpt.c
    health/core/factor_kv.c
    health/core/failure.c
    health/core/fallback.c
    health/core/grpc.c
    health/core/internal.c
    health/core/init.c
    health/core/connectivity.c
    health/core/pool_status.c
    health/core/undrain.c
    health/core/outage_guard.c
    health/core/stand_ins.c
    health/core/override_index.c
    health/core/override.c
    health/core/pending.c
    health/core/pool_silence.c
    health/core/failover_delay.c
    health/core/removed_members.c
    health/core/removed_kv.c
    health/core/override_renames.c
    health/core/schedule.c
    health/core/probe_plan.c
    health/core/cut_off.c
    health/core/slow_start.c
    health/core/restore.c
    health/core/fair_queue.c
    health/core/override_pruning.c
    health/core/fast_fail.c
    health/core/targets.c
    health/core/weights.c
    health/core/verification.c
    health/core/voting.c
    health/core/reported_weight.c)
target_link_libraries(lbnode_health_core PUBLIC lbnode_cluster_core lbnode_discovery_core messages)

# One check of a backend.
add_library(lbnode_health_probes STATIC
    health/probes/exchange.c
    health/probes/exchange_grpc.c
    health/probes/exchange_http.c
    health/probes/exchange_stream.c
    health/probes/exchange_udp.c
    health/probes/probe.c
    health/probes/probe_command.c
    health/probes/probe_socket.c
    health/probes/probe_tls.c
    health/probes/prober_main.c
    health/probes/prober_process.c
    health/probes/supervisor.c
    health/probes/tls_sessions.c
    health/probes/transfer.c)
target_link_libraries(lbnode_health_probes PUBLIC lbnode_health_core holdfast_curl holdfast_daemon resolv)

# Checks on the event loop.
add_library(lbnode_health STATIC
    health/runner.c
    health/probe_path.c)
target_link_libraries(lbnode_health PUBLIC lbnode_health_probes lbnode_forwarding)

# What is to be in force: ids, weights, tables. Without I/O.
add_library(lbnode_plan_core STATIC
    plan/core/address_kv.c
    plan/core/aes.c
    plan/core/backends.c
    plan/core/choices.c
    plan/core/closed_vips.c
    plan/core/cluster.c
    plan/core/drain_kv.c
    plan/core/filters.c
    plan/core/host_options.c
    plan/core/service_drains.c
    plan/core/memberships.c
    plan/core/plan.c
    plan/core/quic_lb.c
    plan/core/server_ids.c
    plan/core/tables.c)
target_link_libraries(lbnode_plan_core PUBLIC lbnode_health_core)

# Makes plans, and puts them in force.
add_library(lbnode_plan STATIC
    plan/active_backends.c
    plan/worker.c
    plan/key_files.c
    plan/node_tunnels.c
    plan/plan_log.c
    plan/planner.c)
target_link_libraries(lbnode_plan PUBLIC lbnode_discovery lbnode_health lbnode_sync)

# Shares drains between nodes, and starts and ends automatic ones.
add_library(lbnode_drains STATIC
    drains/auto_drain.c
    drains/drain_sync.c)
target_link_libraries(lbnode_drains PUBLIC lbnode_plan)

# Pins as they age, and which of them are exported. Without I/O.
add_library(lbnode_flows_core STATIC
    flows/core/answer_rates.c
    flows/core/arbiter.c
    flows/core/arrivals.c
    flows/core/client_records.c
    flows/core/flood.c
    flows/core/fragmenter.c
    flows/core/query_retries.c
    flows/core/fragment_queue.c
    flows/core/lockout.c
    flows/core/offers.c
    flows/core/sharing.c
    flows/core/sweep_counts.c
    flows/core/sweeper.c
    flows/core/table_scans.c
    flows/core/visit_filter.c)
target_link_libraries(lbnode_flows_core PUBLIC holdfast)

# The flow table on the event loop.
add_library(lbnode_flows STATIC
    flows/flows.c
    flows/claims.c
    flows/clients.c)
target_link_libraries(lbnode_flows PUBLIC lbnode_forwarding lbnode_sync)

# Which slots need no pins, and the backends' connection lists. Without I/O.
add_library(lbnode_homes_core STATIC
    homes/core/returning_backends.c
    homes/core/comparison.c
    homes/core/pin_marks.c
    homes/core/homes.c
    homes/core/agents.c
    homes/core/conn_list.c
    homes/core/list_import.c
    homes/core/listed_drains.c
    homes/core/removed_vips.c
    homes/core/all_homes.c
    homes/core/summary.c)
target_link_libraries(lbnode_homes_core PUBLIC lbnode_plan_core lbnode_flows_core)

# Probes lbhosts, and fetches their connection lists and reports.
add_library(lbnode_homes STATIC
    homes/agent_client.c
    homes/home_updater.c
    homes/reports.c)
target_link_libraries(lbnode_homes PUBLIC lbnode_flows lbnode_announce)

# Next hops, path MTUs and uplinks. Without I/O.
add_library(lbnode_network_core STATIC
    network/core/network.c
    network/core/path_echo.c
    network/core/path_mtu.c
    network/core/pmtu_search.c
    network/core/probe_frame.c
    network/core/uplinks.c
    network/core/vip_probe_frame.c)
target_link_libraries(lbnode_network_core PUBLIC holdfast)

# What the kernel knows of the network.
add_library(lbnode_network_kernel STATIC
    network/kernel/detours.c
    network/kernel/icmp_listener.c
    network/kernel/netlink.c
    network/kernel/node_link.c
    network/kernel/routers.c
    network/kernel/xdp_sending.c)
target_link_libraries(lbnode_network_kernel PUBLIC lbnode_network_core holdfast_next_hop PkgConfig::UV PkgConfig::BPF)

# Interfaces, and probes of the network.
add_library(lbnode_network STATIC
    network/auto_interfaces.c
    network/direct_monitor.c
    network/hook_choice.c
    network/interfaces.c
    network/path_probes.c
    network/return_probe.c
    network/l2_socket.c
    network/kernel_reconcile.c
    network/uplink_probes.c)
target_link_libraries(lbnode_network PUBLIC lbnode_persist lbnode_forwarding)

# Keeps the maps true to plan and network.
add_library(lbnode_forwarding STATIC
    forwarding/change_hints.c
    forwarding/filters.c
    forwarding/forwarding.c
    forwarding/server_id_maps.c
    forwarding/nexthops.c
    forwarding/peers.c
    forwarding/pools.c
    forwarding/table_digests.c
    forwarding/pools_apply.c
    forwarding/pools_deferral.c
    forwarding/pools_drains.c
    forwarding/pools_homes.c
    forwarding/member_states.c
    forwarding/new_backends.c
    forwarding/spare_tables.c
    forwarding/pools_takeover.c
    forwarding/pools_clients.c
    forwarding/pools_udp.c
    forwarding/queries.c
    forwarding/rerouting.c)
target_link_libraries(lbnode_forwarding PUBLIC lbnode_dataplane lbnode_homes_core lbnode_network_kernel
                      holdfast_next_hop)

# The connection to syncd.
add_library(lbnode_sync STATIC
    sync/flow_queries.c
    sync/sync_client.c)
target_link_libraries(lbnode_sync PUBLIC lbnode_cluster_core lbnode_flows_core messages holdfast_socket)

# Which VIPs this node serves, and which addresses it holds. Without I/O.
add_library(lbnode_announce_core STATIC
    announce/core/rx_check.c
    announce/core/lease.c
    announce/core/obstacles.c
    announce/core/arp_rate_limit.c
    announce/core/l2_election.c
    announce/core/vip_drain.c)
target_link_libraries(lbnode_announce_core PUBLIC lbnode_plan_core)

# Announces VIPs through lbbgp, and by ARP.
add_library(lbnode_announce STATIC
    announce/announcer.c
    announce/feed_report.c
    announce/lease_client.c
    announce/rx_probes.c
    announce/readiness.c
    announce/start_grace.c
    announce/l2_announcer.c)
target_link_libraries(lbnode_announce PUBLIC lbnode_plan lbnode_network lbnode_announce_core holdfast_socket)

# Whether a backend fails its clients. Without I/O.
add_library(lbnode_passive_core STATIC
    passive/core/capacity.c
    passive/core/diagnosis.c
    passive/core/evidence.c
    passive/core/outlier_detection.c
    passive/core/penalty.c
    passive/core/ports.c)
target_link_libraries(lbnode_passive_core PUBLIC lbnode_health_core)

# Gathers the evidence on whether a backend fails its clients.
add_library(lbnode_passive STATIC
    passive/passive.c)
target_link_libraries(lbnode_passive PUBLIC lbnode_homes lbnode_passive_core)

# The factors by which load scales a pool's weights. Without I/O.
add_library(lbnode_balance_core STATIC
    balance/core/ceiling.c
    balance/core/controller.c
    balance/core/measure.c
    balance/core/pool.c
    balance/core/publisher.c
    balance/core/receivers.c
    balance/core/refill.c
    balance/core/sample.c
    balance/core/symptoms.c)
target_link_libraries(lbnode_balance_core PUBLIC lbnode_health_core m)

# Fetches the backends' load.
add_library(lbnode_balance STATIC balance/balancer.c)
target_link_libraries(lbnode_balance PUBLIC lbnode_passive lbnode_balance_core)

# When both ends of a connection are reset. Without I/O.
add_library(lbnode_resets_core STATIC
    resets/core/resets.c
    resets/core/segment.c)
target_link_libraries(lbnode_resets_core PUBLIC lbnode_homes_core)

# Sends tickles and resets.
add_library(lbnode_resets STATIC resets/reset_sender.c)
target_link_libraries(lbnode_resets PUBLIC lbnode_homes lbnode_resets_core)

# Whether routers deliver packets for VIPs. Without I/O.
add_library(lbnode_reach_core STATIC reach/core/blackhole_detection.c)
target_link_libraries(lbnode_reach_core PUBLIC holdfast)

# Sends the probes that show whether routers deliver packets for VIPs.
add_library(lbnode_reach STATIC reach/vip_probes.c)
target_link_libraries(lbnode_reach PUBLIC lbnode_plan lbnode_network lbnode_reach_core)

# This node as a backend.
add_library(lbnode_own_backend STATIC
    own_backend/interface_vips.c
    own_backend/own_backend.c)
target_link_libraries(lbnode_own_backend PUBLIC lbnode_homes lbnode_drains)

# Each host's role in each service. Without I/O.
add_library(lbnode_hairpin_core STATIC hairpin/core/host_roles.c)
target_link_libraries(lbnode_hairpin_core PUBLIC lbnode_plan_core)

# The connections of nodes and backends to VIPs.
add_library(lbnode_hairpin STATIC
    hairpin/node_hairpin.c
    hairpin/role_sender.c)
target_link_libraries(lbnode_hairpin PUBLIC lbnode_homes lbnode_hairpin_core holdfast_hairpin hairpin_bpf)

# The state machine of the configuration. Without I/O.
add_library(lbnode_config_core STATIC
    config/core/journal.c
    config/core/merge.c
    config/core/node_membership.c
    config/core/revisions.c
    config/core/rollout.c
    config/core/rollout_tick.c)
target_link_libraries(lbnode_config_core PUBLIC holdfast messages)

# Puts configurations in force, and rolls them back.
add_library(lbnode_config STATIC
    config/catch_up.c
    config/changes.c
    config/file_progress.c
    config/file_watch.c
    config/first_grants.c
    config/watched_files.c
    config/journal_file.c
    config/lbctl_process.c
    config/messages.c
    config/node_addresses.c
    config/reload_daemons.c
    config/reload.c
    config/restore.c
    config/staging.c
    config/rollback_file.c)
target_link_libraries(lbnode_config PUBLIC lbnode_own_backend lbnode_config_core)

# Converts the KV entries and the history of earlier releases. Without I/O.
add_library(lbnode_migration_core STATIC
    migration/core/cause_texts.c
    migration/core/entries.c
    migration/core/history.c
    migration/core/overrides.c)
target_link_libraries(lbnode_migration_core PUBLIC lbnode_config_core lbnode_health_core)

# Converts the state directory of earlier releases.
add_library(lbnode_migration STATIC migration/migration.c)
target_link_libraries(lbnode_migration PUBLIC lbnode_config lbnode_migration_core)

# The history of rates, and the busiest clients. Without I/O.
add_library(lbnode_control_core STATIC
    control/core/rate_history.c
    control/core/sampled_packet.c
    control/core/service_probe_policy.c
    control/core/top_clients.c)
target_link_libraries(lbnode_control_core PUBLIC lbnode_flows_core)

# Answers operators' queries and commands.
add_library(lbnode_control STATIC
    control/backend_answers.c
    control/balance_metrics.c
    control/client_filter.c
    control/control.c
    control/drain_answers.c
    control/explain.c
    control/explain_frame.c
    control/explainer.c
    control/node_status.c
    control/history_answers.c
    control/deferred_reply.c
    control/import_connections.c
    control/display_names.c
    control/node_metrics.c
    control/overrides.c
    control/traffic_history_answers.c
    control/traffic_history.c
    control/manual_probe.c
    control/reload_answers.c
    control/client_sampling.c
    control/scratch.c
    control/service_answers.c
    control/port_probes.c
    control/service_probes.c
    control/discovery_problems.c
    control/status_export.c
    control/test_run.c
    control/tracing.c
    control/test_connection.c
    control/vip_drains.c)
target_link_libraries(lbnode_control PUBLIC lbnode_balance lbnode_reach lbnode_config
                      lbnode_control_core lbnode_migration_core m)

add_executable(lbnode events.c warm_start.c loop_steps.c main.c open_steps.c run.c steps.c)
target_link_libraries(lbnode PRIVATE lbnode_control lbnode_hairpin lbnode_resets lbnode_migration)

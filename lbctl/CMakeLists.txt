# One library for each folder. Its link line says which others it may use (scripts/rooms checks the
# includes).

# Queries the daemons of all nodes, and evaluates their replies.
# Only query.c, gather.c and logs.c do I/O.
add_library(lbctl_client STATIC
    client/query.c
    client/client_sums.c
    client/cluster.c
    client/cluster_json.c
    client/drain_state.c
    client/gather.c
    client/slotless_backends.c
    client/logs.c
    client/merged_events.c
    client/names.c
    client/backend_text.c
    client/balance_text.c
    client/override_text.c
    client/rates.c
    client/revisions.c
    client/exported_vips.c
    client/since.c
    client/sums.c
    client/takeover.c
    client/vip_nodes.c
    client/vip_services.c
    memory.c
    message.c)
target_link_libraries(lbctl_client PUBLIC holdfast_socket PkgConfig::JANSSON m)

# What is wrong with a cluster, in words. Without I/O.
add_library(lbctl_problems STATIC
    problems/addresses.c
    problems/consistency.c
    problems/unanswered.c
    problems/ecmp_share.c
    problems/bgp.c
    problems/direct.c
    problems/find.c
    problems/gossip_loss.c
    problems/conn_lists.c
    problems/member_paths.c
    problems/next_hops.c
    problems/node.c
    problems/link_mtu.c
    problems/lockouts.c
    problems/pools.c
    problems/seeds.c
    problems/services.c
    problems/silent_vips.c
    problems/problems.c)
target_link_libraries(lbctl_problems PUBLIC lbctl_client)

# The commands that show something, and their tables.
add_library(lbctl_views STATIC
    views/backends.c
    views/bgp.c
    views/clients.c
    views/clients_scope.c
    views/clients_view.c
    views/condition.c
    views/counters.c
    views/describe.c
    views/description.c
    views/events.c
    views/explain.c
    views/explain_view.c
    views/export_status.c
    views/flows.c
    views/history.c
    views/nodes.c
    views/overrides.c
    views/pcapng.c
    views/restarts.c
    views/probe.c
    views/probe_report.c
    views/probe_view.c
    views/services.c
    views/status.c
    views/status_view.c
    views/subject.c
    views/subject_gather.c
    views/sync.c
    views/table.c
    views/top.c
    views/totals.c
    views/trace.c
    views/trace_view.c
    views/view.c)
target_link_libraries(lbctl_views PUBLIC lbctl_problems)

# Configurations: checked, compared, and what backends must know of them.
add_library(lbctl_config STATIC
    config/change_list.c
    config/check.c
    config/comparison.c
    config/diff.c
    config/diff_active.c
    config/diff_checks.c
    config/diff_nodes.c
    config/diff_overrides.c
    config/diff_pools.c
    config/diff_services.c
    config/diff_values.c
    config/diff_vips.c
    config/file.c
    config/free_vips.c
    config/server_ids.c
    config/neighbours.c
    config/own_edits.c
    config/running_pool.c
    config/stale_copy.c)
target_link_libraries(lbctl_config PUBLIC lbctl_views holdfast_next_hop)

# The commands that change something, or wait for a change.
add_library(lbctl_changes STATIC
    changes/apply.c
    changes/apply_guards.c
    changes/apply_summary.c
    changes/canary.c
    changes/canary_evidence.c
    changes/canary_probes.c
    changes/change.c
    changes/confirm.c
    changes/decider.c
    changes/edit_guard.c
    changes/edit_risk.c
    changes/guard_evidence.c
    changes/ipvs_connections.c
    changes/drain.c
    changes/drain_node.c
    changes/forget.c
    changes/learn.c
    changes/other_route.c
    changes/override_effects.c
    changes/overrides.c
    changes/probes.c
    changes/propagation.c
    changes/reload.c
    changes/reload_guard.c
    changes/rollback.c
    changes/targets.c
    changes/verification.c
    changes/wait.c)
target_link_libraries(lbctl_changes PUBLIC lbctl_config)

# What a node's host lacks.
add_library(lbctl_doctor STATIC
    doctor/bird.c
    doctor/nics.c
    doctor/cluster.c
    doctor/doctor.c
    doctor/findings.c
    doctor/host.c
    doctor/keys.c
    doctor/network.c
    doctor/tables.c)
target_link_libraries(lbctl_doctor PUBLIC lbctl_config)

# Configurations of IPVS and MetalLB as Holdfast's. Only import.c, this_host.c, script_host.c and files.c do I/O: the fuzzer has another files.c.
add_library(lbctl_import STATIC
    import/audit.c
    import/audit_marks.c
    import/audit_servers.c
    import/audit_vrrp.c
    import/checks.c
    import/files.c
    import/convert.c
    import/group.c
    import/health.c
    import/import.c
    import/ipvsadm.c
    import/keepalived.c
    import/keywords.c
    import/lexer.c
    import/lookup.c
    import/map.c
    import/metallb.c
    import/model.c
    import/diagnostics.c
    import/programs.c
    import/resources.c
    import/script_host.c
    import/scripts.c
    import/services.c
    import/shell.c
    import/this_host.c
    import/vips.c
    import/vrrp.c
    import/vrrp_checks.c
    import/write.c)
target_link_libraries(lbctl_import PUBLIC lbctl_client PRIVATE holdfast_next_hop PkgConfig::YAML)

# How a host becomes a node. dependents.c, handshake.c, pair.c and takeover_rules.c do no I/O.
add_library(lbctl_setup STATIC
    setup/dependents.c
    setup/firewall.c
    setup/handshake.c
    setup/hook.c
    setup/host.c
    setup/init.c
    setup/invite.c
    setup/join.c
    setup/pair.c
    setup/progress.c
    setup/replace.c
    setup/survey.c
    setup/takeover.c
    setup/takeover_rules.c
    setup/verify.c)
target_link_libraries(lbctl_setup PUBLIC lbctl_changes lbctl_import)

# The status page, and the API.
add_library(lbctl_web STATIC
    web/api.c
    web/event_stream.c
    web/files.c
    web/guard.c
    web/openapi.c
    web/serve.c
    web/web.c)
target_link_libraries(lbctl_web PUBLIC lbctl_views PkgConfig::MICROHTTPD)
# ccache does not see the files that the assembler embeds, and would keep an old page.
set_target_properties(lbctl_web PROPERTIES C_COMPILER_LAUNCHER "")
# files.c has them in the program.
file(GLOB pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/web/*.* ${PROJECT_SOURCE_DIR}/web/uplot/*)
set_source_files_properties(web/files.c PROPERTIES OBJECT_DEPENDS "${pages}")
set_source_files_properties(web/openapi.c PROPERTIES OBJECT_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/web/answers.json)

# The command line, and the tables of commands that it reads.
add_executable(lbctl
    arguments.c
    commands.c
    commands/about.c
    commands/configuration.c
    commands/diagnosis.c
    commands/installation.c
    commands/maintenance.c
    commands/monitoring.c
    help.c
    main.c
    process.c
    settings.c
    support_bundle.c)
target_link_libraries(lbctl PRIVATE lbctl_changes lbctl_doctor lbctl_import lbctl_setup lbctl_web)

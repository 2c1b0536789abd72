# Values, and the configuration that is made of them.
add_library(holdfast STATIC
    backend/connection_list.c
    backend/environment_file.c
    backend/host_fault.c
    backend/options_file.c
    backend/service_report.c
    backend/service_roles.c
    backend/load_report.c
    base/lateness.c
    base/log.c
    base/metrics.c
    base/replace_file.c
    base/spelling.c
    base/step.c
    base/text.c
    base/text_file.c
    base/time.c
    nic/drivers.c
    nic/ethtool.c
    cluster/kv_store.c
    cluster/keys.c
    cluster/maglev.c
    cluster/record.c
    cluster/speakers.c
    cluster/stamp.c
    config/address_grant.c
    config/base_comment.c
    config/budget.c
    config/certificate.c
    config/check_type.c
    config/validate.c
    config/validate_bgp.c
    config/validate_cluster.c
    config/validate_cookie.c
    config/validate_files.c
    config/validate_health.c
    config/validate_pools.c
    config/validate_quic.c
    config/validate_routes.c
    config/validate_services.c
    config/validate_l2.c
    config/client_file.c
    config/client_list.c
    config/config.c
    config/digest.c
    config/edit.c
    config/predecessors.c
    config/effective.c
    config/fault.c
    config/file_access.c
    config/service_file.c
    config/locate.c
    config/masked_text.c
    config/read.c
    config/schema.c
    config/secret.c
    config/sections.c
    config/server_id.c
    config/show.c
    config/similar_key.c
    config/sorting.c
    config/invisible_chars.c
    config/value_text.c
    config/summary.c
    config/text_digest.c
    config/values.c
    config/watched_file.c
    discovery/feed_status.c
    discovery/endpoint_list.c
    discovery/member_file.c
    kernel/interface_changes.c
    kernel/interface_up.c
    kernel/ipv4_setting.c
    kernel/networkd.c
    kernel/repairs.c
    kernel/subnet.c
    net/address.c
    net/address_range.c
    net/neighbour_frame.c
    net/protocol.c
    net/sockaddr.c
    system/instance.c
    system/pod.c)
target_link_libraries(holdfast PUBLIC PkgConfig::CK PkgConfig::SODIUM PRIVATE PkgConfig::YAML)
add_dependencies(holdfast version)

# Occasional queries to the kernel.
add_library(holdfast_next_hop STATIC
    nic/nic.c
    nic/other_nics.c
    nic/veth.c
    nic/xdp_features.c
    kernel/netlink.c
    kernel/next_hop.c
    kernel/own_addresses.c
    kernel/uppers.c)
target_link_libraries(holdfast_next_hop PUBLIC holdfast PkgConfig::MNL)

# The sockets between a node's programs: both ends.
add_library(holdfast_socket STATIC
    socket/caller.c
    socket/client.c
    socket/last_error.c
    socket/program.c
    socket/seqpacket.c
    socket/server.c
    socket/tcp.c)
target_link_libraries(holdfast_socket PUBLIC holdfast messages PkgConfig::UV)

# What every daemon needs.
add_library(holdfast_daemon STATIC
    daemon/child.c
    daemon/command_line.c
    daemon/fixed_keys.c
    daemon/log_message.c
    daemon/metrics_server.c
    daemon/preflight.c
    daemon/signals.c
    daemon/stalls.c
    daemon/user.c)
target_link_libraries(holdfast_daemon PUBLIC holdfast_socket PRIVATE PkgConfig::CAPNG PkgConfig::MICROHTTPD)

# HTTP and TLS by libcurl, on libuv's loop.
if(NOT HF_LBHOST_ALONE)
    add_library(holdfast_curl STATIC daemon/curl_loop.c)
    target_link_libraries(holdfast_curl PUBLIC holdfast PkgConfig::UV PkgConfig::CURL)
endif()

# What a program that loads BPF programs needs besides.
add_library(holdfast_bpf STATIC
    bpf/array.c
    bpf/bpf_log.c
    bpf/bpffs.c
    bpf/cgroup.c
    bpf/cls_bpf.c
    bpf/features.c
    bpf/growing_map.c
    bpf/module_btf.c
    bpf/percpu.c
    bpf/skeleton.c
    bpf/tc_filter.c
    bpf/tc_node.c
    bpf/tcx.c
    bpf/xdp_backoff.c
    bpf/xdp_link.c
    bpf/xdp_reason.c
    bpf/xdp_attempt.c)
target_link_libraries(holdfast_bpf PUBLIC holdfast_daemon holdfast_next_hop PkgConfig::BPF)
bpf_object(features_bpf bpf/features.bpf.c)
target_link_libraries(holdfast_bpf PRIVATE features_bpf)
# Only libbpf calls what module_btf.c defines.
target_link_options(holdfast_bpf INTERFACE -Wl,--undefined=bpf_btf_get_next_id)

# A host's own connections to VIPs.
add_library(holdfast_hairpin STATIC
    hairpin/containers.c
    hairpin/hairpin.c
    hairpin/hooks.c
    hairpin/path.c
    hairpin/tables.c)
target_link_libraries(holdfast_hairpin PUBLIC holdfast_bpf)

bpf_object(floor_bpf bpf/floor.bpf.c)
bpf_object(lru_bpf bpf/lru.bpf.c)
bpf_object(mirror_bpf bpf/mirror.bpf.c)
bpf_object(relay_bpf bpf/relay.bpf.c)
bpf_object(steps_bpf bpf/steps.bpf.c)

add_executable(bench bench.c cases.c compare.c live.c lru.c pair.c rounds.c steps.c)
target_link_libraries(bench PRIVATE xdp_harness lbnode_dataplane wrapper floor_bpf lru_bpf
                      mirror_bpf steps_bpf)
add_dependencies(bench relay_bpf_skeleton) # for bench/tcp

add_executable(bench_pinned pinned.c cases.c lru.c rounds.c)
target_link_libraries(bench_pinned PRIVATE xdp_harness lbnode_dataplane wrapper floor_bpf lru_bpf)

add_executable(bench_records records.c)
target_link_libraries(bench_records PRIVATE sync_core)

add_executable(bench_verifier verifier.c)
target_link_libraries(bench_verifier PRIVATE PkgConfig::BPF)

add_executable(bench_fill fill.c)
target_link_libraries(bench_fill PRIVATE holdfast_bpf)

add_executable(bench_cookie cookie.c rounds.c)
target_link_libraries(bench_cookie PRIVATE host PkgConfig::CMOCKA)

add_executable(bench_backend backend.c rounds.c ${PROJECT_SOURCE_DIR}/lbhost/lists/sockets.c ${PROJECT_SOURCE_DIR}/lbhost/lists/nat_connections.c)
target_link_libraries(bench_backend PRIVATE host PkgConfig::CMOCKA PkgConfig::MNL)

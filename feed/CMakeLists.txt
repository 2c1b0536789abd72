# Requests to a source, and what its replies mean. Without I/O.
add_library(feed_core STATIC
    core/allocate.c
    core/consul.c
    core/managed_fields.c
    core/members_file.c
    core/objects.c
    core/obstacles.c
    core/ranges.c
    core/quota.c
    core/services_file.c
    core/slices.c
    core/source.c
    core/unserved.c
    core/watch.c
    core/writer.c)
target_link_libraries(feed_core PUBLIC holdfast PkgConfig::JANSSON)

add_executable(holdfast-feed
    daemon.c
    http.c
    main.c)
target_link_libraries(holdfast-feed PRIVATE feed_core holdfast_daemon holdfast_curl)

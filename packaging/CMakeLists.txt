# Where things are installed, and three packages of them: packaging/deb and packaging/rpm make all.

# Units name the programs as packages have them; below another prefix they are changed. CPack's own is no place to run from.
function(hf_units component)
    install(FILES ${ARGN} DESTINATION lib/systemd/system COMPONENT ${component})
    install(CODE "
        foreach(unit ${ARGN})
            set(unit \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/lib/systemd/system/\${unit}\")
            if(NOT CMAKE_INSTALL_PREFIX MATCHES _CPack_Packages)
                file(READ \"\${unit}\" text)
                string(REPLACE /usr/sbin/ \"\${CMAKE_INSTALL_PREFIX}/sbin/\" text \"\${text}\")
                file(WRITE \"\${unit}\" \"\${text}\")
            endif()
        endforeach()" COMPONENT ${component})
endfunction()
hf_units(node lbnode.service lbnode-leave.service syncd.service lbbgp.service holdfast-web.service)
hf_units(host lbhost.service lbhost-boot.service lbhost-leave.service)
hf_units(feed holdfast-feed@.service)

install(TARGETS lbnode syncd lbbgp lbctl RUNTIME DESTINATION sbin COMPONENT node)
install(FILES holdfast.sysusers DESTINATION lib/sysusers.d RENAME holdfast.conf COMPONENT node)
install(FILES holdfast.tmpfiles DESTINATION lib/tmpfiles.d RENAME holdfast.conf COMPONENT node)
install(FILES holdfast.firewalld DESTINATION lib/firewalld/services RENAME holdfast.xml COMPONENT node)
install(FILES holdfast.ufw DESTINATION share/holdfast COMPONENT node) # postinst copies it to /etc
install(FILES prometheus/holdfast.rules.yml grafana/holdfast.json DESTINATION share/doc/holdfast/examples
        COMPONENT node)
install(FILES ${PROJECT_SOURCE_DIR}/docs/holdfast.yaml DESTINATION share/doc/holdfast/examples COMPONENT node)
install(DIRECTORY ansible DESTINATION share/doc/holdfast/examples COMPONENT node)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples DESTINATION share/doc/holdfast COMPONENT node)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/ DESTINATION share/doc/holdfast COMPONENT node PATTERN *.css EXCLUDE
        PATTERN holdfast.yaml EXCLUDE)
# The manual's pages link to the example by this path.
install(CODE [[file(CREATE_LINK examples/holdfast.yaml "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/share/doc/holdfast/holdfast.yaml" SYMBOLIC)]]
        COMPONENT node)
install(TARGETS lbhost RUNTIME DESTINATION sbin COMPONENT host)
install(TARGETS holdfast-feed RUNTIME DESTINATION sbin COMPONENT feed)
install(FILES holdfast-feed.sysusers DESTINATION lib/sysusers.d RENAME holdfast-feed.conf COMPONENT feed)

if(BUILD_TESTING)
    add_test(NAME install.prefix COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/try-prefix ${PROJECT_BINARY_DIR})
    set_tests_properties(install.prefix PROPERTIES SKIP_RETURN_CODE 77)
endif()

# What Debian's policy wants of each package.
find_program(GZIP gzip)
set(changes ${CMAKE_CURRENT_BINARY_DIR}/changelog.gz)
add_custom_command(OUTPUT ${changes} COMMAND ${GZIP} -9nc ${PROJECT_SOURCE_DIR}/CHANGELOG.md > ${changes}
                   DEPENDS ${PROJECT_SOURCE_DIR}/CHANGELOG.md VERBATIM)
file(READ ${PROJECT_SOURCE_DIR}/LICENSE own_license)
file(READ ${PROJECT_SOURCE_DIR}/web/uplot/LICENSE uplot_license)
file(CONFIGURE OUTPUT copyright CONTENT "@own_license@\nlbctl contains uPlot, under this licence:\n\n@uplot_license@" @ONLY)
foreach(component node host feed)
    set(package holdfast)
    set(license ${CMAKE_CURRENT_BINARY_DIR}/copyright)
    if(NOT component STREQUAL node)
        set(package holdfast-${component})
        set(license ${PROJECT_SOURCE_DIR}/LICENSE)
    endif()
    install(FILES ${license} DESTINATION share/doc/${package} RENAME copyright COMPONENT ${component})
    install(FILES ${changes} DESTINATION share/doc/${package} COMPONENT ${component} OPTIONAL)
endforeach()

# Manual pages from --help, and from the manual's page of keys: one source each.
set(pages)
function(hf_manual program what component)
    set(text ${CMAKE_CURRENT_BINARY_DIR}/${program}.8)
    set(page ${text}.gz)
    add_custom_command(
        OUTPUT ${page}
        COMMAND help2man --no-info --section=8 --name=${what} --output=${text} $<TARGET_FILE:${program}>
        COMMAND ${GZIP} -9nf ${text}
        DEPENDS ${program} VERBATIM)
    install(FILES ${page} DESTINATION share/man/man8 COMPONENT ${component} OPTIONAL)
    set(pages ${pages} ${page} PARENT_SCOPE)
endfunction()
hf_manual(lbnode "data plane agent of Holdfast, a layer-4 load balancer" node)
hf_manual(syncd "gossip daemon of Holdfast, a layer-4 load balancer" node)
hf_manual(lbbgp "announces Holdfast's virtual addresses through BIRD" node)
hf_manual(lbhost "backends' agent of Holdfast, a layer-4 load balancer" host)
hf_manual(holdfast-feed "members of Holdfast's pools from Kubernetes and Consul" feed)
set(lbctl_pages ${CMAKE_CURRENT_BINARY_DIR}/lbctl-pages)
add_custom_command(
    OUTPUT ${lbctl_pages}/lbctl.8.gz
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lbctl-manuals $<TARGET_FILE:lbctl> ${lbctl_pages}
    DEPENDS lbctl lbctl-manuals VERBATIM)
install(DIRECTORY ${lbctl_pages}/ DESTINATION share/man/man8 COMPONENT node OPTIONAL)
list(APPEND pages ${lbctl_pages}/lbctl.8.gz)
set(text ${CMAKE_CURRENT_BINARY_DIR}/holdfast.yaml.5)
set(page ${text}.gz)
add_custom_command(
    OUTPUT ${page}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/yaml-manual ${PROJECT_SOURCE_DIR}/docs/reference/keys.md ${text}
    COMMAND ${GZIP} -9nf ${text}
    DEPENDS yaml-manual ${PROJECT_SOURCE_DIR}/docs/reference/keys.md VERBATIM)
install(FILES ${page} DESTINATION share/man/man5 COMPONENT node OPTIONAL)
add_custom_target(manuals DEPENDS ${pages} ${page} ${changes})

# Both shells read --help themselves.
foreach(program lbnode syncd lbbgp lbhost holdfast-feed)
    set(component node)
    if(program STREQUAL lbhost)
        set(component host)
    elseif(program STREQUAL holdfast-feed)
        set(component feed)
    endif()
    configure_file(completion/bash.in ${CMAKE_CURRENT_BINARY_DIR}/bash/${program} @ONLY)
    configure_file(completion/zsh.in ${CMAKE_CURRENT_BINARY_DIR}/zsh/_${program} @ONLY)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/bash/${program}
            DESTINATION share/bash-completion/completions COMPONENT ${component})
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/zsh/_${program}
            DESTINATION share/zsh/vendor-completions COMPONENT ${component})
endforeach()

install(FILES completion/lbctl.bash DESTINATION share/bash-completion/completions RENAME lbctl COMPONENT node)
install(FILES completion/lbctl.zsh DESTINATION share/zsh/vendor-completions RENAME _lbctl COMPONENT node)

# After all files.
foreach(component node host feed)
    install(SCRIPT OtherPrefix.cmake COMPONENT ${component})
endforeach()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME holdfast)
set(CPACK_PROJECT_CONFIG_FILE ${PROJECT_BINARY_DIR}/package_version.cmake)
set(CPACK_PACKAGE_CONTACT "Holdfast maintainers <maintainers@users.noreply.holdfast.example>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL node host feed)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_NODE_PACKAGE_NAME holdfast)
set(CPACK_DEBIAN_NODE_DESCRIPTION "layer-4 load balancer that keeps connections: for its nodes
Holdfast forwards packets for anycast addresses to backends by XDP.
Established connections survive any change of its nodes, since these tell
each other which backend a flow has.
.
This package has what runs on the nodes: lbnode forwards packets, syncd
shares flows, lbbgp announces addresses through BIRD, and lbctl operates
them all.")
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers, systemd | systemd-standalone-tmpfiles, procps")
set(CPACK_DEBIAN_NODE_PACKAGE_RECOMMENDS bird2)
set(CPACK_DEBIAN_NODE_PACKAGE_SUGGESTS holdfast-host)
set(CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA
    "${CMAKE_CURRENT_SOURCE_DIR}/debian/node/postinst;${CMAKE_CURRENT_SOURCE_DIR}/debian/node/prerm;${CMAKE_CURRENT_SOURCE_DIR}/debian/node/postrm")
set(CPACK_DEBIAN_HOST_PACKAGE_NAME holdfast-host)
set(CPACK_DEBIAN_HOST_PACKAGE_DEPENDS procps)
set(CPACK_DEBIAN_HOST_DESCRIPTION "layer-4 load balancer that keeps connections: for its backends
Holdfast forwards packets for anycast addresses to backends by XDP.
Established connections survive any change of its nodes.
.
This package has what runs on backends: lbhost takes packets out of the
nodes' tunnels.")
set(CPACK_DEBIAN_HOST_PACKAGE_CONTROL_EXTRA
    "${CMAKE_CURRENT_SOURCE_DIR}/debian/host/postinst;${CMAKE_CURRENT_SOURCE_DIR}/debian/host/prerm;${CMAKE_CURRENT_SOURCE_DIR}/debian/host/postrm")
set(CPACK_DEBIAN_FEED_PACKAGE_NAME holdfast-feed)
set(CPACK_DEBIAN_FEED_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers")
set(CPACK_DEBIAN_FEED_PACKAGE_RECOMMENDS ca-certificates)
set(CPACK_DEBIAN_FEED_DESCRIPTION "layer-4 load balancer that keeps connections: members from outside
Holdfast forwards packets for anycast addresses to backends by XDP.
Established connections survive any change of its nodes.
.
This package has holdfast-feed, which writes the members of pools as
Kubernetes or Consul know them. It runs on the nodes.")
set(CPACK_DEBIAN_FEED_PACKAGE_CONTROL_EXTRA
    "${CMAKE_CURRENT_SOURCE_DIR}/debian/feed/postinst;${CMAKE_CURRENT_SOURCE_DIR}/debian/feed/prerm;${CMAKE_CURRENT_SOURCE_DIR}/debian/feed/postrm")
include(Rpm.cmake)
include(CPack)

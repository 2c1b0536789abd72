# The packages as RPMs, `cpack -G RPM`. Their names, descriptions and scripts are those of the Debian packages.

# rpm tells a script how many versions will be installed, and dpkg tells it what happens. PREAMBLE translates.
function(hf_scriptlet component hook debian_script preamble)
    set(source ${CMAKE_CURRENT_SOURCE_DIR}/debian/${component}/${debian_script})
    set(scriptlet ${CMAKE_CURRENT_BINARY_DIR}/rpm/${component}/${hook})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
    file(READ ${source} text)
    string(REPLACE "#!/bin/sh\n" "" text "${text}")
    string(REPLACE % %% text "${text}")
    file(WRITE ${scriptlet} "${preamble}\n${text}")
    string(TOUPPER CPACK_RPM_${component}_${hook}_SCRIPT_FILE variable)
    set(${variable} ${scriptlet} PARENT_SCOPE)
endfunction()

foreach(component IN LISTS CPACK_COMPONENTS_ALL)
    string(TOUPPER ${component} name)
    set(CPACK_RPM_${name}_PACKAGE_NAME ${CPACK_DEBIAN_${name}_PACKAGE_NAME})
    string(REGEX MATCH "^(.)([^\n]*)\n(.*)" description "${CPACK_DEBIAN_${name}_DESCRIPTION}")
    string(TOUPPER ${CMAKE_MATCH_1} initial)
    set(CPACK_RPM_${name}_PACKAGE_SUMMARY "${initial}${CMAKE_MATCH_2}")
    string(REPLACE "\n.\n" "\n\n" CPACK_RPM_${name}_PACKAGE_DESCRIPTION "${CMAKE_MATCH_3}")

    hf_scriptlet(${component} post_install postinst "set -- configure")
    hf_scriptlet(${component} pre_uninstall prerm "[ \"$1\" = 0 ] || exit 0\nset -- remove")
    # rpm has no purge, so configuration and state stay.
    hf_scriptlet(${component} post_uninstall postrm "[ \"$1\" = 0 ] || exit 0\nset -- remove")
endforeach()

set(CPACK_RPM_COMPONENT_INSTALL ON)
set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_PACKAGE_LICENSE "BSD-2-Clause AND MIT") # uPlot; CPack has one licence for all components
set(CPACK_RPM_PACKAGE_GROUP "System Environment/Daemons")
set(CPACK_RPM_PACKAGE_VENDOR "Holdfast maintainers")
set(CPACK_PACKAGE_RELOCATABLE OFF) # the units name /usr/sbin
set(CPACK_RPM_COMPRESSION_TYPE gzip)
set(CPACK_RPM_SPEC_MORE_DEFINE "%define _build_id_links none\n%define packager ${CPACK_PACKAGE_CONTACT}")
set(CPACK_RPM_PACKAGE_REQUIRES_POST systemd)
set(CPACK_RPM_NODE_PACKAGE_REQUIRES procps-ng)
set(CPACK_RPM_NODE_PACKAGE_SUGGESTS "bird, holdfast-host")
set(CPACK_RPM_HOST_PACKAGE_REQUIRES procps-ng)
set(CPACK_RPM_FEED_PACKAGE_SUGGESTS ca-certificates)
# Folders of other packages.
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION
    /usr/sbin /usr/lib/systemd /usr/lib/systemd/system /usr/lib/sysusers.d /usr/lib/tmpfiles.d
    /usr/lib/firewalld /usr/lib/firewalld/services
    /usr/share/man /usr/share/man/man5 /usr/share/man/man8 /usr/share/bash-completion
    /usr/share/bash-completion/completions /usr/share/zsh)

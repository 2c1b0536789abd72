# Part of `cmake --install`. systemd and PATH know only /usr and /usr/local. So what has just been installed below another
# prefix gets into /usr/local, too: programs as links, and systemd's files as copies, since it may read them before the
# prefix is mounted.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
if(prefix MATCHES "^/usr(/local)?$|^/$|_CPack_Packages")
    return()
endif()

set(local "$ENV{DESTDIR}/usr/local")
execute_process(COMMAND mkdir -p "${local}" ERROR_QUIET)
execute_process(COMMAND test -w "${local}" RESULT_VARIABLE is_refused)
if(is_refused)
    message(WARNING "${local} is not writable, so systemd will not find the units and users in ${prefix}; install as root")
    return()
endif()

# It runs once for each component.
set(paths ${CMAKE_INSTALL_MANIFEST_FILES})
list(REMOVE_ITEM paths "" ${hf_handled})
list(APPEND hf_handled ${paths})
foreach(path IN LISTS paths)
    get_filename_component(path "${path}" ABSOLUTE)
    file(RELATIVE_PATH name "${prefix}" "${path}")
    get_filename_component(folder "${name}" DIRECTORY)
    if(folder STREQUAL sbin)
        message(STATUS "Linking: ${local}/${name}")
        file(MAKE_DIRECTORY "${local}/sbin")
        file(CREATE_LINK "${path}" "${local}/${name}" SYMBOLIC)
        list(APPEND CMAKE_INSTALL_MANIFEST_FILES /usr/local/${name})
    elseif(folder MATCHES "^lib/(systemd/system|sysusers.d|tmpfiles.d)$")
        file(REMOVE "${local}/${name}") # one of another prefix may be of the same second, and would count as up to date
        file(INSTALL "$ENV{DESTDIR}${path}" DESTINATION /usr/local/${folder})
    endif()
endforeach()

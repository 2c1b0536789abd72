# Two packages can't own one file, so each has the check under its own name.
function(hf_downgrade_check package component)
    set(name ${package}-check-downgrade)
    set(text ${CMAKE_CURRENT_BINARY_DIR}/${name}.8)
    configure_file(check ${name} COPYONLY)
    add_custom_command(
        OUTPUT ${text}.gz
        COMMAND help2man --no-info --section=8 "--name=says whether Holdfast can be downgraded safely"
                --version-string=Holdfast --output=${text} ${CMAKE_CURRENT_BINARY_DIR}/${name}
        COMMAND ${GZIP} -9nf ${text}
        DEPENDS check VERBATIM)
    add_custom_target(${name}-manual DEPENDS ${text}.gz)
    add_dependencies(manuals ${name}-manual)
    install(PROGRAMS check DESTINATION sbin RENAME ${name} COMPONENT ${component})
    install(FILES ${text}.gz DESTINATION share/man/man8 COMPONENT ${component} OPTIONAL)
endfunction()
hf_downgrade_check(holdfast node)
hf_downgrade_check(holdfast-host host)

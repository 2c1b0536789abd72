# bpf_object(TARGET SOURCE): compiles a BPF program and makes an interface library whose include
# path holds its skeleton, NAME.skel.h for NAME.bpf.c.
find_program(HF_CLANG NAMES clang REQUIRED)
find_program(HF_BPFTOOL NAMES bpftool PATHS /usr/sbin REQUIRED)
add_custom_target(skeletons)

function(bpf_object target source)
    get_filename_component(name ${source} NAME)
    string(REGEX REPLACE "\\.bpf\\.c$" "" name ${name})
    set(object ${CMAKE_CURRENT_BINARY_DIR}/${name}.bpf.o)
    set(skeleton ${CMAKE_CURRENT_BINARY_DIR}/${name}.skel.h)
    add_custom_command(
        OUTPUT ${object}
        COMMAND ${CMAKE_C_COMPILER_LAUNCHER} ${HF_CLANG}
                -O2 -g -target bpf -mcpu=v3 -Wall -Wextra $<$<BOOL:${HF_WERROR}>:-Werror>
                -I${PROJECT_SOURCE_DIR} -I${CMAKE_SYSROOT}/usr/include/${CMAKE_LIBRARY_ARCHITECTURE}
                $<$<BOOL:${CMAKE_SYSROOT}>:--sysroot=${CMAKE_SYSROOT}>
                -MD -MT ${object} -MF ${object}.d
                -c ${CMAKE_CURRENT_SOURCE_DIR}/${source} -o ${object}
        DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${source}
        DEPFILE ${object}.d
        COMMENT "BPF object ${name}.bpf.o"
        COMMAND_EXPAND_LISTS
        VERBATIM)
    add_custom_command(
        OUTPUT ${skeleton}
        COMMAND ${HF_BPFTOOL} gen skeleton ${object} name ${name}_bpf > ${skeleton}
        DEPENDS ${object}
        COMMENT "BPF skeleton ${name}.skel.h"
        VERBATIM)
    add_custom_target(${target}_skeleton DEPENDS ${skeleton})
    add_dependencies(skeletons ${target}_skeleton)
    add_library(${target} INTERFACE)
    add_dependencies(${target} ${target}_skeleton)
    target_include_directories(${target} SYSTEM INTERFACE ${CMAKE_CURRENT_BINARY_DIR})
    target_link_libraries(${target} INTERFACE PkgConfig::BPF)
endfunction()

cmake_minimum_required(VERSION 3.20)
project(holdfast LANGUAGES C)

add_compile_options(-std=gnu17) # CMAKE_C_STANDARD knows 17 only from CMake 3.21 on
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()

set(HF_VERSION "" CACHE STRING "What the programs call their version; empty: as scripts/version says")
option(HF_WERROR "Have warnings end the build: for those who change the code, not for who builds it elsewhere" OFF)
option(BUILD_TESTING "Build the tests, the lab and the benchmarks" ON)
option(HF_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(HF_LBHOST_ALONE "Build only lbhost, which needs fewer libraries, and installs itself on `enable`" OFF)
option(HF_STATIC "With HF_LBHOST_ALONE: link it statically, as packaging/static-lbhost does" OFF)
if(HF_STATIC AND NOT HF_LBHOST_ALONE)
    message(FATAL_ERROR "HF_STATIC needs HF_LBHOST_ALONE: the other programs look up users and names")
endif()

add_compile_definitions(_GNU_SOURCE HF_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_compile_options(-Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes
                    -Wold-style-definition -Wformat=2 -Wundef -fno-common
                    -fstack-protector-strong)
if(HF_WERROR)
    add_compile_options(-Werror)
endif()
if(HF_SANITIZE)
    add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all
                        -fno-omit-frame-pointer -g1)
    add_link_options(-fsanitize=address,undefined)
    if(CMAKE_C_COMPILER_ID STREQUAL GNU)
        # For labs: -O1 finds as much as -O0, in half the time; but what it warns of there is not so.
        add_compile_options(-O1 -Wno-format-truncation -Wno-maybe-uninitialized)
        # The shared one has 6 MB of data, in which each program looks for leaks when it ends.
        add_link_options(-static-libubsan)
    else()
        # clang also reports NULL + 0, the end of an empty array, which gcc allows.
        add_compile_options(-fno-sanitize=pointer-overflow)
        find_program(HF_GOLD ld.gold) # it links the sanitizers' libraries faster
        add_link_options($<$<BOOL:${HF_GOLD}>:-fuse-ld=gold>)
    endif()
endif()
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
# The compiler's own archiver is five times as fast as plain ar, which loads every installed plugin.
if(CMAKE_C_COMPILER_AR AND CMAKE_C_COMPILER_RANLIB)
    set(CMAKE_AR ${CMAKE_C_COMPILER_AR})
    set(CMAKE_RANLIB ${CMAKE_C_COMPILER_RANLIB})
endif()

# At each build, since each commit is another version: only what includes lib/version.h is compiled again.
add_custom_target(version
    COMMAND ${CMAKE_COMMAND} -DHF_VERSION=${HF_VERSION} -P ${PROJECT_SOURCE_DIR}/cmake/Version.cmake
    BYPRODUCTS lib/version.h package_version.cmake WORKING_DIRECTORY ${PROJECT_BINARY_DIR} VERBATIM)

find_package(PkgConfig REQUIRED)
if(HF_STATIC)
    add_compile_options(-fPIE -ffunction-sections -fdata-sections)
    set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
    list(APPEND PKG_CONFIG_EXECUTABLE --static)
endif()
pkg_check_modules(BPF REQUIRED IMPORTED_TARGET libbpf>=1.1)
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv>=1.42)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(CK REQUIRED IMPORTED_TARGET ck>=0.7)
pkg_check_modules(MNL REQUIRED IMPORTED_TARGET libmnl)
pkg_check_modules(CAPNG REQUIRED IMPORTED_TARGET libcap-ng)
pkg_check_modules(PROTOBUF_C REQUIRED IMPORTED_TARGET libprotobuf-c>=1.3.3)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson>=2.13)
pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd>=0.9.72)
if(NOT HF_LBHOST_ALONE)
    pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
    pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl>=7.76)
    pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)
endif()

list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(BpfObject)
include(TestSeconds)

enable_testing()
add_subdirectory(proto)
add_subdirectory(lib)
add_subdirectory(lbhost)
if(HF_LBHOST_ALONE)
    return()
endif()
add_subdirectory(lbnode)
add_subdirectory(syncd)
add_subdirectory(bgp)
add_subdirectory(lbctl)
add_subdirectory(feed)
if(BUILD_TESTING)
    pkg_check_modules(CMOCKA REQUIRED IMPORTED_TARGET cmocka)
    add_subdirectory(integration)
    add_subdirectory(tests)
    add_subdirectory(bench)
endif()
add_subdirectory(packaging)

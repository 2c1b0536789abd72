# Builds against the folder CMAKE_SYSROOT, which scripts/sysroot makes, and for the architecture of its libraries.
file(GLOB triple RELATIVE ${CMAKE_SYSROOT}/usr/include ${CMAKE_SYSROOT}/usr/include/*-linux-gnu)
if(NOT CMAKE_SYSROOT OR NOT triple)
    message(FATAL_ERROR "CMAKE_SYSROOT must name a folder that scripts/sysroot has made")
endif()

set(CMAKE_SYSTEM_NAME Linux)
string(REPLACE -linux-gnu "" CMAKE_SYSTEM_PROCESSOR ${triple})
set(CMAKE_C_COMPILER ${triple}-gcc)
set(CMAKE_LIBRARY_ARCHITECTURE ${triple})
# Debian's cross compiler would prefer its own copy of libc, which gets no updates.
set(CMAKE_EXE_LINKER_FLAGS_INIT "-B${CMAKE_SYSROOT}/usr/lib/${triple} -L${CMAKE_SYSROOT}/usr/lib/${triple}")
set(CMAKE_SKIP_RPATH ON)

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${CMAKE_SYSROOT}/usr/lib/${triple}/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig)

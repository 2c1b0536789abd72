# Writes what the programs call their version, and the packages theirs, where it is not what was written before.
cmake_minimum_required(VERSION 3.20)
if(NOT HF_VERSION)
    execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../scripts/version OUTPUT_VARIABLE HF_VERSION
                    OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
endif()
string(REGEX REPLACE "[+].*" "" HF_RELEASE "${HF_VERSION}")
file(CONFIGURE OUTPUT lib/version.h CONTENT
     "#define HF_VERSION \"@HF_VERSION@\"\n#define HF_RELEASE \"@HF_RELEASE@\"\n" @ONLY)
file(CONFIGURE OUTPUT package_version.cmake CONTENT "set(CPACK_PACKAGE_VERSION @HF_VERSION@)\n" @ONLY)

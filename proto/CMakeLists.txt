# C from the messages, by protobuf-c's compiler.
find_program(HF_PROTOC NAMES protoc-c protoc REQUIRED) # protoc runs the plugin protoc-gen-c

set(generated)
foreach(name bgp change common control drain gossip grpc_health lookup migration node notice override probe problem)
    add_custom_command(
        OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/${name}.pb-c.c ${CMAKE_CURRENT_BINARY_DIR}/${name}.pb-c.h
        COMMAND ${HF_PROTOC} --proto_path=${CMAKE_CURRENT_SOURCE_DIR}
                --c_out=${CMAKE_CURRENT_BINARY_DIR} ${name}.proto
        DEPENDS ${name}.proto common.proto notice.proto problem.proto
        COMMENT "Messages of ${name}.proto"
        VERBATIM)
    list(APPEND generated ${CMAKE_CURRENT_BINARY_DIR}/${name}.pb-c.c)
endforeach()
add_library(messages STATIC ${generated})
# The generated code's idea of a clean compile is not ours.
target_compile_options(messages PRIVATE -w)
target_include_directories(messages SYSTEM PUBLIC ${PROJECT_BINARY_DIR} PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(messages PUBLIC PkgConfig::PROTOBUF_C)

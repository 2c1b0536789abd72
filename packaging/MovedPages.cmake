# Writes a page of links into a folder for each row of moved-pages.txt: cmake -DTO=FOLDER -P MovedPages.cmake
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/moved-pages.txt rows REGEX "^[^#]")
foreach(row IN LISTS rows)
    separate_arguments(pages UNIX_COMMAND "${row}")
    list(POP_FRONT pages former)
    list(TRANSFORM pages REPLACE ".+" "- [\\0](\\0)\n")
    file(WRITE ${TO}/${former} "This page has moved:\n\n" ${pages})
endforeach()

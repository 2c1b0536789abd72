/* SPDX-License-Identifier: BSD-2-Clause */
/* Handles HTTP requests for the API, below HF_API_PATH, and for the files of the status page. */
#ifndef HF_LBCTL_WEB_H
#define HF_LBCTL_WEB_H

#include <microhttpd.h>

#include "lbctl/commands.h"
#include "lbctl/web/guard.h"

#define HF_API_PATH "/api/v1/"

struct hf_web {
	const char *instance;
	struct hf_guard guard;
};

/* A file of web/, which is embedded in the program (files.c). */
struct hf_web_file {
	const char *path; /* path in the URL */
	const char *type;
	const char *begin, *end;
};

/* Returns NULL if there is no such file. */
const struct hf_web_file *hf_web_file_find(const char *path);

/* The request handler for libmicrohttpd. `context` is a struct hf_web. Each connection has a
 * thread, because a response may take seconds. */
enum MHD_Result hf_web_handle_request(void *context, struct MHD_Connection *connection,
				      const char *url, const char *method, const char *version,
				      const char *body, size_t *body_size, void **state);

/* Callbacks for libmicrohttpd: when a connection opens or closes, and after each request. */
void hf_web_on_connection_event(void *context, struct MHD_Connection *connection, void **state,
				enum MHD_ConnectionNotificationCode event);
void hf_web_on_request_done(void *context, struct MHD_Connection *connection, void **state,
			    enum MHD_RequestTerminationCode reason);

/* Whether the command's response can be an event stream. */
bool hf_event_stream_supports(const struct hf_command *command);
/* Returns an endless response, which polls the daemons every second for new entries. Keeps a
 * pointer to `instance`. Returns NULL if there are already too many streams. */
struct MHD_Response *hf_event_stream_open(const char *instance, const struct hf_command *command);

/* Embeds a file in the program with the assembler's .incbin, between the symbols NAME_begin and
 * NAME_end. The path is relative to the top of the source tree. The symbols are global, since
 * arm64's linker confuses local ones in the GOT. */
#define HF_EMBED(name, file)                                                                   \
	__asm__(".section .rodata\n.globl " #name "_begin, " #name "_end\n" #name              \
		"_begin: .incbin \"" HF_SOURCE_DIR "/" file "\"\n" #name "_end: .previous\n"); \
	extern const char name##_begin[], name##_end[]

#endif

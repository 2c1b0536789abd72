// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/web/web.h"

#include <pthread.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "lbctl/web/api.h"

#define PARAMETERS_MAX 16
#define IDLE_MAX       32
#define ETAG_SIZE      20
#define JSON	       "application/json"

/* The page loads nothing from other sites, has no inline scripts, and can't be in a frame. */
static const char *const headers[][2] = {
	{ "Content-Security-Policy",
	  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
	  "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'" },
	{ "X-Content-Type-Options", "nosniff" },
	{ "Referrer-Policy", "no-referrer" },
	{ "Cross-Origin-Resource-Policy", "same-origin" },
	{ "Cache-Control", "no-cache" },
};

static const char *find_header(struct MHD_Connection *connection, const char *name)
{
	return MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
}

/* Sends and frees the response. If it is NULL, the connection is closed. */
static enum MHD_Result send_response(struct MHD_Connection *connection, unsigned int status,
				     struct MHD_Response *response, const char *type)
{
	enum MHD_Result result;

	if (!response)
		return MHD_NO;
	for (size_t i = 0; i < sizeof(headers) / sizeof(headers[0]); i++)
		MHD_add_response_header(response, headers[i][0], headers[i][1]);
	MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, type);
	if (status == MHD_HTTP_UNAUTHORIZED)
		MHD_add_response_header(response, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Bearer");
	if (status == MHD_HTTP_METHOD_NOT_ALLOWED)
		MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
	result = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return result;
}

/* Sends and frees an answer that is an error. */
static enum MHD_Result send_error(struct MHD_Connection *connection,
				  const struct hf_api_response *a)
{
	return send_response(
		connection, a->status,
		MHD_create_response_from_buffer(a->size, a->text, MHD_RESPMEM_MUST_FREE), JSON);
}

static enum MHD_Result refuse(struct MHD_Connection *connection, unsigned int status,
			      const char *error)
{
	struct hf_api_response answer;

	hf_api_fail(&answer, status, error);
	return send_error(connection, &answer);
}

static void write_etag(const void *text, size_t size, char etag[ETAG_SIZE])
{
	unsigned char hash[crypto_generichash_BYTES_MIN];
	char hex[2 * sizeof(hash) + 1];

	crypto_generichash(hash, sizeof(hash), text, size, NULL, 0);
	sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash));
	snprintf(etag, ETAG_SIZE, "\"%.16s\"", hex);
}

/* Sends the text, or only status 304 if the client already has it (If-None-Match). */
static enum MHD_Result send_text(struct MHD_Connection *connection, const char *text, size_t size,
				 enum MHD_ResponseMemoryMode mode, const char *type)
{
	const char *known = find_header(connection, MHD_HTTP_HEADER_IF_NONE_MATCH);
	struct MHD_Response *response;
	char etag[ETAG_SIZE];
	bool is_known;

	write_etag(text, size, etag);
	is_known = known && (strstr(known, etag) || strcmp(known, "*") == 0);
	response = MHD_create_response_from_buffer(size, (void *)text, mode);
	if (is_known && response) {
		MHD_destroy_response(response);
		response = MHD_create_response_from_buffer(0, "", MHD_RESPMEM_PERSISTENT);
	}
	if (response)
		MHD_add_response_header(response, MHD_HTTP_HEADER_ETAG, etag);
	return send_response(connection, is_known ? MHD_HTTP_NOT_MODIFIED : MHD_HTTP_OK, response,
			     type);
}

struct parameter_list {
	struct hf_parameter list[PARAMETERS_MAX];
	size_t count;
};

static enum MHD_Result add_parameter(void *context, enum MHD_ValueKind kind, const char *name,
				     const char *value)
{
	struct parameter_list *all = context;

	(void)kind;
	if (all->count == PARAMETERS_MAX)
		return MHD_NO;
	all->list[all->count++] = (struct hf_parameter){ name, value ? value : "" };
	return MHD_YES;
}

static enum MHD_Result send_events(const struct hf_web *w, struct MHD_Connection *connection,
				   const struct hf_command *command)
{
	struct MHD_Response *events = hf_event_stream_open(w->instance, command);

	if (!events)
		return refuse(connection, MHD_HTTP_SERVICE_UNAVAILABLE,
			      "too many clients already follow events");
	return send_response(connection, MHD_HTTP_OK, events, "text/event-stream");
}

static enum MHD_Result handle_command(const struct hf_web *w, struct MHD_Connection *connection,
				      const struct hf_command *command)
{
	const char *accepted = find_header(connection, MHD_HTTP_HEADER_ACCEPT);
	bool is_stream = hf_event_stream_supports(command);
	struct parameter_list parameters = { .count = 0 };
	struct hf_api_response answer;

	if (is_stream && accepted && strstr(accepted, "text/event-stream"))
		return send_events(w, connection, command);
	MHD_get_connection_values(connection, MHD_GET_ARGUMENT_KIND, add_parameter, &parameters);
	hf_api_run(w->instance, command, parameters.list, parameters.count, &answer);
	if (answer.status == MHD_HTTP_OK)
		return send_text(connection, answer.text, answer.size, MHD_RESPMEM_MUST_FREE,
				 is_stream ? "application/x-ndjson" : JSON);
	return send_error(connection, &answer);
}

static enum MHD_Result handle_api_request(const struct hf_web *w, struct MHD_Connection *connection,
					  const char *name)
{
	const struct hf_command *command = hf_api_find(name);
	char *text;

	if (!hf_guard_is_own_page(find_header(connection, "Sec-Fetch-Site")))
		return refuse(connection, MHD_HTTP_FORBIDDEN,
			      "pages of other sites have no access; open this address directly");
	if (!hf_guard_is_authorized(&w->guard,
				    find_header(connection, MHD_HTTP_HEADER_AUTHORIZATION)))
		return refuse(connection, MHD_HTTP_UNAUTHORIZED,
			      "send the token as Authorization: Bearer TOKEN");
	if (command)
		return handle_command(w, connection, command);
	if (strcmp(name, "openapi.json") != 0)
		return refuse(connection, MHD_HTTP_NOT_FOUND,
			      "unknown view; " HF_API_PATH "openapi.json lists all views");
	text = hf_openapi_write();
	return text ? send_text(connection, text, strlen(text), MHD_RESPMEM_MUST_FREE, JSON)
		    : MHD_NO;
}

/* Connections that have not sent a complete request yet. When there are more than IDLE_MAX, the one
 * that has been idle longest is closed, so that clients that send no request, or an endless header,
 * can't block others. */
static pthread_mutex_t idle_lock = PTHREAD_MUTEX_INITIALIZER;
static int idle[IDLE_MAX]; /* sockets, the one that has been idle longest first */
static int idle_count;

static void remove_idle(int i)
{
	idle_count--;
	memmove(&idle[i], &idle[i + 1], (size_t)(idle_count - i) * sizeof(idle[0]));
}

/* Records whether the connection is now waiting for a request. */
static void set_idle(struct MHD_Connection *connection, bool is_idle)
{
	const int fd =
		MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;

	pthread_mutex_lock(&idle_lock);
	for (int i = idle_count - 1; i >= 0; i--)
		if (idle[i] == fd)
			remove_idle(i);
	if (is_idle && idle_count == IDLE_MAX) {
		/* The connection's thread detects this, and closes the socket. */
		shutdown(idle[0], SHUT_RDWR);
		remove_idle(0);
	}
	if (is_idle)
		idle[idle_count++] = fd;
	pthread_mutex_unlock(&idle_lock);
}

void hf_web_on_connection_event(void *context, struct MHD_Connection *connection, void **state,
				enum MHD_ConnectionNotificationCode event)
{
	(void)context;
	(void)state;
	set_idle(connection, event == MHD_CONNECTION_NOTIFY_STARTED);
}

void hf_web_on_request_done(void *context, struct MHD_Connection *connection, void **state,
			    enum MHD_RequestTerminationCode reason)
{
	(void)context;
	(void)state;
	(void)reason;
	set_idle(connection, true);
}

enum MHD_Result hf_web_handle_request(void *context, struct MHD_Connection *connection,
				      const char *url, const char *method, const char *version,
				      const char *body, size_t *body_size, void **state)
{
	const struct hf_web *w = context;
	const struct hf_web_file *file = hf_web_file_find(url);
	const char *error =
		hf_guard_check_origin(&w->guard, find_header(connection, MHD_HTTP_HEADER_HOST),
				      find_header(connection, MHD_HTTP_HEADER_ORIGIN));

	(void)version;
	(void)body;
	(void)body_size;
	if (strcmp(method, MHD_HTTP_METHOD_GET) != 0 && strcmp(method, MHD_HTTP_METHOD_HEAD) != 0)
		return refuse(connection, MHD_HTTP_METHOD_NOT_ALLOWED,
			      "only GET and HEAD are allowed");
	/* libmicrohttpd first calls this handler right after the headers. Answer only in the second
	 * call, since an earlier answer would close the connection. */
	if (!*state) {
		*state = context;
		return MHD_YES;
	}
	set_idle(connection, false);
	if (error)
		return refuse(connection, MHD_HTTP_FORBIDDEN, error);
	if (file)
		return send_text(connection, file->begin, (size_t)(file->end - file->begin),
				 MHD_RESPMEM_PERSISTENT, file->type);
	if (strncmp(url, HF_API_PATH, strlen(HF_API_PATH)) == 0)
		return handle_api_request(w, connection, url + strlen(HF_API_PATH));
	return refuse(connection, MHD_HTTP_NOT_FOUND, "page not found");
}

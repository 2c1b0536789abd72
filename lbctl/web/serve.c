// SPDX-License-Identifier: BSD-2-Clause
/* lbctl serve: listens, and starts the HTTP server for the API and the status page. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "lbctl/commands.h"
#include "lbctl/web/web.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"

#define CONNECTIONS_PER_IP 96U /* connections of one address: idle ones, streams and answers */
#define CONNECTIONS_MAX	   (2 * CONNECTIONS_PER_IP) /* so that one address can't block others */
/* Timeout of idle connections; long, since a node's first `explain` takes seconds. */
#define TIMEOUT_S 60U
#define BACKLOG	  16
#define FILE_MAX  65536

/* Where the server listens: a Unix socket or an address. */
struct listen_address {
	const char *path; /* NULL: none */
	struct hf_address address;
	uint16_t port;
};

static bool parse_listen_address(const char *text, struct listen_address *where)
{
	*where = (struct listen_address){ .path = text[0] == '/' ? text : NULL };
	if (where->path && strlen(text) < sizeof(((struct sockaddr_un *)0)->sun_path))
		return true;
	if (!where->path && hf_endpoint_parse(text, &where->address, &where->port) == 0 &&
	    where->port)
		return true;
	hf_error("--listen takes ADDRESS:PORT, [ADDRESS]:PORT or the path of a Unix socket, not "
		 "\"%.100s\"",
		 text);
	return false;
}

/* Whether only users of this machine have access. */
static bool is_private(const struct listen_address *where)
{
	return where->path || hf_address_is_loopback(&where->address);
}

static bool has_required_security(const struct hf_context *c, const struct listen_address *where)
{
	if (!c->tls_cert != !c->tls_key) {
		hf_error("--tls-cert and --tls-key need each other");
		return false;
	}
	if (is_private(where) || (c->token_file && c->tls_cert))
		return true;
	hf_error("other machines can reach %s: give --token-file, --tls-cert and --tls-key, or "
		 "listen at " HF_DEFAULT_LISTEN " and use ssh -L 9180:" HF_DEFAULT_LISTEN,
		 c->listen);
	return false;
}

static struct sockaddr_un make_unix_address(const char *path)
{
	struct sockaddr_un name = { .sun_family = AF_UNIX };

	snprintf(name.sun_path, sizeof(name.sun_path), "%s", path);
	return name;
}

/* Removes the socket that an earlier server has left. If a process still listens there, returns its
 * ID, and otherwise 0. Other files at the path stay, so that bind(2) fails. */
static pid_t remove_old_socket(const char *path)
{
	const struct sockaddr_un name = make_unix_address(path);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct ucred listener = { .pid = 0 };
	socklen_t size = sizeof(listener);
	struct stat old;

	if (connect(fd, (const struct sockaddr *)&name, sizeof(name)) == 0)
		getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &listener, &size);
	else if (errno == ECONNREFUSED && lstat(path, &old) == 0 && S_ISSOCK(old.st_mode))
		unlink(path);
	close(fd);
	return listener.pid;
}

static int bind_socket_file(int fd, const char *path)
{
	const struct sockaddr_un name = make_unix_address(path);
	mode_t mask = umask(0117); /* access for its user and group only */
	int err = bind(fd, (const struct sockaddr *)&name, sizeof(name));

	umask(mask);
	return err;
}

static int bind_address(int fd, const struct listen_address *where)
{
	struct sockaddr_storage name;
	socklen_t length = hf_sockaddr_set(&name, &where->address, where->port);
	const int yes = 1;

	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	return bind(fd, (struct sockaddr *)&name, length);
}

/* Returns a descriptor. On failure, logs the error and returns -1. */
static int open_listener(const char *text, const struct listen_address *where)
{
	int family = where->path ? AF_UNIX : where->address.family == 4 ? AF_INET : AF_INET6;
	pid_t other = where->path ? remove_old_socket(where->path) : 0;
	int fd;

	if (other) {
		hf_error("can't listen at %s: process %d listens there; stop it, or choose another "
			 "--listen",
			 text, other);
		return -1;
	}
	fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd >= 0 &&
	    (where->path ? bind_socket_file(fd, where->path) : bind_address(fd, where)) == 0 &&
	    listen(fd, BACKLOG) == 0)
		return fd;
	hf_error("can't listen at %s: %s", text, strerror(errno));
	if (fd >= 0)
		close(fd);
	return -1;
}

/* Returns the contents of a file, which the caller frees. On failure, logs the error and returns
 * NULL. */
static char *read_pem(const char *path)
{
	FILE *file = fopen(path, "re");
	char *text = calloc(1, FILE_MAX + 1);

	if (file && text && fread(text, 1, FILE_MAX, file) > 0) {
		fclose(file);
		return text;
	}
	hf_error("can't read %s: %s", path, file ? "it is empty" : strerror(errno));
	if (file)
		fclose(file);
	free(text);
	return NULL;
}

/* Starts the HTTP server on the listening socket `fd`, with TLS if a certificate is given. Returns
 * false after logging an error. */
static bool start_server(const struct hf_context *c, struct hf_web *web, int fd)
{
	HF_SCOPED char *certificate = c->tls_cert ? read_pem(c->tls_cert) : NULL;
	HF_SCOPED char *key = certificate ? read_pem(c->tls_key) : NULL;
	const struct MHD_OptionItem tls[] = { { key ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, 0,
						certificate },
					      { MHD_OPTION_HTTPS_MEM_KEY, 0, key },
					      { MHD_OPTION_END, 0, NULL } };
	const unsigned int flags = MHD_USE_THREAD_PER_CONNECTION | MHD_USE_INTERNAL_POLLING_THREAD |
				   MHD_USE_POLL | (key ? MHD_USE_TLS : 0U);
	const bool is_started =
		(key || !c->tls_cert) &&
		MHD_start_daemon(flags, 0, NULL, NULL, hf_web_handle_request, web,
				 MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT,
				 CONNECTIONS_MAX, MHD_OPTION_PER_IP_CONNECTION_LIMIT,
				 CONNECTIONS_PER_IP, MHD_OPTION_CONNECTION_TIMEOUT, TIMEOUT_S,
				 MHD_OPTION_NOTIFY_CONNECTION, hf_web_on_connection_event, NULL,
				 MHD_OPTION_NOTIFY_COMPLETED, hf_web_on_request_done, NULL,
				 MHD_OPTION_ARRAY, tls, MHD_OPTION_END);

	if (!is_started && key)
		hf_error("can't serve HTTPS: are %s and %s a matching certificate and key in PEM?",
			 c->tls_cert, c->tls_key);
	else if (!is_started && !c->tls_cert)
		hf_error("can't serve HTTP: %s", strerror(errno));
	return is_started;
}

static int serve_until_killed(const struct hf_context *c, struct hf_web *web, int fd)
{
	const char *scheme = c->tls_cert ? "https://" : "http://";

	hf_notice("the status page is at %s%s", c->listen[0] == '/' ? "" : scheme, c->listen);
	/* Commands' warnings are not logged, because the answers include them. */
	hf_log_open("lbctl", HF_LOG_ERROR);
	if (!start_server(c, web, fd))
		return HF_EXIT_FAILED;
	for (;;)
		pause();
}

int hf_command_serve(const struct hf_context *context)
{
	struct hf_context c = *context;
	struct hf_web web = { .instance = c.instance };
	struct listen_address where;
	const char *error;
	int fd;

	if (!c.listen)
		c.listen = HF_DEFAULT_LISTEN;
	if (!parse_listen_address(c.listen, &where) || !has_required_security(&c, &where))
		return HF_EXIT_USAGE;
	web.guard.allows_remote = !is_private(&where);
	web.guard.has_tls = c.tls_cert != NULL;
	error = c.token_file ? hf_guard_read_token(&web.guard, c.token_file) : NULL;
	if (error) {
		hf_error("can't use the token in %s: %s", c.token_file, error);
		return HF_EXIT_USAGE;
	}
	signal(SIGPIPE, SIG_IGN);
	fd = open_listener(c.listen, &where);
	return fd < 0 ? HF_EXIT_FAILED : serve_until_killed(&c, &web, fd);
}

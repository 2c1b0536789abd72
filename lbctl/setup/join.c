// SPDX-License-Identifier: BSD-2-Clause
/* lbctl join: fetches the key and the configuration from the node that has made the token. */
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/asking/gather.h"
#include "lbctl/memory.h"
#include "lbctl/setup/handshake.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/takeover.h"
#include "lbctl/setup/verify.h"
#include "lib/log.h"
#include "lib/sections.h"
#include "lib/time.h"

#define PATIENCE_S 10
#define TOTAL_MS   60000
#define MEETING_MS 30000
#define PARTS	   4 /* of a reply, each of which ends with a 0 byte */
#define LOOK_MS	   200
#define OPEN_PORTS                                                                                 \
	"nodes need UDP port 6090 and TCP ports 6090 to 6092 of each other; on each, run `ufw "    \
	"allow 6090:6092/tcp && ufw allow 6090/udp`, or with firewalld `firewall-cmd --permanent " \
	"--add-service=holdfast && firewall-cmd --reload`"
#define NEW_TOKEN "`lbctl invite` on that node makes a new one"

static int connect_to_inviter(const char *host)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	struct addrinfo *found = NULL;
	char port[8];
	int fd = -1, err;

	snprintf(port, sizeof(port), "%d", HF_JOIN_PORT);
	err = getaddrinfo(host, port, &hints, &found);
	if (err) {
		hf_error("%s: %s; give the address that `lbctl invite` printed", host,
			 gai_strerror(err));
		return -1;
	}
	for (const struct addrinfo *a = found; a && fd < 0; a = a->ai_next) {
		fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
		setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
		setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
		if (connect(fd, a->ai_addr, a->ai_addrlen) < 0) {
			err = errno == EINPROGRESS ? ETIMEDOUT : errno;
			close(fd);
			fd = -1;
		}
	}
	freeaddrinfo(found);
	if (fd < 0 && err == ECONNREFUSED)
		hf_error("%s expects no node: the token is used up, or has expired; " NEW_TOKEN,
			 host);
	else if (fd < 0)
		hf_error("can't reach %s at TCP port %s: %s; " OPEN_PORTS, host, port,
			 strerror(err));
	return fd;
}

/* Returns the key file, followed by the configuration; or NULL, after an error. */
static char *fetch_files(int fd, const char *host, const struct hf_join_token *token)
{
	uint8_t *reply = hf_allocate(HF_SECTIONS_MAX, 1);
	char *files = hf_allocate(HF_SECTIONS_MAX + PARTS, 1); /* missing parts are empty */
	const int64_t until = hf_now().ms + TOTAL_MS;
	struct hf_join_request request = { .host_name = "" };
	struct hf_join_pair pair;
	size_t length = 0;
	ssize_t got;

	crypto_kx_keypair(pair.public_key, pair.secret_key);
	memcpy(request.public_key, pair.public_key, sizeof(pair.public_key));
	gethostname(request.host_name, sizeof(request.host_name));
	hf_join_sign(token, &request);
	send(fd, &request, sizeof(request), MSG_NOSIGNAL);
	while (hf_now().ms < until &&
	       (got = read(fd, reply + length, HF_SECTIONS_MAX - length)) > 0)
		length += (size_t)got;
	if (!hf_join_open(token, &pair, reply, length, files)) {
		hf_error(length ? "the reply of %s is cut short, or not from the maker of this "
				  "token; " NEW_TOKEN
				: "%s does not accept this token; " NEW_TOKEN,
			 host);
		free(files);
		files = NULL;
	}
	free(reply);
	return files;
}

/* Returns what is still wrong, or NULL. Gossip goes by UDP, and questions by TCP. */
static const char *look_for_others(const char *instance)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather_patiently(instance, HF_PART_SYNCD, NULL);
	const char *why = "it hears no other node";

	HF_EACH_NODE (n, cluster) {
		if (!n->local && n->syncd)
			return NULL;
		if (!n->local && hf_node_can_ask(n))
			why = "it hears other nodes, but none answers by TCP";
	}
	return why;
}

/* The node keeps running, so opening the ports is all that is left to do. */
static bool meet_others(const char *instance)
{
	const int64_t until = hf_now().ms + MEETING_MS;
	const char *why;

	fflush(stdout);
	while ((why = look_for_others(instance)) && hf_now().ms < until)
		usleep(LOOK_MS * 1000);
	if (why)
		hf_error("this node runs, but %s; " OPEN_PORTS "; then see `lbctl status`", why);
	return !why;
}

static bool join_with(const struct hf_context *c, const char *keys)
{
	const char *config = keys + strlen(keys) + 1, *access = config + strlen(config) + 1;
	const bool is_private = strcmp(access, HF_JOIN_PRIVATE) == 0;
	const bool replaces = strcmp(access + strlen(access) + 1, HF_JOIN_REPLACE) == 0;

	if (!(replaces ? hf_takeover_prepare : hf_host_set_up)(c, config, is_private, keys)) {
		hf_notice("the token is used up; " NEW_TOKEN);
		return false;
	}
	if (replaces)
		return meet_others(c->instance) ? hf_takeover_finish(c, 0) : hf_takeover_give_up(c);
	return meet_others(c->instance) && hf_verify_vips(c->instance);
}

int hf_command_join(const struct hf_context *c)
{
	struct hf_join_token token;
	char *files = NULL;
	size_t length = 0;
	bool done;
	int fd;

	if (sodium_hex2bin(token.bytes, sizeof(token), c->words[1], strlen(c->words[1]), NULL,
			   &length, NULL) < 0 ||
	    length != sizeof(token)) {
		hf_error("a token has %zu hexadecimal digits; `lbctl invite` on a node prints one",
			 2 * sizeof(token));
		return HF_EXIT_WRONG;
	}
	fd = hf_host_is_free(NULL) ? connect_to_inviter(c->words[0]) : -1;
	if (fd >= 0) {
		files = fetch_files(fd, c->words[0], &token);
		close(fd);
	}
	done = files && join_with(c, files);
	free(files);
	return done ? HF_EXIT_FINE : HF_EXIT_FAILED;
}

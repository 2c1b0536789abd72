// SPDX-License-Identifier: BSD-2-Clause
/* lbctl join: fetches the key and the configuration from the node that has made the token. */
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/memory.h"
#include "lbctl/setup/firewall.h"
#include "lbctl/setup/handshake.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/replace.h"
#include "lbctl/setup/takeover.h"
#include "lbctl/setup/verify.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/config/sections.h"
#include "lib/net/sockaddr.h"
#include "lib/socket/tcp.h"

#define TIMEOUT_S 10
#define TOTAL_MS  60000
#define NEW_TOKEN "`lbctl invite` on that node makes a new one"

/* The parts of the inviting node's reply, in order. Each ends with a 0 byte (handshake.h). */
enum reply_part { KEYS, CONFIG, ACCESS, PURPOSE, CLOSED_PORTS, OFFER, PARTS };

static void explain_unreached(const char *host, const struct hf_address *address, int err)
{
	char closed[HF_CLOSED_TEXT];

	if (err == ECONNREFUSED) {
		hf_error("%s expects no node: the token is used up, or has expired; " NEW_TOKEN,
			 host);
		hf_notice("if the token is new, a firewall rejects TCP port %d", HF_JOIN_PORT);
	} else {
		hf_error("can't reach %s at TCP port %d: %s", host, HF_JOIN_PORT, strerror(err));
		if (hf_firewall_find_closed(NULL, address, closed)[0])
			hf_error("also closed, unless that host is off: %s", closed);
	}
	if (err != ECONNREFUSED || hf_firewall_find_active())
		hf_firewall_advise(NULL, address);
}

static int connect_to_inviter(const char *host, struct hf_address *address)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	const struct timeval timeout = { .tv_sec = TIMEOUT_S };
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
		hf_sockaddr_get(a->ai_addr, address, &(uint16_t){ 0 });
		fd = hf_tcp_connect(a->ai_addr, a->ai_addrlen, TIMEOUT_S * 1000);
	}
	freeaddrinfo(found);
	if (fd < 0) {
		explain_unreached(host, address, -fd);
		return -1;
	}
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	return fd;
}

/* Sends the join request, and returns the decrypted reply: the key file, the configuration and the
 * other parts of enum reply_part. Returns NULL after an error. Stores the inviting node's public
 * key in `inviter`. */
static char *fetch_files(int fd, const char *host, const struct hf_join_token *token,
			 struct hf_join_request *inviter)
{
	uint8_t *reply = hf_allocate(HF_SECTIONS_MAX, 1);
	/* Extra zeros, so that parts which the reply lacks read as "". */
	char *files = hf_allocate(HF_SECTIONS_MAX + PARTS, 1);
	const int64_t deadline = hf_now().ms + TOTAL_MS;
	struct hf_join_request request = { .host_name = "" };
	struct hf_join_key_pair pair;
	size_t length = 0;
	ssize_t got;

	crypto_kx_keypair(pair.public_key, pair.secret_key);
	memcpy(request.public_key, pair.public_key, sizeof(pair.public_key));
	gethostname(request.host_name, sizeof(request.host_name));
	hf_join_sign(token, &request);
	send(fd, &request, sizeof(request), MSG_NOSIGNAL);
	while (hf_now().ms < deadline &&
	       (got = TEMP_FAILURE_RETRY(read(fd, reply + length, HF_SECTIONS_MAX - length))) > 0)
		length += (size_t)got;
	if (!hf_join_open(token, &pair, reply, length, files)) {
		hf_error(length ? "the reply of %s is cut short, or not from the maker of this "
				  "token; " NEW_TOKEN
				: "%s does not accept this token; " NEW_TOKEN,
			 host);
		free(files);
		files = NULL;
	}
	memcpy(inviter->public_key, reply, sizeof(inviter->public_key));
	free(reply);
	return files;
}

static const char *find_part(const char *reply, enum reply_part part)
{
	for (int i = 0; i < (int)part; i++)
		reply += strlen(reply) + 1;
	return reply;
}

static bool requests_replace(const char *reply)
{
	return strcmp(find_part(reply, PURPOSE), HF_JOIN_REPLACE) == 0;
}

static void send_objections(int fd, const struct hf_join_token *token,
			    const struct hf_join_request *inviter, const char *text)
{
	const size_t length = strnlen(text, HF_JOIN_OBJECTIONS_MAX);
	uint8_t sealed[HF_JOIN_OBJECTIONS_MAX + HF_JOIN_OVERHEAD];
	struct hf_join_key_pair pair;

	crypto_kx_keypair(pair.public_key, pair.secret_key);
	if (hf_join_seal(token, &pair, inviter, text, length, sealed))
		send(fd, sealed, length + HF_JOIN_OVERHEAD, MSG_NOSIGNAL);
}

/* Like fetch_files(), but declines to replace keepalived if settings would be lost. */
static char *accept_invitation(int fd, const char *host, const struct hf_address *address,
			       const struct hf_join_token *token)
{
	struct hf_join_request inviter = { .host_name = "" };
	char *reply = fetch_files(fd, host, token, &inviter);
	HF_SCOPED char *objections = NULL;

	if (reply && requests_replace(reply))
		objections = hf_replace_find_objections(address, find_part(reply, OFFER));
	if (!objections)
		return reply;
	send_objections(fd, token, &inviter, objections);
	hf_error("nothing was changed, because settings would be lost; " HF_FORCE_ADVICE " on %s",
		 host);
	free(reply);
	return NULL;
}

static bool join_with(const struct hf_context *c, const struct hf_address *inviter,
		      const char *reply)
{
	const char *keys = find_part(reply, KEYS), *config = find_part(reply, CONFIG);
	const bool replaces = requests_replace(reply);
	bool has_contact;

	if (replaces ? !hf_takeover_prepare(c, config, keys, "")
		     : !hf_host_set_up(c, config, keys)) {
		hf_notice("the token is used up; " NEW_TOKEN);
		return false;
	}
	has_contact = hf_verify_contact(c->instance, inviter, find_part(reply, CLOSED_PORTS));
	if (replaces)
		return has_contact ? hf_takeover_finish(c, 0) : hf_takeover_abort(c);
	if (!has_contact)
		hf_notice("then see `lbctl status`; this node keeps running, and need not join "
			  "again");
	return has_contact && hf_verify_service(c->instance);
}

int hf_command_join(const struct hf_context *c)
{
	struct hf_address inviter = { .family = 0 };
	struct hf_join_token token;
	char *files = NULL;
	size_t length = 0;
	bool done;
	int fd;

	if (sodium_hex2bin(token.bytes, sizeof(token), c->args[1], strlen(c->args[1]), NULL,
			   &length, NULL) < 0 ||
	    length != sizeof(token)) {
		hf_error("a token has %zu hexadecimal digits; `lbctl invite` on a node prints one",
			 2 * sizeof(token));
		return HF_EXIT_USAGE;
	}
	fd = hf_host_can_become_node(NULL) ? connect_to_inviter(c->args[0], &inviter) : -1;
	if (fd >= 0) {
		files = accept_invitation(fd, c->args[0], &inviter, &token);
		close(fd);
	}
	done = files && join_with(c, &inviter, files);
	free(files);
	return done ? HF_EXIT_OK : HF_EXIT_FAILED;
}

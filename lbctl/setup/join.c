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
#include "lbctl/setup/takeover.h"
#include "lbctl/setup/verify.h"
#include "lib/log.h"
#include "lib/sections.h"
#include "lib/sockaddr.h"
#include "lib/socket/tcp.h"
#include "lib/time.h"

#define PATIENCE_S 10
#define TOTAL_MS   60000
#define PARTS	   5 /* of a reply, each of which ends with a 0 byte */
#define NEW_TOKEN  "`lbctl invite` on that node makes a new one"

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
		hf_sockaddr_get(a->ai_addr, address, &(uint16_t){ 0 });
		fd = hf_tcp_connect(a->ai_addr, a->ai_addrlen, PATIENCE_S * 1000);
	}
	freeaddrinfo(found);
	if (fd < 0) {
		explain_unreached(host, address, -fd);
		return -1;
	}
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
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
	free(reply);
	return files;
}

static const char *next_part(const char *part)
{
	return part + strlen(part) + 1;
}

static bool join_with(const struct hf_context *c, const struct hf_address *inviter,
		      const char *keys)
{
	const char *config = next_part(keys), *access = next_part(config), *aim = next_part(access);
	const bool is_private = strcmp(access, HF_JOIN_PRIVATE) == 0;
	const bool replaces = strcmp(aim, HF_JOIN_REPLACE) == 0;
	bool has_met;

	if (!(replaces ? hf_takeover_prepare : hf_host_set_up)(c, config, is_private, keys)) {
		hf_notice("the token is used up; " NEW_TOKEN);
		return false;
	}
	has_met = hf_verify_contact(c->instance, inviter, next_part(aim));
	if (replaces)
		return has_met ? hf_takeover_finish(c, 0) : hf_takeover_give_up(c);
	if (!has_met)
		hf_notice("then see `lbctl status`; this node keeps running, and need not join "
			  "again");
	return has_met && hf_verify_service(c->instance);
}

int hf_command_join(const struct hf_context *c)
{
	struct hf_address inviter = { .family = 0 };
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
	fd = hf_host_is_free(NULL) ? connect_to_inviter(c->words[0], &inviter) : -1;
	if (fd >= 0) {
		files = fetch_files(fd, c->words[0], &token);
		close(fd);
	}
	done = files && join_with(c, &inviter, files);
	free(files);
	return done ? HF_EXIT_FINE : HF_EXIT_FAILED;
}

// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbctl invite: leaves a process behind that gives the key and the configuration to the first host
 * that has the token, and ends. The token is kept nowhere else, so it ends with that process.
 */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/setup/firewall.h"
#include "lbctl/setup/handshake.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/node_section.h"
#include "lbctl/setup/takeover.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/config/sections.h"
#include "lib/net/sockaddr.h"

#define REQUEST_TIMEOUT_S 10
/* How long to wait for a joining server's objections to replacing its keepalived. */
#define SURVEY_S 300

/* Writes the start of the new node's configuration, with the present nodes as seeds. This node is
 * listed first, since the route to the first seed determines the new node's address. */
static void write_seeded_head(FILE *out, const struct hf_cluster *all,
			      struct hf_config_cluster cluster)
{
	hf_address_format(&hf_cluster_local(all)->address, cluster.seeds[0].host);
	cluster.seed_count = 1;
	HF_EACH_NODE (n, all)
		if (!n->local && n->liveness != HF_NODE_LEFT &&
		    cluster.seed_count < HF_CONFIG_SEEDS_MAX)
			hf_address_format(&n->address, cluster.seeds[cluster.seed_count++].host);
	hf_host_write_head(out, &cluster);
	fputs(HF_NODE_SECTION, out);
}

static bool is_name_in_use(const struct hf_cluster *all, const char *name)
{
	const struct hf_node *n = hf_cluster_node(all, name);

	return n && hf_node_can_query(n);
}

/* Gives the new node a numbered name if a living node already has its host name, as happens with
 * cloned machines. */
static void write_name(FILE *out, const struct hf_cluster *all, const char *host_name)
{
	char name[HF_CONFIG_NAME_MAX + 1];
	unsigned int number = 2;

	snprintf(name, sizeof(name), "%.*s", HF_CONFIG_NAME_MAX, host_name);
	if (!name[0] || !is_name_in_use(all, name))
		return;
	while (is_name_in_use(all, name))
		snprintf(name, sizeof(name), "%.50s-%u", host_name, number++);
	fprintf(out, "    name: \"%s\" # another node has this host's name\n", name);
}

static void write_flags(FILE *out, const Holdfast__NodeFacts *here, const struct hf_config *config,
			const struct hf_address *guest)
{
	char closed[HF_CLOSED_TEXT];

	fprintf(out, "%cprivate", 0);
	fprintf(out, "%c%s", 0, here->stands_aside ? HF_JOIN_REPLACE : "");
	fprintf(out, "%c%s", 0, guest ? hf_firewall_find_closed(config, guest, closed) : "");
}

static void append_offer(FILE *out, const char *instance)
{
	HF_SCOPED char *offer = hf_read_file(HF_SHADOW_MODE_FILE(instance), NULL);

	fprintf(out, "%c%s", 0, offer ?: "");
}

/* Returns the parts of a reply (handshake.h); or NULL, after an error. `guest` is the new node's
 * address, or NULL for a dry run. */
static char *build_reply(const char *instance, const char *host_name,
			 const struct hf_address *guest, struct hf_address *own, size_t *length)
{
	struct hf_cluster *all = hf_gather_for_change(instance, HF_PART_FACTS, NULL);
	const struct hf_node *here = hf_cluster_local(all);
	struct hf_config_error error = { "lbnode or syncd does not answer; see `lbctl status`" };
	const struct hf_config *config = NULL;
	char *files = NULL, *keys = NULL;

	if (here && here->lbnode && here->address.family &&
	    hf_config_load(here->lbnode->config_path, &config, &error) == 0) {
		keys = config->cluster.key_file ? hf_read_file(config->cluster.key_file, NULL)
						: NULL;
		strcpy(error.text,
		       "the cluster has no key that this user can read; try it with sudo");
	}
	if (keys) {
		FILE *out = open_memstream(&files, length);

		*own = here->address;
		fwrite(keys, 1, strlen(keys) + 1, out);
		write_seeded_head(out, all, config->cluster);
		fputs(here->lbnode->stands_aside ? HF_NODE_BESIDE_KEEPALIVED : "", out);
		write_name(out, all, host_name);
		hf_sections_write(out, config->text, config->text_length,
				  HF_SECTIONS_HOST | HF_SECTIONS_SHARED);
		write_flags(out, here->lbnode, config, guest);
		append_offer(out, instance);
		fclose(out);
	} else {
		hf_error("%s", error.text);
	}
	free(keys);
	hf_config_free(config);
	hf_cluster_free(all);
	return files;
}

/* Opens the socket for `lbctl join`. With TCP_DEFER_ACCEPT a connection is accepted only once its
 * request has arrived, so an idle client can't block the process. */
static int open_listener(const struct hf_address *own)
{
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, own, HF_JOIN_PORT);
	const int fd = socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0),
		  wait = REQUEST_TIMEOUT_S;

	/* SO_REUSEPORT, because the socket of the previous invitation may still be open. */
	setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &wait, sizeof(wait));
	setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &wait, sizeof(wait));
	if (bind(fd, (struct sockaddr *)&address, length) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	hf_error("can't listen on TCP port %d: %s; see `ss -ltnp sport = :%d`", HF_JOIN_PORT,
		 strerror(errno), HF_JOIN_PORT);
	return -1;
}

static void receive_objections(int fd, const struct hf_join_token *token,
			       const struct hf_join_key_pair *pair)
{
	const struct timeval timeout = { .tv_sec = SURVEY_S };
	uint8_t sealed[HF_JOIN_OBJECTIONS_MAX + HF_JOIN_OVERHEAD];
	char text[HF_JOIN_OBJECTIONS_MAX + 1] = "";
	ssize_t length;

	shutdown(fd, SHUT_WR);
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	length = recv(fd, sealed, sizeof(sealed), MSG_WAITALL);
	if (length > 0 && hf_join_open(token, pair, sealed, (size_t)length, text))
		hf_replace_file(HF_OBJECTIONS_FILE,
				&(struct hf_new_file){ text, strlen(text), .mode = 0600,
						       .is_generated = true });
}

static void send_reply(int fd, const char *instance, const struct hf_join_token *token,
		       const struct hf_join_request *request, const struct hf_address *guest)
{
	struct hf_join_key_pair pair;
	struct hf_address own;
	size_t length = 0;
	char *files = build_reply(instance, request->host_name, guest, &own, &length);
	uint8_t *reply = hf_allocate(length + HF_JOIN_OVERHEAD, 1);

	crypto_kx_keypair(pair.public_key, pair.secret_key);
	if (files && hf_join_seal(token, &pair, request, files, length, reply))
		send(fd, reply, length + HF_JOIN_OVERHEAD, MSG_NOSIGNAL);
	if (access(HF_SHADOW_MODE_FILE(instance), F_OK) == 0)
		receive_objections(fd, token, &pair);
	free(reply);
	free(files);
}

static void serve_once(int listener, const char *instance, const struct hf_join_token *token)
{
	for (;;) {
		struct sockaddr_storage from;
		socklen_t size = sizeof(from);
		const int fd = accept(listener, (struct sockaddr *)&from, &size);
		struct hf_join_request request;
		struct hf_address peer;
		uint16_t port;

		if (recv(fd, &request, sizeof(request), MSG_DONTWAIT) == sizeof(request) &&
		    hf_join_is_invited(token, &request) &&
		    hf_sockaddr_get((struct sockaddr *)&from, &peer, &port)) {
			close(listener);
			syslog(LOG_AUTH | LOG_NOTICE,
			       "giving the cluster key to %s, which was invited",
			       HF_ADDRESS_STR(&peer));
			send_reply(fd, instance, token, &request, &peer);
			return;
		}
		close(fd);
	}
}

static void detach_from_terminal(void)
{
	const int nothing = open("/dev/null", O_RDWR);

	setsid();
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(nothing, fd);
}

int hf_command_invite(const struct hf_context *c)
{
	char hex[2 * sizeof(struct hf_join_token) + 1];
	const uint32_t seconds = c->for_s ? c->for_s : HF_INVITATION_S;
	struct hf_join_token token;
	struct hf_address own;
	size_t length;
	char *files = build_reply(c->instance, "", NULL, &own, &length);
	int lock, listener;
	pid_t pid;

	if (!files)
		return HF_EXIT_FAILED;
	free(files);
	lock = hf_invitation_cancel();
	listener = lock < 0 ? -1 : open_listener(&own);
	if (listener < 0)
		return HF_EXIT_FAILED;
	randombytes_buf(&token, sizeof(token));
	fflush(stdout);
	pid = fork();
	if (pid == 0) {
		detach_from_terminal();
		alarm(seconds);
		serve_once(listener, c->instance, &token);
		_exit(0);
	}
	if (pid < 0 || pwrite(lock, &pid, sizeof(pid), 0) < 0) {
		hf_error("can't wait for a node to join: %s", strerror(errno));
		return HF_EXIT_FAILED;
	}
	/* Only the child keeps these open: `lbctl replace` runs on, and may cancel the
	 * invitation. */
	close(listener);
	close(lock);
	printf("To add one node, run this on it within %s; `lbctl invite` makes a new token:\n"
	       "    lbctl join %s %s\n",
	       HF_DURATION_STR(seconds), HF_ADDRESS_STR(&own),
	       sodium_bin2hex(hex, sizeof(hex), token.bytes, sizeof(token)));
	return HF_EXIT_OK;
}

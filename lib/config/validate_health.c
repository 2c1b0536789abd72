// SPDX-License-Identifier: BSD-2-Clause
/* Validates a pool's health check, with the keys that each type of check needs, and the discovery
 * of backends that the file does not list. */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/config/check_type.h"
#include "lib/config/internal.h"
#include "lib/config/secret.h"

#define TIMEOUT_MIN	10 /* ms */
#define TIMEOUT_MAX	3600000
#define PATH_LENGTH_MAX 1024
/* Of a TCP check's `send` and `expect`. Both must fit into one message to the prober process,
 * beside a certificate. */
#define STREAM_BYTES_MAX 16384

/* The keys that only some types of check have. */
static const struct typed_key {
	const char *name;
	enum hf_check_key key;
} typed_keys[] = {
	{ "path", HF_CHECK_KEY_PATH },
	{ "host", HF_CHECK_KEY_HOST },
	{ "status", HF_CHECK_KEY_STATUS },
	{ "body", HF_CHECK_KEY_BODY },
	{ "reported_weight", HF_CHECK_KEY_REPORTED_WEIGHT },
	{ "send", HF_CHECK_KEY_SEND },
	{ "expect", HF_CHECK_KEY_EXPECT },
	{ "query", HF_CHECK_KEY_QUERY },
	{ "record", HF_CHECK_KEY_RECORD },
	{ "service", HF_CHECK_KEY_SERVICE },
	{ "tls", HF_CHECK_KEY_TLS },
	{ "cert_file", HF_CHECK_KEY_CERT_FILE },
	{ "key_file", HF_CHECK_KEY_KEY_FILE },
	{ "command", HF_CHECK_KEY_COMMAND },
	{ NULL, 0 },
};

static int validate_timeout(const struct hf_yaml_node *w, struct hf_config_check *check)
{
	check->timeout_ms = check->interval_ms / 2 < 1000 ? check->interval_ms / 2 : 1000;
	return hf_config_read_number(hf_yaml_get(w, "timeout"), HF_KEY_TIME, TIMEOUT_MIN,
				     TIMEOUT_MAX, &check->timeout_ms);
}

/* Accepts a status or a range: "200", "200-399". */
static int validate_status(const struct hf_yaml_node *w, struct hf_config_check *check)
{
	const char *text = hf_yaml_get_text(w, "status");
	char first[8];
	uint32_t min_status = 200, max_status = 399;
	size_t dash;

	if (text) {
		dash = strcspn(text, "-");
		snprintf(first, sizeof(first), "%.*s", (int)dash, text);
		if (!hf_config_parse_number(first, &min_status) ||
		    !hf_config_parse_number(text[dash] ? text + dash + 1 : first, &max_status) ||
		    min_status < 100 || max_status > 599 || min_status > max_status)
			return hf_config_fault(
				w, "status", "\"%.40s\" is not a status; use 200 or 200-399", text);
	}
	check->status_min = min_status;
	check->status_max = max_status;
	return 0;
}

/* Whether the text is valid in an HTTP Host header: NAME, ADDRESS or [ADDRESS], with an optional
 * :PORT. */
static bool is_host(const char *text)
{
	const char *bracket = text[0] == '[' ? strchr(text, ']') : NULL;
	const char *port = strchr(bracket ? bracket : text, ':');
	char name[HF_CONFIG_HOST_MAX + 1];
	struct hf_address address;
	uint32_t number;

	if (port && (!hf_config_parse_number(port + 1, &number) || !number || number > 65535))
		return false;
	if (bracket) {
		snprintf(name, sizeof(name), "%.*s", (int)(bracket - text - 1), text + 1);
		return (!bracket[1] || bracket + 1 == port) &&
		       hf_address_parse(name, &address) == 0;
	}
	if (port && port - text > HF_CONFIG_HOST_MAX)
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)(port ? port - text : HF_CONFIG_HOST_MAX), text);
	return hf_config_host_is_valid(name) && (port || strlen(text) <= HF_CONFIG_HOST_MAX);
}

static int refuse_key(const struct hf_yaml_node *w, const struct typed_key *k,
		      struct hf_config_check check)
{
	check.tls = true;
	if (k->key & hf_check_traits_of(&check).optional_keys)
		return hf_config_fault(w, k->name, "needs TLS; add tls: true");
	return hf_config_fault(w, k->name, "a check of type %s has no such key",
			       hf_config_check_type_name(check.type));
}

static int validate_keys(const struct hf_yaml_node *w, const struct hf_config_check *check)
{
	const struct hf_check_traits traits = hf_check_traits_of(check);
	const char *type = hf_config_check_type_name(check->type);

	for (const struct typed_key *k = typed_keys; k->name; k++)
		if (hf_yaml_get(w, k->name) &&
		    !(k->key & (traits.required_keys | traits.optional_keys)))
			return refuse_key(w, k, *check);
	for (const struct typed_key *k = typed_keys; k->name; k++)
		if (k->key & traits.required_keys && !hf_yaml_get(w, k->name))
			return hf_config_fault(w, "", "a check of type %s needs the key %s", type,
					       k->name);
	if (check->key_file && !check->cert_file)
		return hf_config_fault(w, "key_file", "a key needs its certificate; add cert_file");
	return 0;
}

static int validate_texts(const struct hf_yaml_node *w, const struct hf_config_check *check)
{
	if (check->cert_file && check->cert_file[0] != '/')
		return hf_config_fault(w, "cert_file", "\"%.80s\" is not a full path",
				       check->cert_file);
	if (check->key_file && check->key_file[0] != '/')
		return hf_config_fault(w, "key_file", "\"%.80s\" is not a full path",
				       check->key_file);
	if (check->path && check->path[0] != '/')
		return hf_config_fault(w, "path", "\"%.80s\" must begin with /",
				       HF_WITHOUT_SECRET("check.path", check->path));
	/* libcurl would refuse each probe whose URL has blanks or quotes. */
	if (check->path && (strpbrk(check->path, " \t\"") || strlen(check->path) > PATH_LENGTH_MAX))
		return hf_config_fault(w, "path",
				       "has blanks or quotes, or more than %d characters; write "
				       "them as %%20 and the like",
				       PATH_LENGTH_MAX);
	if (check->host && !is_host(check->host))
		return hf_config_fault(
			w, "host",
			"\"%.80s\" is not a host; use a name or an address, with :PORT if needed",
			HF_WITHOUT_SECRET("check.host", check->host));
	if (check->command && check->command[0][0] != '/')
		return hf_config_fault(w, "command", "\"%.80s\" is not the full path of a program",
				       HF_WITHOUT_SECRET("check.command", check->command[0]));
	return 0;
}

static int validate_lengths(const struct hf_yaml_node *w, const struct hf_config_check *check)
{
	if (check->type == HF_CONFIG_CHECK_TCP &&
	    MAX(check->send_length, check->expect_length) > STREAM_BYTES_MAX)
		return hf_config_fault(w, check->send_length > STREAM_BYTES_MAX ? "send" : "expect",
				       "has more than %d bytes; shorten it", STREAM_BYTES_MAX);
	if (check->service && strlen(check->service) > HF_CONFIG_GRPC_SERVICE_MAX)
		return hf_config_fault(w, "service", "has more than %d bytes; shorten it",
				       HF_CONFIG_GRPC_SERVICE_MAX);
	return 0;
}

static bool is_command(const struct hf_config_check *check)
{
	return hf_check_traits_of(check).method == HF_METHOD_COMMAND;
}

/* Returns the service whose port a pool's checks use, unless they name one: the first that suits
 * the type. */
static const struct hf_config_service *service_to_check(const struct hf_config *config,
							uint32_t pool)
{
	const struct hf_config_check *check = &config->pools[pool].check;
	const bool udp = hf_check_traits_of(check).protocol == IPPROTO_UDP;
	const struct hf_config_service *any = NULL;

	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];

		if (s->pool != pool)
			continue;
		if (s->port == s->last_port &&
		    (is_command(check) || (s->protocol == IPPROTO_UDP) == udp))
			return s;
		any = s;
	}
	return any;
}

static bool tests_a_service(const struct hf_config *config, uint32_t pool)
{
	const struct hf_config_check *check = &config->pools[pool].check;

	for (const struct hf_config_service *s = config->services;
	     s < config->services + config->service_count; s++)
		if (s->pool == pool && s->port <= check->port && check->port <= s->last_port &&
		    (s->protocol == hf_check_traits_of(check).protocol ||
		     s->protocol == HF_PROTOCOL_ALL))
			return true;
	return false;
}

/* By default, health checks go through the tunnel, as clients' packets do. There are two
 * exceptions, which use the backend's own address. A command can't use the tunnel, and a port that
 * is not the service's may be closed at the VIP. */
static enum hf_config_through default_through(const struct hf_config_check *check,
					      const struct hf_config_service *service)
{
	return !is_command(check) && service &&
			       (service->port <= check->port && check->port <= service->last_port)
		       ? HF_CONFIG_THROUGH_TUNNEL
		       : HF_CONFIG_THROUGH_ADDRESS;
}

/* Returns the VIP to check: a single VIP itself, or a prefix's second address, since hosts may
 * treat its first as the network address. */
static struct hf_address first_host(const struct hf_prefix *vips)
{
	return hf_prefix_address(vips, hf_prefix_is_host(vips) ? 0 : 1);
}

static int validate_target(const struct hf_yaml_node *w, struct hf_config_check *check,
			   const struct hf_config_service *service)
{
	check->has_own_port = check->port;
	if (!check->port && service && service->port == service->last_port)
		check->port = service->port;
	if (!check->port && !is_command(check))
		return hf_config_fault(
			w, "", "no service of this pool says which port to check; add port");
	if (!hf_yaml_get(w, "through"))
		check->through = default_through(check, service);
	if (check->through != HF_CONFIG_THROUGH_TUNNEL)
		return 0;
	if (is_command(check))
		return hf_config_fault(w, "through", "a command can't be sent through a tunnel");
	if (!service)
		return hf_config_fault(w, "through",
				       "no service of this pool has a VIP to send checks to");
	check->vip = first_host(&service->vips);
	return 0;
}

/* By default, a backend that does not answer clients gets a penalty. In two cases that is too
 * risky, and it is only reported. With client affinity, one faulty client could get its backend
 * marked down. And in a pool that fails over, resetting connections or promoting a standby can't be
 * undone. */
static enum hf_config_passive default_passive(const struct hf_config_pool *pool)
{
	return pool->client_ipv4_bits || hf_config_pool_fails_over(pool) ? HF_CONFIG_PASSIVE_REPORT
									 : HF_CONFIG_PASSIVE_HALF;
}

int hf_config_validate_health(const struct hf_yaml_node *w, struct hf_config *config,
			      uint32_t index)
{
	const struct hf_yaml_node *section = hf_yaml_get(w, "check");
	struct hf_config_pool *pool = &config->pools[index];
	struct hf_config_check *check = &pool->check;

	if (pool->fails_closed && pool->panic_threshold != 100)
		return hf_config_fault(w, "panic_threshold",
				       "sends clients to backends that are down, which fail_open: "
				       "false forbids; keep one of them");
	if (hf_yaml_get(w, "failover_delay") && !hf_config_pool_fails_over(pool))
		return hf_config_fault(w, "failover_delay",
				       "needs active: one, or on_down: reset; add one of them");
	if (!hf_yaml_get(w, "passive"))
		pool->passive = default_passive(pool);
	if (!section)
		return 0;
	if (validate_keys(section, check) < 0 || validate_texts(section, check) < 0 ||
	    validate_lengths(section, check) < 0 || validate_timeout(section, check) < 0 ||
	    validate_status(section, check) < 0)
		return -EINVAL;
	check->node_port = config->cluster.port;
	if (validate_target(section, check, service_to_check(config, index)) < 0)
		return -EINVAL;
	check->tests_no_service = !tests_a_service(config, index);
	return 0;
}

int hf_config_validate_discover(const struct hf_yaml_node *w, const struct hf_config_pool *pool)
{
	const struct hf_config_discover *d = &pool->discover;
	struct hf_config_seed server;

	if (!d->file && !d->dns && (d->server || d->type || d->allows_empty))
		return hf_config_fault(w, "discover", "needs file or dns");
	if (!d->file && !d->dns && !pool->backend_count)
		return hf_config_fault(w, "",
				       "has no backends; list some, or have them discovered");
	if (d->allows_empty && !pool->backend_count)
		return hf_config_fault(w, "discover.allow_empty",
				       "needs backends, which serve while the source is empty");
	if (d->file && d->dns)
		return hf_config_fault(w, "discover", "file contradicts dns; keep one of them");
	if (d->file && (d->server || d->type))
		return hf_config_fault(w, "discover", "type and server need dns, not file");
	if (d->file && d->file[0] != '/')
		return hf_config_fault(w, "discover.file", "\"%.80s\" is not a full path", d->file);
	if (d->server && !hf_config_parse_seed(d->server, 53, &server))
		return hf_config_fault(w, "discover.server",
				       "\"%.80s\" is not the address of a server", d->server);
	return 0;
}

// SPDX-License-Identifier: BSD-2-Clause
/* How a pool's backends are checked: times, thresholds, and the keys that each type of check needs.
 * And where members come from that the file does not list. */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/internal.h"

#define INTERVAL_DEFAULT 2000 /* ms, as all times */
#define INTERVAL_MIN	 100
#define INTERVAL_MAX	 3600000
#define TIMEOUT_MIN	 10
#define COUNT_MAX	 100
#define SLOW_START_MAX	 3600000
#define PANIC_DEFAULT	 100 /* never: most often the backends are dead, not the checks */
#define PATH_LENGTH_MAX	 1024

/* A key that only some types of check have, and whether it was written. */
struct key {
	const char *name;
	const char *written;
	uint32_t types;
	bool is_needed; /* by these types */
};

#define TYPE(name) (1U << HF_CONFIG_CHECK_##name)
#define HTTP	   (TYPE(HTTP) | TYPE(HTTPS))

static const char *path_of_check(uint32_t pool, const char *key)
{
	return hf_config_path("pools[%u].check.%s", pool, key);
}

static int check_intervals(struct hf_config_checker *c, struct hf_config_check *check,
			   uint32_t pool)
{
	const struct written_check *written = &c->written->pools[pool].check;
	uint32_t usual;

	if (hf_config_seconds(c, written->interval, INTERVAL_DEFAULT, INTERVAL_MIN, INTERVAL_MAX,
			      path_of_check(pool, "interval"), &check->interval_ms) < 0)
		return -EINVAL;
	usual = check->interval_ms / 2 < 1000 ? check->interval_ms / 2 : 1000;
	if (hf_config_seconds(c, written->timeout, usual, TIMEOUT_MIN, check->interval_ms,
			      path_of_check(pool, "timeout"), &check->timeout_ms) < 0)
		return -EINVAL;
	if (hf_config_number(c, written->fall, 3, 1, COUNT_MAX, path_of_check(pool, "fall"),
			     &check->fall) < 0)
		return -EINVAL;
	return hf_config_number(c, written->rise, 2, 1, COUNT_MAX, path_of_check(pool, "rise"),
				&check->rise);
}

/* "200", "200-399". */
static int check_status(struct hf_config_checker *c, struct hf_config_check *check, uint32_t pool)
{
	const char *text = c->written->pools[pool].check.status;
	char first[8];
	uint32_t least = 200, most = 399;
	size_t dash;

	if (text) {
		dash = strcspn(text, "-");
		snprintf(first, sizeof(first), "%.*s", (int)dash, text);
		if (!hf_config_parse_number(first, &least) ||
		    !hf_config_parse_number(text[dash] ? text + dash + 1 : first, &most) ||
		    least < 100 || most > 599 || least > most)
			return hf_config_fault(c, path_of_check(pool, "status"),
					       "\"%.40s\" is not a status; use 200 or 200-399",
					       text);
	}
	check->status_least = least;
	check->status_most = most;
	return 0;
}

/* NAME, ADDRESS or [ADDRESS], and :PORT or nothing, as in a request. */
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
	return hf_config_host_is_good(name) && (port || strlen(text) <= HF_CONFIG_HOST_MAX);
}

static int check_keys(struct hf_config_checker *c, const struct written_check *check, uint32_t pool)
{
	const struct key keys[] = {
		{ "path", check->path, HTTP, false },
		{ "host", check->host, HTTP, false },
		{ "status", check->status, HTTP, false },
		{ "body", check->body, HTTP, false },
		{ "reported_weight", check->reported_weight ? "" : NULL, HTTP, false },
		{ "send", check->send, TYPE(UDP), true },
		{ "expect", check->expect, TYPE(UDP), false },
		{ "query", check->query, TYPE(DNS), true },
		{ "command", check->command ? "" : NULL, TYPE(COMMAND), true },
	};
	const char *type = hf_config_check_name(check->type);

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		if (keys[i].written && !(keys[i].types >> check->type & 1))
			return hf_config_fault(c, path_of_check(pool, keys[i].name),
					       "a check of type %s has no such key", type);
	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		if (keys[i].is_needed && !keys[i].written && keys[i].types >> check->type & 1)
			return hf_config_fault(c, hf_config_path("pools[%u].check", pool),
					       "a check of type %s needs the key %s", type,
					       keys[i].name);
	if (check->path && check->path[0] != '/')
		return hf_config_fault(c, path_of_check(pool, "path"),
				       "\"%.80s\" must begin with /", check->path);
	/* libcurl would refuse each probe whose URL has blanks or quotes. */
	if (check->path && (strpbrk(check->path, " \t\"") || strlen(check->path) > PATH_LENGTH_MAX))
		return hf_config_fault(c, path_of_check(pool, "path"),
				       "has blanks or quotes, or more than %d characters; write "
				       "them as %%20 and the like",
				       PATH_LENGTH_MAX);
	if (check->host && !is_host(check->host))
		return hf_config_fault(
			c, path_of_check(pool, "host"),
			"\"%.80s\" is not a host; use a name or an address, with :PORT if needed",
			check->host);
	if (check->command && check->command[0][0] != '/')
		return hf_config_fault(c, path_of_check(pool, "command"),
				       "\"%.80s\" is not the full path of a program",
				       check->command[0]);
	return 0;
}

/* Returns the service whose port a pool's checks use, unless they name one: the first that suits
 * the type. */
static const struct hf_config_service *service_of(const struct hf_config *config, uint32_t pool)
{
	enum hf_config_check_type type = config->pools[pool].check.type;
	bool udp = type == HF_CONFIG_CHECK_UDP || type == HF_CONFIG_CHECK_DNS;
	const struct hf_config_service *any = NULL;

	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];

		if (s->pool != pool)
			continue;
		if (s->port == s->last_port &&
		    (type == HF_CONFIG_CHECK_COMMAND || (s->protocol == IPPROTO_UDP) == udp))
			return s;
		any = s;
	}
	return any;
}

/* By default, checks go through the tunnel, as clients' packets do. Exceptions are commands, which
 * can't, and ports that clients don't use: these may be open only on the backend's own address. */
static enum hf_config_through usual_way(const struct hf_config_check *check,
					const struct hf_config_service *service)
{
	return check->type != HF_CONFIG_CHECK_COMMAND && service &&
			       (service->port <= check->port && check->port <= service->last_port)
		       ? HF_CONFIG_THROUGH_TUNNEL
		       : HF_CONFIG_THROUGH_ADDRESS;
}

/* Returns the second address of a prefix, because hosts may take the first one for the
 * network's. */
static struct hf_address first_host(const struct hf_prefix *vips)
{
	return hf_prefix_address(vips, hf_prefix_is_host(vips) ? 0 : 1);
}

static int check_target(struct hf_config_checker *c, struct hf_config_check *check, uint32_t pool)
{
	const char *written = c->written->pools[pool].check.port;
	const struct hf_config_service *service = service_of(c->config, pool);
	uint32_t port = service && service->port == service->last_port ? service->port : 0;

	if (hf_config_number(c, written, port, written ? 1 : 0, 65535, path_of_check(pool, "port"),
			     &port) < 0)
		return -EINVAL;
	check->port = port;
	check->names_port = written;
	if (!port && check->type != HF_CONFIG_CHECK_COMMAND)
		return hf_config_fault(
			c, hf_config_path("pools[%u].check", pool),
			"no service of this pool says which port to check; add port");
	switch (c->written->pools[pool].check.through) {
	case WRITTEN_ANY_WAY:
		check->through = usual_way(check, service);
		break;
	case WRITTEN_ADDRESS:
		check->through = HF_CONFIG_THROUGH_ADDRESS;
		break;
	case WRITTEN_TUNNEL:
		check->through = HF_CONFIG_THROUGH_TUNNEL;
		break;
	}
	if (check->through != HF_CONFIG_THROUGH_TUNNEL)
		return 0;
	if (check->type == HF_CONFIG_CHECK_COMMAND)
		return hf_config_fault(c, path_of_check(pool, "through"),
				       "a command can't be sent through a tunnel");
	if (!service)
		return hf_config_fault(c, path_of_check(pool, "through"),
				       "no service of this pool has a VIP to send checks to");
	check->vip = first_host(&service->vips);
	return 0;
}

static struct hf_config_check copy_check(const struct written_check *written)
{
	return (struct hf_config_check){
		.type = written->type,
		.path = written->path,
		.host = written->host,
		.body = written->body,
		.reads_weight = written->reported_weight == WRITTEN_TRUE,
		.send = written->send,
		.expect = written->expect,
		.send_length = written->send_length,
		.expect_length = written->expect_length,
		.query = written->query,
		.command = written->command,
		.command_count = written->command_count,
	};
}

/* With affinity, a single client that gets no answers would be enough to blame its backend. And
 * connections that are reset can't be given back. */
static enum hf_config_passive choose_passive(const struct hf_config_pool *pool)
{
	return pool->check.type == HF_CONFIG_CHECK_NONE || pool->client_ipv4_bits ||
			       pool->on_down == HF_CONFIG_ON_DOWN_RESET
		       ? HF_CONFIG_PASSIVE_REPORT
		       : HF_CONFIG_PASSIVE_HALF;
}

int hf_config_check_health(struct hf_config_checker *c, uint32_t i)
{
	const struct written_pool *written = &c->written->pools[i];
	struct hf_config_pool *pool = &c->config->pools[i];
	struct hf_config_check *check = &pool->check;

	*check = copy_check(&written->check);
	if (hf_config_whole_seconds(c, written->slow_start, 0, 0, SLOW_START_MAX,
				    hf_config_path("pools[%u].slow_start", i),
				    &pool->slow_start_ms) < 0 ||
	    hf_config_number(c, written->panic_threshold, PANIC_DEFAULT, 1, 100,
			     hf_config_path("pools[%u].panic_threshold", i),
			     &pool->panic_threshold) < 0)
		return -EINVAL;
	pool->on_down = written->on_down;
	pool->fails_closed = written->fail_open == WRITTEN_FALSE;
	if (pool->fails_closed && pool->panic_threshold != PANIC_DEFAULT)
		return hf_config_fault(c, hf_config_path("pools[%u].panic_threshold", i),
				       "sends clients to backends that are down, which fail_open: "
				       "false forbids; keep one of them");
	pool->passive = written->passive ? written->passive : choose_passive(pool);
	if (check->type == HF_CONFIG_CHECK_NONE)
		return pool->passive != HF_CONFIG_PASSIVE_DOWN
			       ? 0
			       : hf_config_fault(c, hf_config_path("pools[%u].passive", i),
						 "down needs a check, which notices when the "
						 "backend has recovered; add one, or use report");
	if (check_keys(c, &written->check, i) < 0 || check_intervals(c, check, i) < 0 ||
	    check_status(c, check, i) < 0)
		return -EINVAL;
	return check_target(c, check, i);
}

int hf_config_check_discover(struct hf_config_checker *c, uint32_t i)
{
	const struct written_discover *d = &c->written->pools[i].discover;
	struct hf_config_pool *pool = &c->config->pools[i];
	const char *path = hf_config_path("pools[%u].discover", i);
	struct hf_config_seed server;

	pool->discover = (struct hf_config_discover){ d->file, d->dns, d->type, d->server };
	if (!d->file && !d->dns) {
		if (d->server || d->type)
			return hf_config_fault(c, path, "needs file or dns");
		if (!pool->backend_count)
			return hf_config_fault(
				c, hf_config_path("pools[%u]", i),
				"has no backends; list some, or have them discovered");
		return 0;
	}
	if (d->file && d->dns)
		return hf_config_fault(c, path, "file contradicts dns; keep one of them");
	if (d->file && (d->server || d->type))
		return hf_config_fault(c, path, "type and server need dns, not file");
	if (d->file && d->file[0] != '/')
		return hf_config_fault(c, hf_config_path("pools[%u].discover.file", i),
				       "\"%.80s\" is not a full path", d->file);
	if (d->server && !hf_config_parse_seed(d->server, 53, &server))
		return hf_config_fault(c, hf_config_path("pools[%u].discover.server", i),
				       "\"%.80s\" is not the address of a server", d->server);
	return 0;
}

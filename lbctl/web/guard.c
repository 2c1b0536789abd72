// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/web/guard.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define SCHEME "Bearer "

/* Whether `host` names this machine. The port may differ, because an SSH tunnel may use another
 * one. */
static bool is_own_name(const char *host)
{
	static const char *const names[] = { "localhost", "127.0.0.1", "[::1]" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		size_t length = strlen(names[i]);

		if (strncasecmp(host, names[i], length) != 0)
			continue;
		if (!host[length] ||
		    (host[length] == ':' &&
		     strspn(host + length + 1, "0123456789") == strlen(host + length + 1)))
			return true;
	}
	return false;
}

const char *hf_guard_check_origin(const struct hf_guard *g, const char *host, const char *origin)
{
	const char *scheme = g->has_tls ? "https://" : "http://";

	if (!host || (!g->allows_remote && !is_own_name(host)))
		return "the Host header must name localhost";
	if (origin && (strncmp(origin, scheme, strlen(scheme)) != 0 ||
		       strcasecmp(origin + strlen(scheme), host) != 0))
		return "pages of other sites have no access";
	return NULL;
}

bool hf_guard_is_own_page(const char *site)
{
	return !site || strcmp(site, "same-origin") == 0 || strcmp(site, "none") == 0;
}

bool hf_guard_is_authorized(const struct hf_guard *g, const char *authorization)
{
	size_t length = strlen(g->token);

	if (!length)
		return true;
	if (!authorization || strncasecmp(authorization, SCHEME, strlen(SCHEME)) != 0)
		return false;
	authorization += strlen(SCHEME);
	return strlen(authorization) == length &&
	       sodium_memcmp(authorization, g->token, length) == 0;
}

const char *hf_guard_read_token(struct hf_guard *g, const char *path)
{
	FILE *file = fopen(path, "re");

	if (!file)
		return strerror(errno);
	if (!fgets(g->token, sizeof(g->token), file))
		g->token[0] = '\0';
	fclose(file);
	g->token[strcspn(g->token, "\r\n")] = '\0';
	return strlen(g->token) < HF_TOKEN_MIN
		       ? "its first line has fewer than 16 characters; try `openssl rand -hex 32`"
		       : NULL;
}

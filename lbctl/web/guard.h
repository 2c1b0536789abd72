/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Access control of `lbctl serve`. Any web page that is open in a browser on this machine can send
 * requests to localhost. Such a request is recognised by a foreign Origin header or, with DNS
 * rebinding, by a foreign Host header.
 */
#ifndef HF_LBCTL_GUARD_H
#define HF_LBCTL_GUARD_H

#include <stdbool.h>

#define HF_TOKEN_MAX 256
#define HF_TOKEN_MIN 16

struct hf_guard {
	bool allows_remote; /* other machines have access, so Host may be any name */
	bool has_tls;
	char token[HF_TOKEN_MAX + 1]; /* "": no token is needed */
};

/* `host` and `origin` are the headers' values, or NULL. Returns NULL, or why the request is
 * refused. */
const char *hf_guard_check_origin(const struct hf_guard *guard, const char *host,
				  const char *origin);
/* Whether a request comes from the server's own page, from its user directly, or from a program
 * that is not a browser. `site` is the header Sec-Fetch-Site, or NULL. Browsers send it even
 * without Origin, for example for images. */
bool hf_guard_is_own_page(const char *site);
/* Whether the header Authorization ("Bearer TOKEN", or NULL) has the token, if one is needed. */
bool hf_guard_is_authorized(const struct hf_guard *guard, const char *authorization);

/* Reads the token from the first line of the file. Returns NULL, or an error. */
const char *hf_guard_read_token(struct hf_guard *guard, const char *path);

#endif

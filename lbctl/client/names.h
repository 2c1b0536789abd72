/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the names of services and backends, in each form that lbctl, the logs and the status page
 * print. No I/O. */
#ifndef HF_LBCTL_CLIENT_NAMES_H
#define HF_LBCTL_CLIENT_NAMES_H

#include <stdbool.h>

#include "lib/net/address.h"
#include "proto/control.pb-c.h"

#define HF_SERVICE_NAME_FORMS "VIP[:PORT][/PROTOCOL], with [] around an IPv6 address before a port"

struct hf_service_name {
	struct hf_prefix vips;
	bool has_ports, has_protocol;
	uint16_t first_port, last_port;
	uint8_t protocol;
};

/* Accepts "192.0.2.1:80/tcp", "192.0.2.1 80 tcp" and "192.0.2.1 tcp port 80". The address may be a
 * prefix or in brackets, and the port a range or "all". Ports and protocol may be left out. */
bool hf_service_name_parse(const char *text, struct hf_service_name *name);
/* Whether the service has the name's addresses, ports and protocol. */
bool hf_service_name_matches(const struct hf_service_name *name,
			     const Holdfast__ServiceState *service);

#define HF_BACKEND_NAME_PART 160
struct hf_backend_name {
	char pool[HF_BACKEND_NAME_PART]; /* empty: any */
	char backend[HF_BACKEND_NAME_PART];
	struct hf_address address; /* `backend` as an address; of family 0 if it is none */
};

/* Accepts "web1", "web/web1", "+/web1", "web web1" and "web1 of pool web". An address will do for
 * "web1", and a last word in parentheses is ignored. Any other text is taken for a name as a whole.
 */
struct hf_backend_name hf_backend_name_parse(const char *text);
bool hf_backend_name_matches(const struct hf_backend_name *name,
			     const Holdfast__BackendState *backend);

#endif

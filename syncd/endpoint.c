// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/endpoint.h"

#include <string.h>

#include "lib/sockaddr.h"

socklen_t hf_endpoint_set(const struct hf_endpoint *endpoint, struct sockaddr_storage *address)
{
	return hf_sockaddr_set(address, &endpoint->address, endpoint->port);
}

bool hf_endpoint_get(const struct sockaddr *address, struct hf_endpoint *endpoint)
{
	memset(endpoint, 0, sizeof(*endpoint));
	return hf_sockaddr_get(address, &endpoint->address, &endpoint->port);
}

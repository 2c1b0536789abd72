// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/model.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"

struct hf_virtual_server *hf_import_add_server(struct hf_import *import, struct hf_location place)
{
	struct hf_virtual_server *server;

	import->servers = hf_resize_array(import->servers, import->server_count + 1,
					  sizeof(*import->servers));
	server = &import->servers[import->server_count++];
	*server = (struct hf_virtual_server){
		.place = place,
		.method.place = place,
		.weight = 1,
		.times.retry = UINT32_MAX,
		.persistence = HF_NO_PERSISTENCE,
	};
	return server;
}

struct hf_real_server *hf_import_add_real(struct hf_virtual_server *server,
					  struct hf_location place)
{
	struct hf_real_server *real;

	server->reals =
		hf_resize_array(server->reals, server->real_count + 1, sizeof(*server->reals));
	real = &server->reals[server->real_count++];
	*real = (struct hf_real_server){
		.place = place,
		.weight = UINT32_MAX,
		.times.retry = UINT32_MAX,
	};
	return real;
}

struct hf_virtual_address *hf_import_add_address(struct hf_virtual_server *server,
						 struct hf_location place,
						 const struct hf_address *address, uint32_t port)
{
	struct hf_virtual_address *a;

	server->addresses = hf_resize_array(server->addresses, server->address_count + 1,
					    sizeof(*server->addresses));
	a = &server->addresses[server->address_count++];
	*a = (struct hf_virtual_address){
		.place = place,
		.vips = hf_prefix_of(address, 8 * hf_address_length(address->family)),
		.port = port,
	};
	return a;
}

void hf_import_remove_left_out(struct hf_import *import)
{
	uint32_t kept = 0;

	HF_EACH_IN (server, import->servers, import->server_count)
		if (server->is_left_out) {
			free(server->addresses);
			free(server->reals);
		} else {
			import->servers[kept++] = *server;
		}
	import->server_count = kept;
}

void hf_import_free(struct hf_import *import)
{
	hf_import_clear_diagnostics(import);
	for (uint32_t i = 0; i < import->server_count; i++) {
		free(import->servers[i].addresses);
		free(import->servers[i].reals);
	}
	for (size_t i = 0; i < import->memory_count; i++)
		free(import->memory[i]);
	hf_import_map_clear(&import->service_counts);
	hf_import_map_clear(&import->vips_by_address);
	free(import->diagnostics);
	free(import->servers);
	free(import->memory);
}

uint32_t *hf_import_timeout(struct hf_import *import, const char *name)
{
	if (strcmp(name, "tcp") == 0)
		return &import->timeouts.tcp;
	if (strcmp(name, "tcpfin") == 0)
		return &import->timeouts.tcp_closing;
	return strcmp(name, "udp") == 0 ? &import->timeouts.udp : NULL;
}

const char *hf_import_name_protocol(enum hf_virtual_protocol protocol)
{
	static const char *const names[] = {
		[HF_VIRTUAL_NONE] = "any",
		[HF_VIRTUAL_TCP] = "tcp",
		[HF_VIRTUAL_UDP] = "udp",
		[HF_VIRTUAL_SCTP] = "sctp",
	};

	return names[protocol];
}

const char *hf_import_format_port(uint32_t port, char text[HF_PORTS_TEXT])
{
	return hf_ports_format((uint16_t)port, port ? (uint16_t)port : UINT16_MAX, text);
}

const char *hf_import_name_backend(const struct hf_address *address, char text[HF_ADDRESS_TEXT])
{
	hf_address_format(address, text);
	for (char *c = text; *c; c++)
		if (*c == ':')
			*c = '-';
	return text;
}

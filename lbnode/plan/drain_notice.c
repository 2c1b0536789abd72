// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/drain_notice.h"

#include "lbnode/bpf/entry.h"
#include "lbnode/bpf/service_key.h"
#include "lib/mix.h"
#include "proto/drain.pb-c.h"

void hf_drain_key(const struct hf_drain *d, uint8_t key[HF_DRAIN_KEY_SIZE])
{
	const struct hf_service *s = &d->service;
	uint64_t hash = hf_mix(d->pool + d->still_serves) ^ d->backend.identity;

	if (d->is_service) {
		hash = hf_mix((uint64_t)s->ports << 32 | s->protocol << 8 | s->vip_bits);
		hash = hf_mix(hf_mix(hash ^ hf_pair(s->address)) ^ hf_pair(s->address + 2));
	}
	key[0] = HF_NOTICE_DRAIN;
	memcpy(key + 1, &hash, sizeof(hash));
}

size_t hf_drain_write(const struct hf_drain *d, uint8_t body[HF_NOTICE_BODY_MAX])
{
	Holdfast__DrainNotice message = HOLDFAST__DRAIN_NOTICE__INIT;
	Holdfast__DrainingBackend backend = HOLDFAST__DRAINING_BACKEND__INIT;
	Holdfast__DrainingService service = HOLDFAST__DRAINING_SERVICE__INIT;
	struct hf_address address = d->is_service ? hf_service_vips(&d->service).address
						  : hf_entry_address(&d->backend);

	message.pool = d->pool;
	message.address =
		(ProtobufCBinaryData){ hf_address_length(address.family), (uint8_t *)address.word };
	if (d->is_service) {
		service.prefix_length = d->service.vip_bits;
		service.protocol = d->service.protocol;
		service.port = ntohs(d->service.port);
		service.last_port = ntohs(d->service.last_port);
		service.client_bits = d->service.client_bits;
		service.stateless = d->service.is_stateless;
		service.has_names = d->service.has_names;
		service.rejects = d->service.rejects;
		message.what_case = HOLDFAST__DRAIN_NOTICE__WHAT_SERVICE;
		message.service = &service;
	} else {
		backend.identity = d->backend.identity;
		backend.encapsulation = d->backend.encapsulation;
		backend.gue_port = ntohs(d->backend.gue_port);
		message.what_case = d->still_serves ? HOLDFAST__DRAIN_NOTICE__WHAT_SERVING
						    : HOLDFAST__DRAIN_NOTICE__WHAT_BACKEND;
		message.backend = &backend; /* in a union with `serving` */
	}
	return holdfast__drain_notice__pack(&message, body);
}

static bool read_draining_service(const Holdfast__DrainingService *from, ProtobufCBinaryData vip,
				  struct hf_service *to)
{
	*to = (struct hf_service){ .port = htons(from->port),
				   .last_port = htons(from->last_port),
				   .protocol = from->protocol,
				   .client_bits = from->client_bits,
				   .family = vip.len == 4 ? 4 : 6,
				   .is_stateless = from->stateless,
				   .is_leaving = true,
				   .rejects = from->rejects,
				   .has_names = from->has_names,
				   .vip_bits = from->prefix_length };
	memcpy(to->address, vip.data, vip.len);
	return from->protocol && from->protocol <= UINT8_MAX && from->port <= from->last_port &&
	       from->last_port <= UINT16_MAX && from->prefix_length &&
	       from->prefix_length <= 8 * vip.len && from->client_bits <= 8 * vip.len;
}

static bool read_draining_backend(const Holdfast__DrainingBackend *from,
				  ProtobufCBinaryData address, struct hf_backend *to)
{
	*to = (struct hf_backend){ .gue_port = htons(from->gue_port),
				   .encapsulation = from->encapsulation,
				   .identity = from->identity };
	memcpy(to->address, address.data, address.len);
	return from->identity && from->gue_port <= UINT16_MAX && from->encapsulation &&
	       from->encapsulation <= HF_ENCAP_DIRECT_IPV6 &&
	       hf_is_over_ipv4(to->encapsulation) == (address.len == 4);
}

bool hf_drain_read(const struct hf_notice *notice, struct hf_drain *d)
{
	Holdfast__DrainNotice *m = NULL;
	bool is_valid = false;

	if (notice->key_length == HF_DRAIN_KEY_SIZE && notice->key[0] == HF_NOTICE_DRAIN)
		m = holdfast__drain_notice__unpack(NULL, notice->body_length, notice->body);
	if (m && m->pool && (m->address.len == 4 || m->address.len == 16)) {
		*d = (struct hf_drain){
			m->pool,
			.is_service = m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_SERVICE,
			.still_serves = m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_SERVING,
		};
		if (d->is_service)
			is_valid = read_draining_service(m->service, m->address, &d->service);
		else if (d->still_serves || m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_BACKEND)
			is_valid = read_draining_backend(m->backend, m->address, &d->backend);
	}
	holdfast__drain_notice__free_unpacked(m, NULL);
	return is_valid;
}

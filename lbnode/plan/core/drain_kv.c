// SPDX-License-Identifier: BSD-2-Clause
/*
 * Encodes and decodes the entries of the gossiped key-value store by which nodes tell each other of
 * draining services and backends. The body is a protobuf message (proto/drain.proto).
 *
 * An entry with `still_serves` is about a backend that still serves on the publishing node. Nodes
 * whose pool lacks that backend treat it as draining. Only such entries list the pool's services.
 */
#include "lbnode/plan/core/drain_kv.h"

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lib/base/mix.h"
#include "proto/drain.pb-c.h"

static uint64_t mix_address(uint64_t hash, const struct hf_service *s)
{
	return hf_hash_mix64(hf_hash_mix64(hash ^ hf_get_word_pair(s->address)) ^
			     hf_get_word_pair(s->address + 2));
}

/* Builds the entry's key: one byte for the kind of entry, and a hash of what drains. The hash also
 * covers the pool's services, so nodes on which a pool has different services publish separate
 * entries. */
void hf_drain_key(const struct hf_drain *d, uint8_t key[HF_DRAIN_KEY_SIZE])
{
	const struct hf_service *s = &d->service;
	uint64_t hash = hf_hash_mix64(d->pool_hash + d->still_serves) ^ d->backend.identity;

	if (d->is_service)
		hash = mix_address(
			hf_hash_mix64((uint64_t)s->ports << 32 | s->protocol << 8 | s->vip_bits),
			s);
	for (s = d->services.all; s < d->services.all + d->services.count; s++)
		hash += mix_address(hf_hash_mix64(s->port << 8 | s->protocol), s);
	key[0] = HF_KV_DRAIN;
	memcpy(key + 1, &hash, sizeof(hash));
}

static void encode_pool_service(const struct hf_service *from, Holdfast__ServiceOfPool *to)
{
	holdfast__service_of_pool__init(to);
	to->address =
		(ProtobufCBinaryData){ hf_address_length(from->family), (uint8_t *)from->address };
	to->protocol = from->protocol;
	to->port = ntohs(from->port);
}

size_t hf_drain_encode(const struct hf_drain *d, uint8_t body[HF_KV_BODY_MAX])
{
	Holdfast__DrainNotice message = HOLDFAST__DRAIN_NOTICE__INIT;
	Holdfast__DrainingBackend backend = HOLDFAST__DRAINING_BACKEND__INIT;
	Holdfast__DrainingService service = HOLDFAST__DRAINING_SERVICE__INIT;
	Holdfast__ServiceOfPool served[HF_DRAIN_SERVICES_MAX], *list[HF_DRAIN_SERVICES_MAX];
	struct hf_address address = d->is_service ? hf_service_vips(&d->service).address
						  : hf_backend_entry_address(&d->backend);

	message.pool = d->pool_hash;
	message.address =
		(ProtobufCBinaryData){ hf_address_length(address.family), (uint8_t *)address.word };
	if (d->is_service) {
		service.prefix_length = d->service.vip_bits;
		service.protocol = d->service.protocol;
		service.port = ntohs(d->service.port);
		service.last_port = ntohs(d->service.last_port);
		service.client_bits = d->service.client_bits;
		service.stateless = d->service.is_stateless;
		service.has_names = d->service.has_server_ids;
		service.rejects = d->service.rejects;
		message.what_case = HOLDFAST__DRAIN_NOTICE__WHAT_SERVICE;
		message.service = &service;
	} else {
		backend.identity = d->backend.identity;
		backend.encapsulation = d->backend.encapsulation;
		backend.gue_port = ntohs(d->backend.gue_port);
		backend.is_down = d->is_down;
		message.what_case = d->still_serves ? HOLDFAST__DRAIN_NOTICE__WHAT_SERVING
						    : HOLDFAST__DRAIN_NOTICE__WHAT_BACKEND;
		/* `backend` and `serving` are in one union and have the same type, so this
		 * assignment is right for both cases. */
		message.backend = &backend;
	}
	for (uint32_t i = 0; i < d->services.count; i++) {
		list[i] = &served[i];
		encode_pool_service(&d->services.all[i], list[i]);
	}
	message.services = list;
	message.n_services = d->services.count;
	return holdfast__drain_notice__pack(&message, body);
}

/* Returns false if the message has invalid values, as do the other decoding functions. */
static bool decode_draining_service(const Holdfast__DrainingService *from, ProtobufCBinaryData vip,
				    struct hf_service *to)
{
	*to = (struct hf_service){ .port = htons(from->port),
				   .last_port = htons(from->last_port),
				   .protocol = from->protocol,
				   .client_bits = from->client_bits,
				   .family = vip.len == 4 ? 4 : 6,
				   .is_stateless = from->stateless,
				   .is_draining = true,
				   .rejects = from->rejects,
				   .has_server_ids = from->has_names,
				   .vip_bits = from->prefix_length };
	memcpy(to->address, vip.data, vip.len);
	return from->protocol && from->protocol <= UINT8_MAX && from->port <= from->last_port &&
	       from->last_port <= UINT16_MAX && from->prefix_length &&
	       from->prefix_length <= 8 * vip.len && from->client_bits <= 8 * vip.len;
}

static bool decode_draining_backend(const Holdfast__DrainingBackend *from,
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

/* Services beyond HF_DRAIN_SERVICES_MAX are ignored, since a later release may send more. */
static bool decode_pool_services(const Holdfast__DrainNotice *m, struct hf_pool_services *to)
{
	for (; to->count < m->n_services && to->count < HF_DRAIN_SERVICES_MAX; to->count++) {
		const Holdfast__ServiceOfPool *from = m->services[to->count];
		struct hf_service *s = &to->all[to->count];

		if ((from->address.len != 4 && from->address.len != 16) ||
		    from->protocol > UINT8_MAX || from->port > UINT16_MAX)
			return false;
		memcpy(s->address, from->address.data, from->address.len);
		s->family = from->address.len == 4 ? 4 : 6;
		s->protocol = from->protocol;
		s->port = htons(from->port);
	}
	return true;
}

bool hf_drain_decode(const struct hf_kv_entry *entry, struct hf_drain *d)
{
	Holdfast__DrainNotice *m = NULL;
	bool is_valid = false;

	if (entry->key_length == HF_DRAIN_KEY_SIZE && entry->key[0] == HF_KV_DRAIN)
		m = holdfast__drain_notice__unpack(NULL, entry->body_length, entry->body);
	if (m && m->pool && (m->address.len == 4 || m->address.len == 16)) {
		*d = (struct hf_drain){
			m->pool,
			.is_service = m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_SERVICE,
			.still_serves = m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_SERVING,
		};
		if (d->is_service)
			is_valid = decode_draining_service(m->service, m->address, &d->service);
		else if (d->still_serves || m->what_case == HOLDFAST__DRAIN_NOTICE__WHAT_BACKEND)
			is_valid = decode_draining_backend(m->backend, m->address, &d->backend);
		if (is_valid && d->still_serves) {
			d->is_down = m->serving->is_down;
			is_valid = decode_pool_services(m, &d->services);
		}
	}
	holdfast__drain_notice__free_unpacked(m, NULL);
	return is_valid;
}

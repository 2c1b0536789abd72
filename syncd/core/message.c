// SPDX-License-Identifier: BSD-2-Clause
/* Encodes, seals (encrypts) and sends gossip datagrams, and decodes received ones. Each datagram
 * has an About: a summary of its sender's state. */
#include "syncd/core/message.h"

#include <ctype.h>
#include <string.h>

#include "lib/cluster/kv_store.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"

#define WEIGHT_MAX 65535

/* Decoding takes its memory from an arena of fixed size. A message that would need more is refused,
 * so forged counts in it can't exhaust memory. */
static void *arena_alloc(void *context, size_t size)
{
	struct hf_sync *s = context;
	uint8_t *at = s->arena + s->arena_used;

	size = (size + 15) & ~(size_t)15;
	if (size > sizeof(s->arena) - s->arena_used)
		return NULL;
	s->arena_used += size;
	return at;
}

static void arena_free(void *context, void *pointer)
{
	(void)context;
	(void)pointer;
}

Holdfast__Datagram *hf_datagram_decode(struct hf_sync *s, const uint8_t *bytes, size_t length)
{
	ProtobufCAllocator allocator = { arena_alloc, arena_free, s };

	s->arena_used = 0;
	return holdfast__datagram__unpack(&allocator, length, bytes);
}

static bool read_text(const char *text, char *out, size_t size)
{
	size_t length = strlen(text);

	if (length >= size)
		return false;
	for (size_t i = 0; i < length; i++)
		/* Allow only characters that need no escaping in JSON. */
		if (!isgraph((unsigned char)text[i]) || text[i] == '"' || text[i] == '\\')
			return false;
	memcpy(out, text, length + 1);
	return true;
}

static bool read_endpoint(const Holdfast__Member *m, struct hf_gossip_address *endpoint)
{
	if ((m->address.len != 4 && m->address.len != 16) || m->port < 1 || m->port > 65535)
		return false;
	*endpoint = (struct hf_gossip_address){ .port = m->port };
	endpoint->address.family = m->address.len == 4 ? 4 : 6;
	memcpy(endpoint->address.word, m->address.data, m->address.len);
	return true;
}

static bool read_facts(const Holdfast__Member *m, struct hf_member_facts *facts)
{
	if (!read_text(m->name, facts->name, sizeof(facts->name)) ||
	    !read_text(m->version, facts->version, sizeof(facts->version)) ||
	    !read_endpoint(m, &facts->endpoint) || hf_member_id(facts->name) != m->id ||
	    m->weight > WEIGHT_MAX)
		return false;
	facts->protocol_min = m->protocol_least;
	facts->protocol_max = m->protocol_most;
	facts->weight = m->weight;
	facts->ready = m->ready;
	facts->config = m->config;
	facts->tables = m->tables;
	facts->homes = m->homes;
	facts->can_announce = m->can_announce;
	facts->lacking_vips = m->lacks;
	return true;
}

bool hf_claim_read(const Holdfast__Member *m, struct hf_member_claim *claim)
{
	memset(claim, 0, sizeof(*claim));
	claim->identity = (struct hf_identity){ m->id, m->boot };
	claim->incarnation = m->incarnation;
	claim->accuser = m->accuser;
	claim->has_facts = m->name[0];
	if (!m->id || !m->boot || m->state < HOLDFAST__STATE__ALIVE ||
	    m->state > HOLDFAST__STATE__LEFT)
		return false;
	claim->state = (enum hf_member_state)m->state;
	if (!claim->has_facts)
		return claim->state != HF_MEMBER_ALIVE;
	return read_facts(m, &claim->facts);
}

void hf_claim_write(const struct hf_member *member, Holdfast__Member *m, bool with_facts)
{
	const struct hf_member_facts *f = &member->facts;

	holdfast__member__init(m);
	m->id = member->identity.id;
	m->boot = member->identity.boot_id;
	m->incarnation = member->incarnation;
	m->state = (Holdfast__State)member->state;
	m->accuser = member->state == HF_MEMBER_ALIVE ? 0 : member->accuser;
	if (!with_facts)
		return;
	m->name = (char *)f->name;
	m->address.data = (uint8_t *)f->endpoint.address.word;
	m->address.len = hf_address_length(f->endpoint.address.family);
	m->port = f->endpoint.port;
	m->version = (char *)f->version;
	m->protocol_least = f->protocol_min;
	m->protocol_most = f->protocol_max;
	m->ready = f->ready;
	m->weight = f->weight;
	m->config = f->config;
	m->tables = f->tables;
	m->homes = f->homes;
	m->can_announce = f->can_announce;
	m->lacks = f->lacking_vips;
}

static void add_state_summary(const struct hf_sync *s, Holdfast__Datagram *datagram,
			      Holdfast__About *about)
{
	holdfast__about__init(about);
	about->clock = s->clock.known ? hf_stamp_now(s).tenths : 0;
	about->epoch = s->view.epoch;
	about->view = s->view.current.view;
	about->settled = s->view.settled;
	about->members = s->members.digest;
	about->board = hf_kv_digest(s->kv.store);
	if (hf_carries_wall(datagram))
		about->wall = hf_wall_time_at(&s->self->wall, s->now).tenths;
	datagram->about = about;
}

/* Returns a datagram that has `body` in the field of its type, or no body if that is NULL. */
static Holdfast__Datagram wrap_body(const ProtobufCMessage *body)
{
	const ProtobufCMessageDescriptor *kind = &holdfast__datagram__descriptor;
	Holdfast__Datagram datagram = HOLDFAST__DATAGRAM__INIT;

	for (unsigned int i = 0; body && i < kind->n_fields; i++) {
		if (kind->fields[i].descriptor != body->descriptor)
			continue;
		datagram.body_case = kind->fields[i].id;
		memcpy((char *)&datagram + kind->fields[i].offset, &body, sizeof(void *));
	}
	return datagram;
}

/* Adds this node's state summary to the datagram, and encrypts it into s->sealed. Returns the
 * length. An oversized datagram, which would be a bug, is sent empty. */
static size_t seal_datagram(struct hf_sync *s, const struct hf_identity *recipient,
			    Holdfast__Datagram datagram)
{
	Holdfast__About about;
	size_t length = 0;

	add_state_summary(s, &datagram, &about);
	if (holdfast__datagram__get_packed_size(&datagram) <= sizeof(s->plain))
		length = holdfast__datagram__pack(&datagram, s->plain);
	return hf_seal(&s->keys, s->settings.cluster, &s->self->identity, ++s->counter, recipient,
		       s->plain, length, s->sealed);
}

size_t hf_seal_message(struct hf_sync *s, const struct hf_identity *recipient,
		       const ProtobufCMessage *body)
{
	return seal_datagram(s, recipient, wrap_body(body));
}

static void send_datagram(struct hf_sync *s, const struct hf_gossip_address *to,
			  const struct hf_identity *recipient, Holdfast__Datagram datagram)
{
	const bool is_padded =
		datagram.body_case == HOLDFAST__DATAGRAM__BODY_PING && datagram.ping->padding.len;
	size_t length;

	if (s->joiner.readiness == HF_GONE)
		return;
	length = seal_datagram(s, recipient, datagram);
	s->counters.datagrams_sent++;
	s->counters.bytes_sent += length;
	if (is_padded && s->output.unfragmented_datagram)
		s->output.unfragmented_datagram(s->output.udp, to, s->sealed, length);
	else
		s->output.datagram(s->output.udp, to, s->sealed, length);
}

/* Maximum encoded size of the About message (the sender's state summary): fields of 5 + 6 + 9 + 2 +
 * 9 + 9 bytes, and 2 for its tag and length. */
#define ABOUT_SIZE 42
#define WALL_SIZE  5 /* bytes for the wall clock time, which only pings and acks carry */

uint32_t hf_body_capacity(const struct hf_sync *s)
{
	return s->settings.datagram_size - HF_SEAL_OVERHEAD - ABOUT_SIZE - 16;
}

static bool carries_rumours(const Holdfast__Datagram *datagram)
{
	switch (datagram->body_case) {
	case HOLDFAST__DATAGRAM__BODY__NOT_SET:
	case HOLDFAST__DATAGRAM__BODY_PING:
	case HOLDFAST__DATAGRAM__BODY_ACK:
	case HOLDFAST__DATAGRAM__BODY_RELAY:
	case HOLDFAST__DATAGRAM__BODY_NACK:
	case HOLDFAST__DATAGRAM__BODY_STATE_PULL:
		return true;
	default:
		return false;
	}
}

void hf_send_to_member(struct hf_sync *s, struct hf_member *to, const ProtobufCMessage *body)
{
	Holdfast__Datagram datagram = wrap_body(body);
	struct hf_rumour_page page;
	size_t capacity = s->settings.datagram_size - HF_SEAL_OVERHEAD - ABOUT_SIZE - WALL_SIZE;

	if (carries_rumours(&datagram)) {
		hf_rumour_fill(s, to, &page,
			       capacity - holdfast__datagram__get_packed_size(&datagram));
		datagram.n_rumours = page.count;
		datagram.rumours = page.list;
	}
	send_datagram(s, &to->facts.endpoint, &to->identity, datagram);
}

void hf_send_padded(struct hf_sync *s, struct hf_member *to, Holdfast__Ping ping)
{
	static uint8_t zeros[HF_SYNC_DATAGRAM_MAX];
	Holdfast__Datagram datagram = wrap_body(&ping.base);
	Holdfast__About about;
	size_t surplus;

	add_state_summary(s, &datagram, &about);
	ping.padding = (ProtobufCBinaryData){ s->settings.datagram_size - HF_SEAL_OVERHEAD, zeros };
	surplus = holdfast__datagram__get_packed_size(&datagram) - ping.padding.len;
	ping.padding.len -= surplus;
	send_datagram(s, &to->facts.endpoint, &to->identity, datagram);
}

void hf_send_rumours(struct hf_sync *s, struct hf_member *to, struct hf_rumour_page *page)
{
	Holdfast__Datagram datagram = HOLDFAST__DATAGRAM__INIT;

	datagram.n_rumours = page->count;
	datagram.rumours = page->list;
	send_datagram(s, &to->facts.endpoint, &to->identity, datagram);
}

void hf_send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
		   const struct hf_identity *recipient, const Holdfast__Hello *hello)
{
	send_datagram(s, to, recipient, wrap_body(&hello->base));
}

// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/claim.h"

#include <ctype.h>
#include <string.h>

#define WEIGHT_MAX 65535

static bool read_text(const char *text, char *out, size_t size)
{
	size_t length = strlen(text);

	if (length >= size)
		return false;
	for (size_t i = 0; i < length; i++)
		/* Characters that need no escaping in JSON. */
		if (!isgraph((unsigned char)text[i]) || text[i] == '"' || text[i] == '\\')
			return false;
	memcpy(out, text, length + 1);
	return true;
}

static bool read_endpoint(const Holdfast__Member *m, struct hf_endpoint *endpoint)
{
	if ((m->address.len != 4 && m->address.len != 16) || m->port < 1 || m->port > 65535)
		return false;
	*endpoint = (struct hf_endpoint){ .port = m->port };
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
	facts->protocol_least = m->protocol_least;
	facts->protocol_most = m->protocol_most;
	facts->weight = m->weight;
	facts->ready = m->ready;
	facts->config = m->config;
	facts->tables = m->tables;
	facts->homes = m->homes;
	facts->can_announce = m->can_announce;
	facts->lacks = m->lacks;
	return true;
}

bool hf_claim_read(const Holdfast__Member *m, struct hf_member_claim *claim)
{
	memset(claim, 0, sizeof(*claim));
	claim->party = (struct hf_party){ m->id, m->boot };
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

void hf_claim_write(const struct hf_member *member, Holdfast__Member *m, bool facts,
		    uint8_t address[16])
{
	const struct hf_member_facts *f = &member->facts;

	holdfast__member__init(m);
	m->id = member->party.id;
	m->boot = member->party.boot;
	m->incarnation = member->incarnation;
	m->state = (Holdfast__State)member->state;
	m->accuser = member->state == HF_MEMBER_ALIVE ? 0 : member->accuser;
	if (!facts)
		return;
	memcpy(address, f->endpoint.address.word, 16);
	m->name = (char *)f->name;
	m->address.data = address;
	m->address.len = hf_address_length(f->endpoint.address.family);
	m->port = f->endpoint.port;
	m->version = (char *)f->version;
	m->protocol_least = f->protocol_least;
	m->protocol_most = f->protocol_most;
	m->ready = f->ready;
	m->weight = f->weight;
	m->config = f->config;
	m->tables = f->tables;
	m->homes = f->homes;
	m->can_announce = f->can_announce;
	m->lacks = f->lacks;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts entries of the KV store to protobuf messages and back, without copying their bytes. */
#ifndef HF_PROTO_KV_MESSAGE_H
#define HF_PROTO_KV_MESSAGE_H

#include "lib/cluster/kv_store.h"
#include "proto/notice.pb-c.h"

/* The maximum number of bytes that an entry needs in a message, besides its key and body. */
#define HF_KV_ENTRY_OVERHEAD 40

static inline void hf_kv_entry_to_message(Holdfast__Notice *to, const struct hf_kv_entry *from)
{
	holdfast__notice__init(to);
	to->key.data = (uint8_t *)from->key;
	to->key.len = from->key_length;
	to->body.data = (uint8_t *)from->body;
	to->body.len = from->body_length;
	to->version = from->version;
	to->author = from->author;
	to->expires = from->expires.tenths;
}

/* Returns false if the message is not a valid entry. */
static inline bool hf_kv_entry_from_message(const Holdfast__Notice *from, struct hf_kv_entry *to)
{
	if (!from->key.len || from->key.len > HF_KV_KEY_MAX || from->body.len > HF_KV_BODY_MAX)
		return false;
	*to = (struct hf_kv_entry){
		.key = from->key.data,
		.key_length = from->key.len,
		.body = from->body.data,
		.body_length = from->body.len,
		.version = from->version,
		.author = from->author,
		.expires = { from->expires },
	};
	return true;
}

#endif

// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/message.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/text.h"

json_t *hf_json_sanitized(const char *text)
{
	HF_SCOPED char *copy = NULL;

	hf_append_text(&copy, "%s", text);
	return json_string(copy);
}

const char *hf_json_text(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text ? text : "";
}

struct hf_address hf_address_of_bytes(const ProtobufCBinaryData *bytes)
{
	struct hf_address address = { .family = bytes->len == 4 ? 4 : bytes->len == 16 ? 6 : 0 };

	if (address.family)
		memcpy(address.word, bytes->data, bytes->len);
	return address;
}

ProtobufCBinaryData hf_bytes_of_address(const struct hf_address *a)
{
	return (ProtobufCBinaryData){ a->family ? hf_address_length(a->family) : 0,
				      (uint8_t *)a->word };
}

const char *hf_bytes_text(const ProtobufCBinaryData *bytes, uint32_t port, const char *fallback,
			  char text[HF_ADDRESS_TEXT])
{
	const struct hf_address address = hf_address_of_bytes(bytes);

	if (!address.family)
		return fallback;
	return port ? hf_endpoint_format(&address, (uint16_t)port, text)
		    : hf_address_format(&address, text);
}

static json_t *bytes_to_json(const ProtobufCBinaryData *bytes)
{
	char text[2 * 64 + 1] = "";
	const struct hf_address address = hf_address_of_bytes(bytes);

	if (address.family)
		return json_string(HF_ADDRESS_STR(&address));
	for (size_t i = 0; i < bytes->len && i < 64; i++)
		snprintf(text + 2 * i, 3, "%02x", bytes->data[i]);
	return json_string(text);
}

static json_t *value_to_json(const ProtobufCFieldDescriptor *field, const void *at)
{
	const ProtobufCEnumValue *value;

	switch (field->type) {
	case PROTOBUF_C_TYPE_FIXED64:
		return json_sprintf("0x%016" PRIx64, *(const uint64_t *)at);
	case PROTOBUF_C_TYPE_UINT64:
	case PROTOBUF_C_TYPE_INT64:
		return json_integer(*(const int64_t *)at);
	case PROTOBUF_C_TYPE_UINT32:
	case PROTOBUF_C_TYPE_FIXED32:
		return json_integer(*(const uint32_t *)at);
	case PROTOBUF_C_TYPE_BOOL:
		return json_boolean(*(const protobuf_c_boolean *)at);
	case PROTOBUF_C_TYPE_STRING:
		return json_string(*(char *const *)at);
	case PROTOBUF_C_TYPE_BYTES:
		return bytes_to_json(at);
	case PROTOBUF_C_TYPE_MESSAGE:
		return hf_json_of_message(*(ProtobufCMessage *const *)at);
	case PROTOBUF_C_TYPE_ENUM:
		value = protobuf_c_enum_descriptor_get_value(field->descriptor, *(const int *)at);
		return value ? json_string(value->name) : json_integer(*(const int *)at);
	default:
		return json_null();
	}
}

static size_t element_size(ProtobufCType type)
{
	switch (type) {
	case PROTOBUF_C_TYPE_FIXED64:
	case PROTOBUF_C_TYPE_UINT64:
	case PROTOBUF_C_TYPE_INT64:
		return sizeof(uint64_t);
	case PROTOBUF_C_TYPE_BOOL:
		return sizeof(protobuf_c_boolean);
	case PROTOBUF_C_TYPE_BYTES:
		return sizeof(ProtobufCBinaryData);
	case PROTOBUF_C_TYPE_STRING:
	case PROTOBUF_C_TYPE_MESSAGE:
		return sizeof(void *);
	default:
		return sizeof(uint32_t);
	}
}

static json_t *list_to_json(const ProtobufCMessage *message, const ProtobufCFieldDescriptor *field)
{
	const char *base = (const char *)message;
	size_t count = *(const size_t *)(base + field->quantifier_offset);
	const char *values = *(char *const *)(base + field->offset);
	json_t *list = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(list,
				      value_to_json(field, values + i * element_size(field->type)));
	return list;
}

static bool is_field_set(const ProtobufCMessage *message, const ProtobufCFieldDescriptor *field)
{
	const char *base = (const char *)message;

	if (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF)
		return *(const uint32_t *)(base + field->quantifier_offset) == field->id;
	return field->label == PROTOBUF_C_LABEL_REPEATED ||
	       field->type != PROTOBUF_C_TYPE_MESSAGE || *(void *const *)(base + field->offset);
}

json_t *hf_json_of_message(const ProtobufCMessage *message)
{
	json_t *object = json_object();

	for (unsigned int i = 0; i < message->descriptor->n_fields; i++) {
		const ProtobufCFieldDescriptor *field = &message->descriptor->fields[i];

		if (!is_field_set(message, field))
			continue;
		json_object_set_new(
			object, field->name,
			field->label == PROTOBUF_C_LABEL_REPEATED
				? list_to_json(message, field)
				: value_to_json(field, (const char *)message + field->offset));
	}
	return object;
}

json_t *hf_json_pick(const ProtobufCMessage *message, const char *fields)
{
	json_auto_t *all = hf_json_of_message(message);
	json_t *picked = json_object();

	for (const char *at = fields; *at; at += strspn(at, " ")) {
		char name[32] = "";

		sscanf(at, "%31s", name);
		json_object_set(picked, name, json_object_get(all, name));
		at += strcspn(at, " ");
	}
	return picked;
}

void hf_message_sanitize(ProtobufCMessage *message)
{
	char *base = (char *)message;

	for (unsigned int i = 0; i < message->descriptor->n_fields; i++) {
		const ProtobufCFieldDescriptor *field = &message->descriptor->fields[i];
		bool repeated = field->label == PROTOBUF_C_LABEL_REPEATED;
		size_t count = repeated ? *(size_t *)(base + field->quantifier_offset) : 1;
		char *values = repeated ? *(char **)(base + field->offset) : base + field->offset;

		if (!is_field_set(message, field))
			continue;
		for (size_t k = 0; k < count; k++) {
			char *at = values + k * sizeof(void *);

			if (field->type == PROTOBUF_C_TYPE_STRING)
				hf_text_sanitize(*(char **)at);
			else if (field->type == PROTOBUF_C_TYPE_MESSAGE)
				hf_message_sanitize(*(ProtobufCMessage **)at);
		}
	}
}

ProtobufCMessage *hf_message_new(const ProtobufCMessageDescriptor *type)
{
	ProtobufCMessage *message = hf_allocate(1, type->sizeof_message);

	protobuf_c_message_init(type, message);
	return message;
}

void *hf_message_field(ProtobufCMessage *message, const char *name)
{
	const ProtobufCFieldDescriptor *field =
		protobuf_c_message_descriptor_get_field_by_name(message->descriptor, name);

	return field && is_field_set(message, field) ? (char *)message + field->offset : NULL;
}

void hf_message_set_body(ProtobufCMessage *message, const char *name, const ProtobufCMessage *body)
{
	const ProtobufCFieldDescriptor *field =
		protobuf_c_message_descriptor_get_field_by_name(message->descriptor, name);
	char *base = (char *)message;

	*(uint32_t *)(base + field->quantifier_offset) = body ? field->id : 0;
	*(const void **)(base + field->offset) = body;
}

void hf_message_append_field(ProtobufCMessage *message, ProtobufCMessage *source, const char *name)
{
	const ProtobufCFieldDescriptor *field =
		protobuf_c_message_descriptor_get_field_by_name(message->descriptor, name);
	const bool is_list = field->label == PROTOBUF_C_LABEL_REPEATED;
	const size_t size = is_list ? sizeof(void *) : 1;
	const size_t count_at = is_list ? field->quantifier_offset
					: field->offset + offsetof(ProtobufCBinaryData, len);
	const size_t data_at = field->offset + (is_list ? 0 : offsetof(ProtobufCBinaryData, data));
	size_t *count = (size_t *)((char *)message + count_at);
	size_t *added = (size_t *)((char *)source + count_at);
	void **data = (void **)((char *)message + data_at);

	if (!*added)
		return;
	*data = hf_resize_array(*data, *count + *added, size);
	memcpy((char *)*data + *count * size, *(void **)((char *)source + data_at), *added * size);
	*count += *added;
	*added = 0;
}

/* SPDX-License-Identifier: BSD-2-Clause */
/* Handles any message by its protobuf descriptor. So the files in proto/ also document the JSON
 * output. */
#ifndef HF_LBCTL_MESSAGE_H
#define HF_LBCTL_MESSAGE_H

#include <jansson.h>
#include <protobuf-c/protobuf-c.h>

#include "lib/net/address.h"

/* Returns a new message with default values, which the caller frees with free(3). */
ProtobufCMessage *hf_message_new(const ProtobufCMessageDescriptor *type);
/* Returns the address of the field with this name. NULL: there is none, or it is not set. */
void *hf_message_field(ProtobufCMessage *message, const char *name);
/* Sets this field of the message's oneof, or with NULL none. Does not free the former value. */
void hf_message_set_body(ProtobufCMessage *message, const char *name, const ProtobufCMessage *body);
/* Moves the bytes or submessages of a field of `more` to the end of the same field of `message`. */
void hf_message_append_field(ProtobufCMessage *message, ProtobufCMessage *source, const char *name);

/* Returns the address in 4 or 16 bytes. For other lengths, its family is 0. */
struct hf_address hf_address_of_bytes(const ProtobufCBinaryData *bytes);

/* The reverse. The bytes point into the address; for family 0 there are none. */
ProtobufCBinaryData hf_bytes_of_address(const struct hf_address *address);
/* Returns the address as text, with the port unless that is 0; or `none` for other lengths. */
const char *hf_bytes_text(const ProtobufCBinaryData *bytes, uint32_t port, const char *fallback,
			  char text[HF_ADDRESS_TEXT]);
#define HF_BYTES_TEXT(bytes, port, fallback) \
	hf_bytes_text(bytes, port, fallback, (char[HF_ADDRESS_TEXT]){ "" })

/* Makes all strings in a message and its submessages safe for terminals and JSON (lib/base/text.h).
 */
void hf_message_sanitize(ProtobufCMessage *message);

/*
 * Returns a new object with a member for each field, named as in proto/. Missing submessages are
 * left out, and so are the fields of a oneof that are not set. IDs and digests (fixed64) are
 * strings ("0x..."), because JSON numbers can't hold them. Bytes are an address if they have the
 * length of one, or else hexadecimal digits.
 */
json_t *hf_json_of_message(const ProtobufCMessage *message);

/* The same with only these fields, separated by blanks, in this order. NAME=FIELD renames one. */
json_t *hf_json_pick(const ProtobufCMessage *message, const char *fields);

/* Append to a list, and add members to an object, with the arguments of json_pack(). */
#define HF_JSON_APPEND(list, ...) json_array_append_new(list, json_pack(__VA_ARGS__))
#define HF_JSON_ADD(object, ...)  json_object_update_new(object, json_pack(__VA_ARGS__))

/* Returns a new string from untrusted text, with "?" for what JSON and terminals can't take. */
json_t *hf_json_sanitized(const char *text);

/* Returns the text of an object's member, or "". */
const char *hf_json_text(const json_t *object, const char *key);

#endif

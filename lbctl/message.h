/* SPDX-License-Identifier: BSD-2-Clause */
/* Generic operations on protobuf messages, driven by their descriptors, including conversion to
 * JSON. The files in proto/ therefore also document the JSON output. */
#ifndef HF_LBCTL_MESSAGE_H
#define HF_LBCTL_MESSAGE_H

#include <jansson.h>
#include <protobuf-c/protobuf-c.h>

#include "lib/net/address.h"

/* Returns a new message with default values, which the caller frees with free(3). */
ProtobufCMessage *hf_message_new(const ProtobufCMessageDescriptor *type);
/* Returns the address of the field with this name. NULL: there is none, or it is not set. */
void *hf_message_field(ProtobufCMessage *message, const char *name);
/* Sets this field of the message's oneof; a NULL `body` clears the oneof. Does not free the old
 * value. */
void hf_message_set_body(ProtobufCMessage *message, const char *name, const ProtobufCMessage *body);
/* Moves the bytes or submessages of a field of `source` to the end of that field in `message`. */
void hf_message_append_field(ProtobufCMessage *message, ProtobufCMessage *source, const char *name);

/* Converts 4 or 16 bytes to an IP address. For other lengths, the address has family 0. */
struct hf_address hf_address_of_bytes(const ProtobufCBinaryData *bytes);

/* Converts an IP address to bytes, which point into `address`. Family 0 gives no bytes. */
ProtobufCBinaryData hf_bytes_of_address(const struct hf_address *address);
/* Formats the bytes as an IP address, with the port unless it is 0. Returns `fallback` if they are
 * not 4 or 16 bytes long. */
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

/* Like hf_json_of_message(), but only with the space-separated `fields`, in their order. */
json_t *hf_json_pick(const ProtobufCMessage *message, const char *fields);

/* Append to a JSON array, or add members to a JSON object. The arguments are those of
 * json_pack(). */
#define HF_JSON_APPEND(list, ...) json_array_append_new(list, json_pack(__VA_ARGS__))
#define HF_JSON_ADD(object, ...)  json_object_update_new(object, json_pack(__VA_ARGS__))

/* Returns a new JSON string from untrusted text. "?" replaces what is unsafe in JSON or
 * terminals. */
json_t *hf_json_sanitized(const char *text);

/* Returns the text of an object's member, or "". */
const char *hf_json_text(const json_t *object, const char *key);

#endif

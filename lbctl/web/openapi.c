// SPDX-License-Identifier: BSD-2-Clause
/* The API's OpenAPI description, generated from the tables of commands and options. */
#include <jansson.h>
#include <string.h>

#include "lbctl/commands.h"
#include "lbctl/web/api.h"
#include "lbctl/web/web.h"
#include "lbctl/message.h"
#include "lib/base/format.h"
#include "lib/version.h"
#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"
#include "proto/node.pb-c.h"

#define SCHEMAS "#/components/schemas/"

HF_EMBED(hf_answers, "lbctl/web/answers.json");

/* Returns the JSON type that message.c uses. */
static const char *name_type(ProtobufCType type)
{
	switch (type) {
	case PROTOBUF_C_TYPE_UINT64:
	case PROTOBUF_C_TYPE_INT64:
	case PROTOBUF_C_TYPE_UINT32:
	case PROTOBUF_C_TYPE_FIXED32:
		return "integer";
	case PROTOBUF_C_TYPE_BOOL:
		return "boolean";
	default: /* strings, IDs, addresses */
		return "string";
	}
}

static void add_message(json_t *schemas, const ProtobufCMessageDescriptor *message);

static json_t *describe_field(json_t *schemas, const ProtobufCFieldDescriptor *field)
{
	json_t *value;

	if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
		const ProtobufCMessageDescriptor *message = field->descriptor;

		add_message(schemas, message);
		value = json_pack("{s:s+}", "$ref", SCHEMAS, message->short_name);
	} else {
		value = json_pack("{s:s}", "type", name_type(field->type));
	}
	if (field->label != PROTOBUF_C_LABEL_REPEATED)
		return value;
	return json_pack("{s:s, s:o}", "type", "array", "items", value);
}

/* Adds the schema of a message and of its submessages. */
static void add_message(json_t *schemas, const ProtobufCMessageDescriptor *message)
{
	json_t *fields;

	if (json_object_get(schemas, message->short_name))
		return;
	fields = json_object();
	json_object_set_new(schemas, message->short_name,
			    json_pack("{s:s, s:o}", "type", "object", "properties", fields));
	for (unsigned int i = 0; i < message->n_fields; i++)
		json_object_set_new(fields, message->fields[i].name,
				    describe_field(schemas, &message->fields[i]));
}

/* Returns the schemas of all answers by name: those in answers.json, and those of messages in
 * proto/. */
static json_t *make_schemas(void)
{
	static const ProtobufCMessageDescriptor *const messages[] = {
		&holdfast__status__descriptor,	      &holdfast__node_facts__descriptor,
		&holdfast__bgp_state__descriptor,     &holdfast__service_state__descriptor,
		&holdfast__backend_state__descriptor, &holdfast__explanation__descriptor,
		&holdfast__log_entry__descriptor,     &holdfast__past_rates__descriptor,
		&holdfast__traced_packet__descriptor,
	};
	json_t *schemas =
		json_loadb(hf_answers_begin, (size_t)(hf_answers_end - hf_answers_begin), 0, NULL);

	for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++)
		add_message(schemas, messages[i]);
	return schemas;
}

/* Returns the name of the schema of a command's answer. For `events`, it describes one event. */
static const char *find_schema(const json_t *schemas, const struct hf_command *command)
{
	return json_object_get(schemas, command->name) ? command->name : "cluster";
}

static json_t *describe_option(const struct hf_option *option)
{
	static const char *const types[] = {
		[HF_SETTING_FLAG] = "boolean",
		[HF_SETTING_NUMBER] = "integer",
		[HF_SETTING_TEXT] = "string",
		[HF_SETTING_ANNOTATION] = "string",
	};
	const struct hf_setting *s = hf_setting_find(option->name);

	return json_pack("{s:s, s:s, s:s, s:{s:s}}", "name", s->name, "in", "query", "description",
			 hf_option_help(option), "schema", "type", types[s->kind]);
}

/* Describes the command's positional arguments, which are parameters in the API. */
static void describe_arguments(json_t *list, const struct hf_command *command)
{
	const char *at = command->api_parameters;

	for (int i = 0; *at; i++) {
		int length = (int)strcspn(at, " ");

		HF_JSON_APPEND(list, "{s:s%, s:s, s:b, s:s, s:{s:s}}", "name", at, (size_t)length,
			       "in", "query", "required", i < command->min_args, "description",
			       command->synopsis, "schema", "type", "string");
		at += length + (at[length] == ' ');
	}
}

static json_t *describe_response(const char *text, const char *type, const char *schema)
{
	return json_pack("{s:s, s:{s:{s:{s:s+}}}}", "description", text, "content", type, "schema",
			 "$ref", SCHEMAS, schema);
}

static json_t *describe_responses(const struct hf_command *command, const json_t *schemas)
{
	const char *schema = find_schema(schemas, command), *json = "application/json";
	json_t *good =
		hf_event_stream_supports(command)
			? describe_response("One object a line or, with Accept: text/event-stream, "
					    "one in each event",
					    "application/x-ndjson", schema)
			: describe_response("What the command prints with --json", json, schema);

	return json_pack(
		"{s:o, s:o, s:o}", "200", good, "400",
		describe_response("A parameter is wrong; `error` says which", json, "error"), "503",
		describe_response("No daemon has answered; `error` says why", json, "error"));
}

static json_t *describe_command(const struct hf_command *command, const json_t *schemas)
{
	json_t *parameters = json_array();

	describe_arguments(parameters, command);
	for (const struct hf_option *o = command->options; o && o->name; o++)
		if (hf_api_accepts_option(o))
			json_array_append_new(parameters, describe_option(o));
	return json_pack("{s:{s:s, s:s, s:o, s:o}}", "get", "operationId", command->name, "summary",
			 command->summary, "parameters", parameters, "responses",
			 describe_responses(command, schemas));
}

char *hf_openapi_write(void)
{
	json_t *paths = json_object(), *schemas = make_schemas();
	json_auto_t *document = NULL;
	const struct hf_command *command;

	for (size_t i = 0; (command = hf_api_command(i)); i++)
		json_object_set_new(paths, HF_FORMAT(HF_API_PATH "%s", command->name),
				    describe_command(command, schemas));
	document = json_pack("{s:s, s:{s:s, s:s, s:s}, s:o, s:{s:o}}", "openapi", "3.1.0", "info",
			     "title", "Holdfast", "version", HF_VERSION, "description",
			     "The state of a Holdfast cluster, read-only", "paths", paths,
			     "components", "schemas", schemas);
	return json_dumps(document, JSON_INDENT(1) | JSON_PRESERVE_ORDER);
}

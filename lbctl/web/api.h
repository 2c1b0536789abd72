/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The API: read-only commands by HTTP. A command's options are parameters, and its --json output is
 * the response. These functions are thread-safe.
 */
#ifndef HF_LBCTL_API_H
#define HF_LBCTL_API_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lbctl/commands.h"

struct hf_parameter {
	const char *name, *value;
};

struct hf_api_response {
	unsigned int status; /* HTTP status */
	char *text;	     /* freed by the caller */
	size_t size;
};

/* Returns the command with this name in the API, or NULL. */
const struct hf_command *hf_api_find(const char *name);
/* Returns the API's command at this index, counted from 0, or NULL past the end. */
const struct hf_command *hf_api_command(size_t number);
/* Whether a command's option is a parameter in the API. */
bool hf_api_accepts_option(const struct hf_option *option);

/* Runs the command, or repeats its last response if that has the same parameters and is less than a
 * second old. */
void hf_api_run(const char *instance, const struct hf_command *command,
		const struct hf_parameter *parameters, size_t count,
		struct hf_api_response *response);
/* Sets the response to a JSON object with this error. */
void hf_api_fail(struct hf_api_response *response, unsigned int status, const char *error);

/* Returns the API's OpenAPI description as JSON (openapi.c). The caller frees it. */
char *hf_openapi_write(void);

#endif

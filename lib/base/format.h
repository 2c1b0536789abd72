/* SPDX-License-Identifier: BSD-2-Clause */
/* Macros that format text for messages without a buffer from the caller. Each result is in a
 * compound literal, which lives until the end of the enclosing block: pass it on, but do not store
 * or return it. */
#ifndef HF_FORMAT_H
#define HF_FORMAT_H

#include <stdarg.h>

#include "lib/base/text.h"
#include "lib/net/address.h"

#define HF_FORMAT_SIZE 1024 /* longer texts are truncated */

#define HF_FORMAT(...) hf_format((char[HF_FORMAT_SIZE]){ "" }, __VA_ARGS__)
#define HF_DURATION_STR(seconds) \
	hf_duration_text((uint32_t)(seconds), (char[HF_DURATION_TEXT]){ "" })
#define HF_ADDRESS_STR(address) hf_address_format(address, (char[HF_ADDRESS_TEXT]){ "" })
#define HF_ENDPOINT_STR(address, port) \
	hf_endpoint_format(address, port, (char[HF_ADDRESS_TEXT]){ "" })

__attribute__((format(printf, 2, 3))) static inline const char *hf_format(char *text,
									  const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, HF_FORMAT_SIZE, format, arguments);
	va_end(arguments);
	return text;
}

#endif

// SPDX-License-Identifier: BSD-2-Clause
/* Writes packets with comments to a file for Wireshark (draft-ietf-opsawg-pcapng). */
#include "lbctl/views/trace.h"

#include <string.h>

#define BLOCK_SECTION	 0x0a0d0d0a
#define BYTE_ORDER_MAGIC 0x1a2b3c4d
#define BLOCK_INTERFACE	 1
#define BLOCK_PACKET	 6
#define LINK_ETHER	 1
#define OPTION_END	 0
#define OPTION_TEXT	 1 /* a comment */
#define OPTION_NAME	 2 /* an interface's name */
#define TEXT_MAX	 1000
#define OPTION_HEAD	 4

/* Bytes and options are padded to a multiple of 4. */
static uint32_t padded(size_t length)
{
	return ((uint32_t)length + 3) & ~3U;
}

static void write_padded(FILE *out, const void *bytes, size_t length)
{
	static const uint8_t padding[4];

	fwrite(bytes, 1, length, out);
	fwrite(padding, 1, padded(length) - length, out);
}

/* Writes a block: type, length, fixed fields, bytes, an option with a text, the end of the options,
 * and the length again. */
static void write_block(FILE *out, uint32_t kind, const void *fields, uint32_t fields_length,
			const void *bytes, uint32_t bytes_length, uint16_t code, const char *text)
{
	const uint16_t text_length = (uint16_t)strnlen(text, TEXT_MAX);
	const uint32_t length =
		12 + fields_length + padded(bytes_length) + 2 * OPTION_HEAD + padded(text_length);
	const uint32_t head[2] = { kind, length }, tail[2] = { OPTION_END, length };
	const uint16_t option[2] = { code, text_length };

	fwrite(head, sizeof(head), 1, out);
	fwrite(fields, fields_length, 1, out);
	write_padded(out, bytes, bytes_length);
	fwrite(option, sizeof(option), 1, out);
	write_padded(out, text, text_length);
	fwrite(tail, sizeof(tail), 1, out);
}

void hf_pcapng_write_header(FILE *out)
{
	/* Type, length, byte order, version 1.0, an unknown length of the section, and length. */
	const uint32_t block[7] = { BLOCK_SECTION, sizeof(block), BYTE_ORDER_MAGIC, 1,
				    UINT32_MAX,	   UINT32_MAX,	  sizeof(block) };

	fwrite(block, sizeof(block), 1, out);
}

void hf_pcapng_add_interface(FILE *out, const char *name)
{
	const uint32_t fields[2] = { LINK_ETHER, 0 }; /* 0: no limit to the length of packets */

	write_block(out, BLOCK_INTERFACE, fields, sizeof(fields), "", 0, OPTION_NAME, name);
}

void hf_pcapng_add_packet(FILE *out, uint32_t interface, const Holdfast__TracedPacket *p,
			  const char *comment)
{
	const uint32_t captured = (uint32_t)p->frame.len;
	const uint32_t fields[5] = { interface, (uint32_t)(p->at_us >> 32), (uint32_t)p->at_us,
				     captured, p->frame_length };

	write_block(out, BLOCK_PACKET, fields, sizeof(fields), p->frame.data, captured, OPTION_TEXT,
		    comment);
}

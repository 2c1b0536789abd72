// SPDX-License-Identifier: BSD-2-Clause
/* The file is a Board of proto/node.proto. */
#include "lbnode/keep/kv_file.h"

#include <stdlib.h>

#include "lbnode/keep/state_file.h"
#include "lib/base/log.h"
#include "proto/kv_message.h"
#include "proto/node.pb-c.h"

#define NOTICES "notices"

static void save_message(const char *instance, const Holdfast__Board *body)
{
	size_t length = holdfast__board__get_packed_size(body);
	uint8_t *bytes = malloc(length ? length : 1);

	if (!bytes)
		return;
	holdfast__board__pack(body, bytes);
	hf_state_save(instance, NOTICES, bytes, length);
	free(bytes);
}

void hf_notices_save(const char *instance, const struct hf_board *board)
{
	uint32_t capacity = hf_board_count(board), count = 0;
	Holdfast__Board body = HOLDFAST__BOARD__INIT;
	Holdfast__Notice *notices = calloc(capacity + 1, sizeof(*notices));
	Holdfast__Notice **list = calloc(capacity + 1, sizeof(Holdfast__Notice *));
	const struct hf_notice *notice;
	uint64_t cursor = 0;

	while (notices && list && count < capacity && (notice = hf_board_next(board, &cursor))) {
		hf_notice_write(&notices[count], notice);
		list[count] = &notices[count];
		count++;
	}
	body.notices = list;
	body.n_notices = count;
	if (notices && list)
		save_message(instance, &body);
	free(notices);
	free(list);
}

void hf_notices_load(const char *instance,
		     void (*on_entry)(void *context, const struct hf_notice *notice), void *context)
{
	Holdfast__Board *body = NULL;
	struct hf_notice notice;
	uint8_t *bytes;
	size_t length;

	bytes = hf_state_load(instance, NOTICES, &length);
	if (bytes)
		body = holdfast__board__unpack(NULL, length, bytes);
	for (size_t i = 0; body && i < body->n_notices; i++)
		if (hf_notice_read(body->notices[i], &notice))
			on_entry(context, &notice);
	if (bytes && !body)
		hf_warning(HF_STATE_DIRECTORY "/%s." NOTICES
					      " can't be understood, and is left out",
			   instance);
	holdfast__board__free_unpacked(body, NULL);
	free(bytes);
}

// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/log_message.h"

#include "lib/base/log.h"
#include "proto/common.pb-c.h"

#define PAGE 100 /* log lines per message; this many always fit in a packet */

bool hf_log_send_lines(uint64_t after, struct hf_connection *to)
{
	Holdfast__LogEntry entries[PAGE], *list[PAGE];
	Holdfast__Log body = HOLDFAST__LOG__INIT;
	const struct hf_log_line *line;

	while (body.n_entries < PAGE && (line = hf_log_next_line(after))) {
		Holdfast__LogEntry *entry = &entries[body.n_entries];

		holdfast__log_entry__init(entry);
		entry->number = after = line->number;
		entry->at_ms = line->at_ms;
		entry->level = line->level;
		entry->is_change = line->is_change;
		entry->text = (char *)line->text;
		list[body.n_entries++] = entry;
	}
	body.entries = list;
	body.last = hf_log_last_number();
	body.started_ms = hf_log_start_time();
	return hf_connection_send_body(to, &body.base) == 0;
}

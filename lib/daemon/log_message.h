/* SPDX-License-Identifier: BSD-2-Clause */
/* The last lines of this program's log, as a message (proto/common.proto). */
#ifndef HF_LOG_MESSAGE_H
#define HF_LOG_MESSAGE_H

#include "lib/socket/server.h"

/* Sends the lines that follow line number `after`, as many as fit. Returns false if they can't be
 * sent. */
bool hf_log_send_lines(uint64_t after, struct hf_connection *to);

#endif

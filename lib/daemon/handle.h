/* SPDX-License-Identifier: BSD-2-Clause */
/* Callbacks for libuv's handles, and ways to close them. */
#ifndef HF_HANDLE_H
#define HF_HANDLE_H

#include <stdlib.h>
#include <uv.h>

/* For uv_close(): frees what the handle's `data` points to. */
static inline void hf_handle_free_data(uv_handle_t *handle)
{
	free(handle->data);
}

/* Closes a handle if it was started. A handle that was never started must have `data` set to
 * NULL. */
static inline void hf_handle_close_if_started(uv_handle_t *handle)
{
	if (handle->data)
		uv_close(handle, NULL);
}

static inline void hf_handle_close_if_open(uv_handle_t *handle, void *unused)
{
	(void)unused;
	if (!uv_is_closing(handle))
		uv_close(handle, NULL);
}

/* For a process that is about to exit: closes all handles of a loop that has stopped. It does not
 * wait for name look-ups, which can't be cancelled and may take long. */
static inline void hf_loop_close_all(uv_loop_t *loop)
{
	uv_walk(loop, hf_handle_close_if_open, NULL);
	uv_run(loop, UV_RUN_NOWAIT);
}

/* An allocation callback for uv_read_start(). All handles share its buffer, so the read callback
 * must consume the bytes before it returns. */
static inline void hf_handle_alloc_static(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	static char bytes[65536];

	(void)handle;
	(void)suggested;
	*buffer = uv_buf_init(bytes, sizeof(bytes));
}

#endif

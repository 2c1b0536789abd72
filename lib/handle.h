/* SPDX-License-Identifier: BSD-2-Clause */
/* Closes libuv's handles. */
#ifndef HF_HANDLE_H
#define HF_HANDLE_H

#include <stdlib.h>
#include <uv.h>

/* For uv_close(): frees what the handle's `data` points to. */
static inline void hf_handle_free_data(uv_handle_t *handle)
{
	free(handle->data);
}

/* Closes a handle if it was started, which its `data` shows. */
static inline void hf_handle_close_started(uv_handle_t *handle)
{
	if (handle->data)
		uv_close(handle, NULL);
}

#endif

// SPDX-License-Identifier: BSD-2-Clause
#include "lib/discovery/member_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/text_file.h"

#define FILE_MAX (16 << 20)

int hf_member_file_read(const char *path, struct hf_endpoint_list *list, char *error, size_t size)
{
	char *text;
	int err = hf_text_file_read(path, FILE_MAX, &text);

	if (err == -EFBIG || err == -EINVAL || err == -EISDIR) {
		snprintf(error, size, "it is not a regular file, or has more than 16 MB");
		return -EINVAL;
	}
	if (!err)
		err = hf_endpoint_list_parse(text, list, error, size);
	free(text);
	if (!err && list->count > HF_CONFIG_BACKENDS_MAX) {
		snprintf(error, size, "it has %u members, and the limit is %u", list->count,
			 HF_CONFIG_BACKENDS_MAX);
		hf_endpoint_list_clear(list);
		return -EINVAL;
	}
	if (err && err != -EINVAL)
		snprintf(error, size, "%s", err == -ENODATA ? "it has no members" : strerror(-err));
	return err;
}

// SPDX-License-Identifier: BSD-2-Clause
#include "lib/discovery/member_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/text_file.h"

#define FILE_MAX (16 << 20)

int hf_member_file_read(const char *path, struct hf_found_list *list, char *why, size_t size)
{
	char *text;
	int err = hf_text_file_read(path, FILE_MAX, &text);

	if (err == -EFBIG || err == -EINVAL || err == -EISDIR) {
		snprintf(why, size, "it is not a regular file, or has more than 16 MB");
		return -EINVAL;
	}
	if (!err)
		err = hf_found_parse(text, list, why, size);
	free(text);
	if (!err && list->count > HF_CONFIG_BACKENDS_MAX) {
		snprintf(why, size, "it has %u members, and the limit is %u", list->count,
			 HF_CONFIG_BACKENDS_MAX);
		hf_found_clear(list);
		return -EINVAL;
	}
	if (err && err != -EINVAL)
		snprintf(why, size, "%s", err == -ENODATA ? "it has no members" : strerror(-err));
	return err;
}

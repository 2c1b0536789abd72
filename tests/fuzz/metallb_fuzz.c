// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as MetalLB's resources: never a crash, a leak or a hang. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/metallb.h"
#include "lbctl/import/model.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct hf_import import = { 0 };
	char *text = strndup((const char *)bytes, length);

	json_decref(hf_import_metallb(&import, "fuzz", text));
	hf_import_free(&import);
	free(text);
	return 0;
}

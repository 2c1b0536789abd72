/* SPDX-License-Identifier: BSD-2-Clause */
/* Small files of keepalived, and what their import loses. */
#ifndef HF_TESTS_IMPORTED_H
#define HF_TESTS_IMPORTED_H

#include <string.h>

#include "lbctl/import/import.h"
#include "lib/base/format.h"
#include "tests/unit/unit.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

#define SCRIPT(name, command, lines) \
	"vrrp_script " name " {\nscript \"" command "\"\n" lines "\n}\n"
#define TRACK(lines) "track_script {\n" lines "\n}\n"
#define INSTANCE(lines)                                                    \
	"vrrp_instance web {\ninterface eth0\nunicast_src_ip 192.0.2.21\n" \
	"unicast_peer {\n192.0.2.22\n}\nvirtual_ipaddress {\n192.0.2.100/24\n}\n" lines "\n}\n"
#define DIRECTOR(check)                                                           \
	INSTANCE("")                                                              \
	"virtual_server 192.0.2.100 80 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\n" \
	"real_server 192.0.2.31 80 {\n" check "\n}\n}\n"

struct verdict {
	const char *text;
	const char *loss; /* a part of the note; NULL: nothing is lost */
};

static inline void import_text(struct hf_import *import, const char *text)
{
	hf_import_keepalived(import, "test", text, NULL);
	assert_int_equal(import->count_of[HF_IMPORT_REFUSED], 0);
	assert_true(hf_import_convert(import));
}

/* Frees the import. */
static inline void expect_loss(struct hf_import *import, const char *loss, const char *name)
{
	bool is_found = false;

	HF_EACH_IN (note, import->diagnostics, import->diagnostic_count)
		is_found |= note->verdict == HF_IMPORT_LOST && strstr(note->text, loss ?: "");
	if (is_found != (loss != NULL)) {
		hf_import_print_diagnostics(import, stderr);
		fail_msg("%s\nshould lose: %s", name, loss ?: "nothing");
	}
	hf_import_free(import);
}

#endif

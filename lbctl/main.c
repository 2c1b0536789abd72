// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/arguments.h"
#include "lbctl/config/file.h"
#include "lbctl/views/table.h"
#include "lib/base/log.h"
#include "lib/base/text.h"
#include "lib/system/pod.h"

static const char *choose_author(const char *given)
{
	const char *author = given ?: getenv("SUDO_USER") ?: getenv("USER");

	if (!author || strlen(author) > HF_ANNOTATION_MAX || hf_text_unprintable_reason(author))
		return "root";
	return author;
}

int main(int argc, char **argv)
{
	struct hf_arguments arguments;
	struct hf_context *context = &arguments.context;
	int status;

	hf_log_open("lbctl", HF_LOG_NOTICE);
	status = hf_arguments_parse(&arguments, argc, argv);
	if (!arguments.command)
		return status;
	if (sodium_init() < 0)
		return HF_EXIT_FAILED;
	hf_colours_init(stdout);
	hf_pod_detect(HF_POD_FILE);
	context->by = choose_author(context->by);
	status = arguments.command->run(context);
	if (status == HF_EXIT_UNKNOWN && strcmp(context->instance, HF_DEFAULT_INSTANCE) == 0 &&
	    access(HF_DEFAULT_CONFIG, F_OK) < 0 && errno == ENOENT)
		hf_notice("there is no " HF_DEFAULT_CONFIG
			  " yet; `lbctl init` or `lbctl join` makes this host a node");
	return status;
}

// SPDX-License-Identifier: BSD-2-Clause
/* Reads the files that nodes follow without a reload, and records their texts and faults. */
#include <stdlib.h>

#include "lib/base/text.h"
#include "lib/config/internal.h"

void hf_config_record_fault(struct hf_config *config, struct hf_config_error *error)
{
	struct hf_config_learned *learned = &config->learned;

	hf_text_sanitize(error->text);
	if (learned->fault_count < HF_CONFIG_FAULTS_MAX)
		learned->faults[learned->fault_count] = *error;
	learned->fault_count++;
}

const char *hf_config_watched_file(const struct hf_config *c, uint32_t file)
{
	if (file < c->service_file_count)
		return c->service_files[file];
	file -= c->service_file_count;
	return file < c->client_file_count ? c->client_files[file].file : NULL;
}

const char *hf_config_client_file_error(const struct hf_config *c)
{
	for (uint32_t i = 0; i < c->client_file_count; i++)
		if (!c->client_files[i].is_loaded && !c->client_files[i].is_for_removed)
			return c->learned.client_fault.text;
	return NULL;
}

static int merge_file(struct hf_config *c, uint32_t file, const char *bytes, size_t length,
		      const struct hf_former_text *former)
{
	struct hf_client_list *list = file < c->service_file_count
					      ? NULL
					      : &c->client_files[file - c->service_file_count];
	struct hf_config_error error = { "" };
	struct hf_config_text text = { hf_config_watched_file(c, file), NULL, length, &error,
				       true };
	int err = bytes ? hf_config_copy_text(&text, bytes) : hf_config_read_file(&text);

	if (!err)
		err = list ? hf_config_load_client_file(c, list, &text, former)
			   : hf_config_load_service_file(c, file, &text);
	if (list ? (err || error.text[0]) && !list->is_for_removed : err) {
		hf_config_record_fault(c, &error);
		if (list && err)
			c->learned.client_fault = error;
	}
	if (err) {
		free(text.bytes);
		return err;
	}
	c->learned.texts[file] = text.bytes;
	c->learned.lengths[file] = text.length;
	return 0;
}

int hf_config_merge_file(const struct hf_config *config, uint32_t file, const char *bytes,
			 size_t length)
{
	return merge_file((struct hf_config *)config, file, bytes, length,
			  &(struct hf_former_text){ .length = 0 });
}

int hf_config_update_client_file(const struct hf_config *config, uint32_t file,
				 const struct hf_former_text *former,
				 struct hf_file_progress progress)
{
	struct hf_config *c = (struct hf_config *)config;

	c->client_files[file - c->service_file_count].progress = progress;
	return merge_file(c, file, NULL, 0, former);
}

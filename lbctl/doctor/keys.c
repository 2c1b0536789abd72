// SPDX-License-Identifier: BSD-2-Clause
/* Checks whether key files are valid, and who can read them. */
#include "lbctl/doctor/keys.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbctl/each.h"
#include "lib/cluster/keys.h"
#include "lib/system/groups.h"

/* Warns if the read-only group `holdfast` can read this key file, and suggests `group` as the
 * file's group instead. */
static void check_key_readers(struct hf_findings *findings, const char *path, const char *group)
{
	char remedy[4200];

	snprintf(remedy, sizeof(remedy), "chown root:%s %s", group, path);
	if (hf_key_file_is_readable_by(path, HF_GROUP_READERS))
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "keys", remedy,
			       "members of the group " HF_GROUP_READERS
			       ", who may only look, can read %s",
			       path);
}

/* Whether the file's owner and mode let syncd read it on a reload, after it has dropped root
 * privileges. */
static bool is_readable_by_syncd(const char *path)
{
	struct stat status;

	return stat(path, &status) < 0 || status.st_uid != 0 ||
	       (status.st_gid != 0 && (status.st_mode & S_IRGRP));
}

static void check_cluster_key(struct hf_findings *findings, const char *path)
{
	struct hf_key_ring ring;
	char reason[512], remedy[4200];
	int err = hf_key_ring_read(path, &ring, reason, sizeof(reason));

	snprintf(remedy, sizeof(remedy), "chown root:" HF_GROUP_KEY " %s && chmod 640 %s", path,
		 path);
	if (err == -EACCES && geteuid() != 0)
		return; /* only root should be able to read the key, so this is no fault */
	if (err < 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "keys",
			       "Copy the file from another node. `syncd keygen FILE` creates the "
			       "first one of a cluster.",
			       "%s", reason);
	else if (!is_readable_by_syncd(path))
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "keys", remedy,
			       "syncd's user can't read %s, so a reload will fail", path);
	else
		hf_finding_add(findings, HF_HEALTH_GOOD, "keys", "", "%u in %s", ring.count, path);
	explicit_bzero(&ring, sizeof(ring));
	check_key_readers(findings, path, HF_GROUP_KEY);
}

void hf_doctor_keys(struct hf_findings *findings, const struct hf_config *config)
{
	if (!config)
		return;
	if (config->cluster.key_file)
		check_cluster_key(findings, config->cluster.key_file);
	else
		hf_finding_add(findings, HF_HEALTH_BAD, "keys",
			       "Create a key with `syncd keygen FILE`, and set cluster.key_file.",
			       "cluster.insecure: anyone can read and forge gossip");
	HF_EACH_IN (pool, config->pools, config->pool_count) {
		for (uint32_t k = 0; k < pool->quic_count; k++)
			if (pool->quic[k].key_file)
				check_key_readers(findings, pool->quic[k].key_file, "root");
		if (pool->check.cert_file)
			check_key_readers(findings, pool->check.key_file ?: pool->check.cert_file,
					  "root");
		if (pool->cookie_bits)
			check_key_readers(findings, pool->cookie_key_file, "root");
	}
}

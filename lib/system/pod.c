// SPDX-License-Identifier: BSD-2-Clause
#include "lib/system/pod.h"

#include <string.h>

static char pod_name_space[64], own_worker[254];

void hf_pod_detect(const char *path)
{
	FILE *file = fopen(path, "re");

	if (!file || fscanf(file, "%63s %253s", pod_name_space, own_worker) != 2)
		own_worker[0] = '\0';
	if (file)
		fclose(file);
}

static bool is_command(const char *command, const char *start)
{
	return strncmp(command, start, strlen(start)) == 0;
}

static const char *rewrite_command(const char *command, const char *worker, char *out)
{
	const bool is_host = strstr(command, "lbhost");
	const char *container = is_host				   ? "lbhost"
				: strstr(command, "holdfast-feed") ? "feed"
								   : "node";
	const char *kubectl = HF_FORMAT("kubectl -n %s", pod_name_space);
	const char *pod =
		HF_FORMAT("pod -l app.kubernetes.io/name=holdfast,app.kubernetes.io/component=%s "
			  "--field-selector spec.nodeName=%s",
			  is_host ? "host" : "node", worker);

	/* Show the pod's state instead of its log, since lbhost's pod may not exist, or may still
	 * wait for its image. */
	if (is_command(command, "systemctl status lbhost"))
		return hf_format(out, "%s get %s", kubectl, pod);
	if (is_command(command, "journalctl ") || is_command(command, "systemctl status "))
		return hf_format(out, "%s logs -c %s $(%s get -o name %s)", kubectl, container,
				 kubectl, pod);
	if (is_command(command, "systemctl "))
		return hf_format(out, "%s delete %s", kubectl, pod);
	return hf_format(out, "%s exec -c %s $(%s get -o name %s) -- %s", kubectl, container,
			 kubectl, pod, command);
}

const char *hf_pod_remedy(const char *remedy, char out[HF_FORMAT_SIZE])
{
	const char *second = strstr(remedy, "&& systemctl ");
	char worker[64], rewritten[HF_FORMAT_SIZE];
	int at = 0;

	if (!own_worker[0])
		return remedy;
	sscanf(remedy, "on %63[a-z0-9.-]: %n", worker, &at);
	/* In "A && systemctl ...", A must run on the host itself, so only the second command is
	 * rewritten. */
	if (second)
		return hf_format(out, "%.*s&& %s", (int)(second - remedy), remedy,
				 rewrite_command(second + strlen("&& "), at ? worker : own_worker,
						 rewritten));
	if (is_command(remedy + at, "kubectl "))
		return remedy + at;
	if (is_command(remedy + at, "systemctl ") || is_command(remedy + at, "journalctl ") ||
	    is_command(remedy + at, "lbhost --") || (at && is_command(remedy + at, "lbctl ")))
		return rewrite_command(remedy + at, at ? worker : own_worker, out);
	return remedy;
}

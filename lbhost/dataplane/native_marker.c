// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/native_marker.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

#define DIRECTORY	  "/var/lib/lbhost"
#define PATH_OF(instance) HF_FORMAT(DIRECTORY "/%s.native", instance)

void hf_native_marker_set(const char *instance, bool stays_native)
{
	const char *path = PATH_OF(instance);

	if (!stays_native) {
		unlink(path);
		return;
	}
	/* systemd or a container's volume normally provides the directory. If it has to be created
	 * here, it will probably vanish with the container, so warn. */
	if (mkdir(DIRECTORY, 0755) == 0)
		hf_warning("after a reboot lbhost will work from tc, unless " DIRECTORY " is kept; "
			   "in a container, add `-v holdfast-host:" DIRECTORY "`");
	if (mknod(path, S_IFREG | 0644, 0) < 0 && errno != EEXIST)
		hf_warning("can't create %s: %s; after a reboot lbhost will work from tc", path,
			   strerror(errno));
}

bool hf_native_marker_exists(const char *instance, const char *interface)
{
	(void)interface;
	return access(PATH_OF(instance), F_OK) == 0;
}

void hf_native_marker_remove(const char *instance)
{
	hf_native_marker_set(instance, false);
	rmdir(DIRECTORY);
}

// SPDX-License-Identifier: BSD-2-Clause
/* For LD_PRELOAD: asks the program to end whenever it removes a file. */
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

int unlink(const char *name)
{
	if (write(STDERR_FILENO, "interrupted\n", sizeof("interrupted")) > 0) {
		kill(getpid(), SIGTERM);
		kill(getpid(), SIGINT);
		kill(getpid(), SIGHUP);
	}
	return unlinkat(AT_FDCWD, name, 0);
}

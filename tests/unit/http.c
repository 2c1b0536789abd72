// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/http.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define PATIENCE_S 20 /* less than the server's own for who says nothing */

char http_answer[HTTP_ANSWER_MAX];

int http_connect(const char *path)
{
	struct sockaddr_un name = { .sun_family = AF_UNIX };
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	snprintf(name.sun_path, sizeof(name.sun_path), "%s", path);
	if (connect(fd, (struct sockaddr *)&name, sizeof(name)) == 0)
		return fd;
	close(fd);
	return -1;
}

int http_send(const char *path, const char *request, size_t length)
{
	int fd = http_connect(path), status = 0;
	size_t used = 0;
	ssize_t got;

	if (fd < 0)
		return 0;
	send(fd, request, length, MSG_NOSIGNAL);
	shutdown(fd, SHUT_WR);
	while ((got = recv(fd, http_answer + used, sizeof(http_answer) - 1 - used, 0)) > 0)
		used += got;
	http_answer[used] = '\0';
	close(fd);
	sscanf(http_answer, "HTTP/1.%*d %d", &status);
	return status;
}

int http_ask(const char *path, const char *method, const char *target, const char *headers)
{
	char request[4096];
	int length = snprintf(request, sizeof(request), "%s %s" HTTP_OWN "%s\r\n", method, target,
			      headers);

	return http_send(path, request, length);
}

const char *http_body(void)
{
	const char *end = strstr(http_answer, "\r\n\r\n");

	return end ? end + 4 : "";
}

pid_t http_start(const char *instance, const char *path, const char *token_file)
{
	pid_t pid = fork();
	int fd = -1;

	if (!pid) {
		execl(getenv("LBCTL"), "lbctl", "--instance", instance, "serve", "--listen", path,
		      token_file ? "--token-file" : NULL, token_file, NULL);
		_exit(1);
	}
	for (int i = 0; i < 500 && fd < 0; i++) {
		usleep(10000);
		fd = http_connect(path);
	}
	close(fd);
	return pid;
}

bool http_stop(pid_t server)
{
	int end;

	kill(server, SIGTERM);
	waitpid(server, &end, 0);
	return WIFSIGNALED(end) && WTERMSIG(end) == SIGTERM;
}

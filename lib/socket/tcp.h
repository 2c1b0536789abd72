/* SPDX-License-Identifier: BSD-2-Clause */
/* TCP connections for commands that have no event loop. */
#ifndef HF_SOCKET_TCP_H
#define HF_SOCKET_TCP_H

#include <sys/socket.h>

/* Returns a connected, blocking socket, which the caller closes; or a negative errno. -ETIMEDOUT
 * means that nothing has answered for the whole timeout: a signal does not end the wait. */
int hf_tcp_connect(const struct sockaddr *to, socklen_t length, int timeout_ms);

#endif

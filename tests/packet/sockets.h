/* SPDX-License-Identifier: BSD-2-Clause */
/* Real sockets with any addresses, for the socket lookups of a program under test. */
#ifndef HF_TESTS_PACKET_SOCKETS_H
#define HF_TESTS_PACKET_SOCKETS_H

#include <stdint.h>

/* Enters a network namespace in which all addresses are local. */
void sockets_enter_namespace(void);
/* Returns a TCP or UDP socket that is connected, without having sent anything. */
int sockets_connect(uint8_t protocol, const char *own, uint16_t own_port, const char *peer,
		    uint16_t peer_port);

#endif

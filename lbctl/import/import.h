/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts configurations of IPVS, from keepalived or ipvsadm, to holdfast.yaml.
 *
 *   lexer.c       keepalived's lines: statements with blocks
 *   keepalived.c  statements -> virtual servers; checks.c: their checkers
 *   vrrp.c        statements -> groups of VRRP; vrrp_checks.c: their track scripts
 *   vips.c        the addresses of VRRP
 *   scripts.c     whether a script works as a check; shell.c, programs.c: its commands
 *   ipvsadm.c     ipvsadm's lines -> virtual servers
 *   services.c    virtual servers -> services
 *   convert.c     their other settings, as far as Holdfast supports them; health.c: their checkers
 *   audit.c       reports each statement that the result does not have; audit_servers.c and
 *                 audit_vrrp.c find those that it has, and audit_marks.c marks them
 *   write.c       virtual servers -> holdfast.yaml
 *   model.h       virtual servers; vrrp_group.h: groups of VRRP
 *   diagnostics.h diagnostics for the operator
 *
 * Only files.c, this_host.c, script_host.c and import.c do I/O.
 */
#ifndef HF_LBCTL_IMPORT_H
#define HF_LBCTL_IMPORT_H

#include "lbctl/import/model.h"

/* Both parse `text`, the contents of the file `name`. `id` is that of `keepalived -i`, or NULL. */
void hf_import_keepalived(struct hf_import *import, const char *name, const char *text,
			  const char *id);
void hf_import_ipvsadm(struct hf_import *import, const char *name, const char *text);

/* Removes what Holdfast does not support, and adds diagnostics. Returns how many services
 * remain. */
uint32_t hf_import_convert(struct hf_import *import);

/* Names the pools. Removes addresses that can't be a service, and virtual servers without any. */
void hf_import_convert_services(struct hf_import *import);

/* Chooses the check of a pool, and fills in its times. */
void hf_import_choose_check(struct hf_import *import, struct hf_virtual_server *server);

/* Writes the result of hf_import_convert() as a configuration that `lbctl check` accepts. */
void hf_import_write(const struct hf_import *import, const char *source, FILE *out);

#endif

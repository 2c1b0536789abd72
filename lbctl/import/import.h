/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts configurations of IPVS, from keepalived or ipvsadm, to holdfast.yaml.
 *
 *   lexer.c       keepalived's lines: statements with blocks; lookup.c: their index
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
 *   map.h         lookups by name or address
 *   diagnostics.h diagnostics for the operator
 *
 * Only files.c, this_host.c, script_host.c and import.c do I/O.
 */
#ifndef HF_LBCTL_IMPORT_H
#define HF_LBCTL_IMPORT_H

#include "lbctl/import/convert.h"
#include "lbctl/import/ipvsadm.h"
#include "lbctl/import/keepalived.h"
#include "lbctl/import/model.h"
#include "lbctl/import/write.h"

#endif

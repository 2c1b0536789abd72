/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what lbnode and lbhost need to load, pin and attach BPF programs. Start here;
 * xdp_link.h and tc_filter.h attach them.
 *
 * An instance's pinned BPF objects in bpffs.
 */
#ifndef HF_BPFFS_H
#define HF_BPFFS_H

#include <stdbool.h>
#include <stdint.h>

#define HF_BPFFS	   "/sys/fs/bpf"
#define HF_BPFFS_ROOT	   HF_BPFFS "/holdfast"
#define HF_BPFFS_PATH_SIZE 256

/* Writes the path of one of the instance's bpffs pins or, if `bpffs_pin` is NULL, of their
 * directory. Returns `path`. */
const char *hf_bpffs_path(const char *instance, const char *bpffs_pin,
			  char path[HF_BPFFS_PATH_SIZE]);

/* Creates the instance's directory in bpffs. Returns 0 or a negative errno, logged; -ENODEV if
 * bpffs is not mounted. */
int hf_bpffs_make_dir(const char *instance);

/* Pins a descriptor, and replaces what was pinned under this name. Returns 0 or a negative errno,
 * logged. */
int hf_bpffs_pin(const char *instance, const char *bpffs_pin, int fd);

/*
 * These functions replace bpffs pins in two steps, so that old pins are removed only when all new
 * ones exist. hf_bpffs_stage() pins under a temporary name. hf_bpffs_commit() renames all staged
 * pins, `last` after the others: as long as that one is still staged, the commit is not complete.
 * hf_bpffs_rollback() removes the staged pins instead. They return 0 or a negative errno, logged.
 */
int hf_bpffs_stage(const char *instance, const char *bpffs_pin, int fd);
int hf_bpffs_commit(const char *instance, const char *last);
int hf_bpffs_rollback(const char *instance);

/* Like hf_bpffs_open(), but opens a bpffs pin that was staged and not committed. */
int hf_bpffs_open_staged(const char *instance, const char *bpffs_pin);

/* Opens a pinned object. Returns its descriptor, or a negative errno, not logged (-ENOENT: there is
 * no such pin). */
int hf_bpffs_open(const char *instance, const char *bpffs_pin);

/* Like hf_bpffs_open(), for a map whose values must have `value_size` bytes, so that they fit the
 * reader's memory. Returns -EINVAL if they have another size, because another version pinned the
 * map. */
int hf_bpffs_open_map(const char *instance, const char *bpffs_pin, uint32_t value_size);

/* Calls visit(context, name) for each of the instance's pins. Returns 0 or a negative errno. */
int hf_bpffs_for_each(const char *instance, void (*visit)(void *context, const char *bpffs_pin),
		      void *context);

/* Removes the pins for whose names `remove` returns true. Returns 0 or a negative errno, logged. */
int hf_bpffs_unpin(const char *instance, bool (*remove)(void *context, const char *bpffs_pin),
		   void *context);

/* Removes the instance's directory if it is empty, and the root directory if no other instance is
 * left. */
void hf_bpffs_remove_dir(const char *instance);

/* Reads the kernel's struct bpf_*_info about `fd`, which may be a negative errno, and closes it. */
bool hf_bpf_get_info_and_close(int fd, void *info, uint32_t size);

/* Returns the program's ID, or 0 if `program` is not the descriptor of a BPF program. */
uint32_t hf_bpf_program_id(int program);

#endif

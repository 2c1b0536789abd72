/* SPDX-License-Identifier: BSD-2-Clause */
/* Embeds source files in the program. */
#ifndef HF_LBCTL_EMBED_H
#define HF_LBCTL_EMBED_H

/* Embeds a file, whose path begins at the top folder, as name_begin to name_end. The assembler
 * reads it. The symbols are global, since arm64's linker confuses local ones in the GOT. */
#define HF_EMBED(name, file)                                                                   \
	__asm__(".section .rodata\n.globl " #name "_begin, " #name "_end\n" #name              \
		"_begin: .incbin \"" HF_SOURCE_DIR "/" file "\"\n" #name "_end: .previous\n"); \
	extern const char name##_begin[], name##_end[]

#endif

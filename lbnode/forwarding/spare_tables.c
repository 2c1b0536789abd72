// SPDX-License-Identifier: BSD-2-Clause
/* Holds empty Maglev tables, which a thread has created in advance. */
#include "lbnode/forwarding/spare_tables.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/dataplane/kernel_table.h"

struct spare_table {
	int fd;
	uint32_t size;
	struct hf_slot *slots;
};

struct hf_spare_tables {
	uint32_t count;
	struct spare_table table[];
};

struct hf_spare_tables *hf_spare_tables_new(uint32_t max_count)
{
	return calloc(1, sizeof(struct hf_spare_tables) + max_count * sizeof(struct spare_table));
}

void hf_spare_tables_delete(struct hf_spare_tables *spares)
{
	for (uint32_t i = 0; spares && i < spares->count; i++) {
		const struct spare_table *table = &spares->table[i];

		hf_kernel_table_unmap(table->slots, table->size * sizeof(*table->slots));
		close(table->fd);
	}
	free(spares);
}

void hf_spare_tables_add(struct hf_spare_tables *spares, uint32_t size)
{
	struct spare_table table = { .size = size };

	table.fd = hf_kernel_table_create_slots(size, &table.slots);
	if (table.fd < 0)
		return;
	/* The table is zero already, but the first write to each page causes a fault. */
	memset(table.slots, 0, size * sizeof(*table.slots));
	spares->table[spares->count++] = table;
}

int hf_spare_tables_pop_or_create(struct hf_spare_tables *spares, uint32_t size,
				  struct hf_slot **slots)
{
	for (uint32_t i = 0; spares && i < spares->count; i++) {
		const struct spare_table table = spares->table[i];

		if (table.size != size)
			continue;
		spares->table[i] = spares->table[--spares->count];
		*slots = table.slots;
		return table.fd;
	}
	return hf_kernel_table_create_slots(size, slots);
}

// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/load_report.h"

#include <errno.h>
#include <stdlib.h>

#define MARK	     'L'
#define FORMAT	     1
#define HEAD_SIZE    8
#define SERVICE_SIZE (HF_REPORT_KEY_SIZE + 5 * 4)

_Static_assert(HEAD_SIZE + HF_LOAD_SERVICES_MAX * SERVICE_SIZE <= HF_REPORT_SIZE_MAX, "it fits");

static void write_number(uint8_t **out, uint32_t number, int size)
{
	while (size--)
		*(*out)++ = number >> 8 * size;
}

static uint32_t read_number(const uint8_t **in, int size)
{
	uint32_t number = 0;

	while (size--)
		number = number << 8 | *(*in)++;
	return number;
}

size_t hf_load_report_write(uint8_t out[HF_REPORT_SIZE_MAX], const struct hf_load_report *report)
{
	uint8_t *at = out;

	write_number(&at, MARK, 1);
	write_number(&at, FORMAT, 1);
	write_number(&at, report->flags, 2);
	write_number(&at, report->cpu, 2);
	write_number(&at, report->count, 2);
	for (uint32_t i = 0; i < report->count; i++) {
		const struct hf_service_load *s = &report->service[i];

		hf_report_key_write(at, &s->key);
		at += HF_REPORT_KEY_SIZE;
		write_number(&at, s->connections, 4);
		write_number(&at, s->young, 4);
		write_number(&at, s->attempts, 4);
		write_number(&at, s->rejections, 4);
		write_number(&at, s->timeouts, 4);
	}
	return at - out;
}

static bool read_load_head(const uint8_t *in, struct hf_load_report *head)
{
	if (read_number(&in, 1) != MARK || read_number(&in, 1) != FORMAT)
		return false;
	head->flags = read_number(&in, 2);
	head->cpu = read_number(&in, 2);
	head->count = read_number(&in, 2);
	return head->cpu <= HF_LOAD_CPU_FULL && head->count <= HF_LOAD_SERVICES_MAX;
}

static bool read_service_load(const uint8_t *in, struct hf_service_load *s)
{
	if (!hf_report_key_read(in, &s->key))
		return false;
	in += HF_REPORT_KEY_SIZE;
	s->connections = read_number(&in, 4);
	s->young = read_number(&in, 4);
	s->attempts = read_number(&in, 4);
	s->rejections = read_number(&in, 4);
	s->timeouts = read_number(&in, 4);
	return s->young <= s->connections && (uint64_t)s->rejections + s->timeouts <= s->attempts;
}

int hf_load_report_read(const uint8_t *in, size_t length, struct hf_load_report **report)
{
	struct hf_load_report head, *whole;

	if (length < HEAD_SIZE)
		return -EAGAIN;
	if (!read_load_head(in, &head))
		return -EPROTO;
	if (length < HEAD_SIZE + (size_t)head.count * SERVICE_SIZE)
		return -EAGAIN;
	whole = calloc(1, sizeof(*whole) + head.count * sizeof(whole->service[0]));
	if (!whole)
		return -ENOMEM;
	*whole = head;
	for (size_t i = 0; i < head.count; i++) {
		if (!read_service_load(in + HEAD_SIZE + i * SERVICE_SIZE, &whole->service[i])) {
			free(whole);
			return -EPROTO;
		}
	}
	*report = whole;
	return 0;
}

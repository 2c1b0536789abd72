// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "lbctl/web/web.h"

HF_EMBED(hf_web_index, "web/index.html");
HF_EMBED(hf_web_style, "web/style.css");
HF_EMBED(hf_web_main, "web/main.js");
HF_EMBED(hf_web_api, "web/api.js");
HF_EMBED(hf_web_clients, "web/clients.js");
HF_EMBED(hf_web_dom, "web/dom.js");
HF_EMBED(hf_web_drops, "web/drops.js");
HF_EMBED(hf_web_changes, "web/changes.js");
HF_EMBED(hf_web_picture, "web/picture.js");
HF_EMBED(hf_web_rates, "web/rates.js");
HF_EMBED(hf_web_problems, "web/problems.js");
HF_EMBED(hf_web_table, "web/table.js");
HF_EMBED(hf_web_view, "web/view.js");
HF_EMBED(hf_web_tables, "web/tables.js");
HF_EMBED(hf_web_events, "web/events.js");
HF_EMBED(hf_web_explain, "web/explain.js");
HF_EMBED(hf_web_uplot, "web/uplot/uPlot.iife.min.js");
HF_EMBED(hf_web_uplot_style, "web/uplot/uPlot.min.css");

#define HTML   "text/html; charset=utf-8"
#define STYLE  "text/css; charset=utf-8"
#define SCRIPT "text/javascript; charset=utf-8"

static const struct hf_web_file files[] = {
	{ "/", HTML, hf_web_index_begin, hf_web_index_end },
	{ "/style.css", STYLE, hf_web_style_begin, hf_web_style_end },
	{ "/main.js", SCRIPT, hf_web_main_begin, hf_web_main_end },
	{ "/api.js", SCRIPT, hf_web_api_begin, hf_web_api_end },
	{ "/clients.js", SCRIPT, hf_web_clients_begin, hf_web_clients_end },
	{ "/dom.js", SCRIPT, hf_web_dom_begin, hf_web_dom_end },
	{ "/drops.js", SCRIPT, hf_web_drops_begin, hf_web_drops_end },
	{ "/changes.js", SCRIPT, hf_web_changes_begin, hf_web_changes_end },
	{ "/picture.js", SCRIPT, hf_web_picture_begin, hf_web_picture_end },
	{ "/rates.js", SCRIPT, hf_web_rates_begin, hf_web_rates_end },
	{ "/problems.js", SCRIPT, hf_web_problems_begin, hf_web_problems_end },
	{ "/table.js", SCRIPT, hf_web_table_begin, hf_web_table_end },
	{ "/view.js", SCRIPT, hf_web_view_begin, hf_web_view_end },
	{ "/tables.js", SCRIPT, hf_web_tables_begin, hf_web_tables_end },
	{ "/events.js", SCRIPT, hf_web_events_begin, hf_web_events_end },
	{ "/explain.js", SCRIPT, hf_web_explain_begin, hf_web_explain_end },
	{ "/uplot/uPlot.iife.min.js", SCRIPT, hf_web_uplot_begin, hf_web_uplot_end },
	{ "/uplot/uPlot.min.css", STYLE, hf_web_uplot_style_begin, hf_web_uplot_style_end },
};

const struct hf_web_file *hf_web_file_find(const char *path)
{
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		if (strcmp(files[i].path, path) == 0)
			return &files[i];
	return NULL;
}

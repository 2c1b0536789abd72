// A table that can be sorted by each column, and filtered. Its choices are ID, ID.sort and ID.all.
// Its owner calls show() again after a choice.
import { make, makeFilter, replace } from "./dom.js";
import { bind, choice, choose } from "./view.js";

const few = 12; // rows, unless all are asked for
const blank = /^(|\?|0|0\/0)$/; // a cell that says nothing
const lingerMs = 30000; // a column stays so long after its last value, so that it does not flicker
const collator = new Intl.Collator("en", { numeric: true });

function isUnknown(value) {
	return value === null || value === undefined || value === "";
}

// Unknown values come last in both directions.
function compare(a, b, direction = 1) {
	if (isUnknown(a) || isUnknown(b))
		return isUnknown(a) - isUnknown(b);
	return direction * (typeof a === "number" ? a - b : collator.compare(a, b));
}

// A column has a `title`, the `value` of a row by which it sorts, maybe a `cell` that shows the row
// otherwise, `isNumber`, and `isKept` if it stays while it is blank. The first one names the row.
export class Table {
	#filledAt = new Map(); // by column: when it last had something to say

	// `order` is the default for ID.sort: a column's title, after "-" for descending. `textOf` gives
	// a row's text for the filter. A table without it has no filter, and shows all its rows.
	constructor(id, root, { columns, order, textOf }) {
		Object.assign(this, { id, columns, order, textOf });
		this.filter = make("input", { type: "search", name: id, placeholder: "any", autocomplete: "off" });
		this.head = make("tr");
		this.body = make("tbody");
		this.none = make("p", { class: "faint", hidden: true }, "None has this name.");
		this.more = make("button", { type: "button", hidden: true });
		root.append(make("label", { hidden: true }, "named ", this.filter),
			make("div", { class: "scroll", tabindex: 0, role: "group", "aria-labelledby": `${id}-title` },
				make("table", null, make("thead", null, this.head), this.body), this.none),
			this.more);
		this.head.onclick = ({ target }) => target.closest("th") &&
			choose({ [`${id}.sort`]: target.closest("th").firstChild.value }, id);
		this.more.onclick = () => choose({ [`${id}.all`]: choice(`${id}.all`) ? "" : "1" }, id);
		bind([this.filter], id);
	}

	#sorting() {
		for (const order of [choice(`${this.id}.sort`), this.order]) {
			const column = this.columns.find(({ title }) => title === order.replace(/^-/, ""));

			if (column)
				return { column, direction: order.startsWith("-") ? -1 : 1 };
		}
	}

	#sort(rows) {
		const { column, direction } = this.#sorting();

		return rows.map(row => [column.value(row), this.columns[0].value(row), row])
			.sort((a, b) => compare(a[0], b[0], direction) || compare(a[1], b[1]))
			.map(entry => entry[2]);
	}

	// The first click puts the largest numbers first, or begins with A.
	#makeTitle(column, isHidden) {
		const sorting = this.#sorting();
		const direction = sorting.column === column ? sorting.direction : 0;
		const isNextDescending = direction ? direction > 0 : column.isNumber;

		return make("th", { scope: "col", class: column.isNumber && "number", hidden: isHidden,
			"aria-sort": direction ? (direction > 0 ? "ascending" : "descending") : null },
		make("button", { type: "button", value: `${isNextDescending ? "-" : ""}${column.title}` }, column.title));
	}

	// On a narrow screen a row becomes lines, whose cells have their titles with them.
	#makeRow(row) {
		return make("tr", { "data-key": this.columns[0].value(row) }, this.columns.map(column =>
			make("td", { class: column.isNumber && "number", "data-title": column.title },
				(column.cell ?? column.value)(row))));
	}

	// Hides the columns that have nothing to say.
	#draw(rows) {
		const lines = rows.map(row => this.#makeRow(row));
		const titles = this.columns.map((column, i) => {
			if (column.isKept || lines.some(line => !blank.test(line.cells[i].textContent)))
				this.#filledAt.set(column, Date.now());
			const isHidden = !(this.#filledAt.get(column) > Date.now() - lingerMs);

			for (const line of lines)
				line.cells[i].hidden = isHidden;
			return this.#makeTitle(column, isHidden);
		});

		replace(this.head, titles);
		replace(this.body, lines);
	}

	show(all) {
		const filter = this.textOf ? choice(this.id) : "", matches = makeFilter(filter);
		const rows = this.#sort(filter ? all.filter(row => matches(this.textOf(row))) : all);
		const isWhole = !this.textOf || choice(`${this.id}.all`);

		this.#draw(isWhole ? rows : rows.slice(0, few));
		this.filter.parentElement.hidden = !this.textOf ||
			(all.length <= few && !filter && this.filter !== document.activeElement);
		this.none.hidden = !all.length || rows.length > 0;
		this.more.hidden = !this.textOf || rows.length <= few;
		this.more.textContent = isWhole ? "Show fewer" : `Show ${rows.length - few} more`;
	}
}

// Elements and numbers. Whatever the API says becomes text, never markup.

// A child is an element or a text; null is left out.
export function make(tag, attributes, ...children) {
	const element = document.createElement(tag);

	for (const [name, value] of Object.entries(attributes ?? {}))
		if (value !== null && value !== undefined && value !== false)
			element.setAttribute(name, value === true ? "" : value);
	element.append(...children.flat().filter(child => child !== null && child !== undefined));
	return element;
}

// Puts new children in place, unless they would be the same, or their text is selected: somebody
// copies it.
export function replace(parent, children) {
	const selection = getSelection();
	const next = make("div", null, ...children);

	if (next.innerHTML === parent.innerHTML ||
	    (!selection.isCollapsed && parent.contains(selection.anchorNode)))
		return;
	parent.replaceChildren(...next.childNodes);
}

// "11.2k"; what is not known is a "?".
export function number(value) {
	if (value === null || value === undefined || Number.isNaN(value))
		return "?";
	for (const [least, unit] of [[1e9, "G"], [1e6, "M"], [1e4, "k"]])
		if (value >= least)
			return (value / (unit === "k" ? 1e3 : least)).toFixed(1) + unit;
	return String(Math.round(value));
}

// A few a second must not pass for none.
export function rate(value) {
	return value > 0 && value < 10 ? String(Number(value.toFixed(1))) : number(value);
}

// A text of lbctl or a daemon, whose commands stand in backquotes.
export function prose(text) {
	return (text ?? "").split(/`([^`]+)`/).map((part, i) => i % 2 ? make("code", null, part) : part);
}

export function duration(seconds) {
	if (seconds < 120)
		return `${Math.round(seconds)} s`;
	if (seconds < 7200)
		return `${Math.round(seconds / 60)} min`;
	return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

// The time of day, with the day unless it is today.
export function when(ms) {
	const at = new Date(ms);
	const clock = { hour: "2-digit", minute: "2-digit", second: "2-digit" };
	const isToday = at.toDateString() === new Date().toDateString();

	return at.toLocaleString("en-GB", isToday ? clock : { ...clock, day: "numeric", month: "short" });
}

export function count(amount, noun) {
	return `${amount} ${noun}${amount === 1 ? "" : "s"}`;
}

const classes = {
	good: ["alive", "ready", "up", "normal", "Established", "fine", "announced"],
	bad: ["dead", "down", "not ready", "panic", "fail-open", "failing", "degraded", "outage", "fault", "silent", "unknown", "no answer"],
	planned: ["drained", "disabled", "pending", "left", "maintenance"],
	open: ["not checked", "other role"],
};

// Few colours, which mean the same everywhere; the word stands beside them.
export function classOf(state) {
	return Object.keys(classes).find(name => classes[name].includes(state)) ?? "doubtful";
}

export function mark(state, kind = classOf(state)) {
	return make("span", { class: `mark ${kind}` }, state);
}

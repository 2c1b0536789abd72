// Elements and numbers. Whatever the API says becomes text, never markup.

// A child is an element or a text; null is left out.
export function make(tag, attributes, ...children) {
	const element = document.createElement(tag);

	for (const [name, value] of Object.entries(attributes ?? {}))
		if (value !== null && value !== undefined && value !== false)
			element.setAttribute(name, value === true ? "" : value);
	for (const child of children.flat())
		if (child !== null && child !== undefined)
			element.append(child);
	return element;
}

// A child is known by its tag and its data-key, and among equal ones by its place.
function indexChildren(parent) {
	const counts = new Map();

	return new Map([...parent.childNodes].map(child => {
		const kind = `${child.nodeName} ${child.dataset?.key}`;

		counts.set(kind, (counts.get(kind) ?? 0) + 1);
		return [`${kind} ${counts.get(kind)}`, child];
	}));
}

function patch(node, wanted) {
	if (node.isEqualNode(wanted))
		return;
	if (!node.attributes) {
		node.data = wanted.data;
		return;
	}
	for (const name of node.getAttributeNames().filter(name => !wanted.hasAttribute(name)))
		node.removeAttribute(name);
	for (const { name, value } of wanted.attributes)
		node.setAttribute(name, value);
	patchChildren(node, wanted);
}

function patchChildren(parent, wanted) {
	const old = indexChildren(parent), next = indexChildren(wanted);

	for (const [key, child] of old)
		if (!next.has(key))
			child.remove();
	let place = parent.firstChild;

	for (const [key, child] of next) {
		if (old.has(key))
			patch(old.get(key), child);
		if (old.get(key) === place)
			place = place.nextSibling;
		else
			parent.insertBefore(old.get(key) ?? child, place);
	}
}

// Changes the parent's children in place, until they equal these. A node that moves or gets another
// text loses the selection and the focus, so both are restored.
export function replace(parent, children) {
	const selection = getSelection(), focused = document.activeElement;
	const ends = selection.isCollapsed ? []
		: [[selection.anchorNode, selection.anchorOffset], [selection.focusNode, selection.focusOffset]];

	patchChildren(parent, make("div", null, children));
	if (focused !== document.activeElement)
		focused.focus({ preventScroll: true });
	if (ends.some(([node]) => parent.contains(node)) && ends.every(([node]) => node.isConnected))
		selection.setBaseAndExtent(...ends.flatMap(([node, offset]) =>
			[node, Math.min(offset, (node.data ?? node.childNodes).length)]));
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

// The grade of a condition (lbctl/views/condition.h) is the class that colours it.
export function mark({ name, grade, reason }) {
	return make("span", { class: `mark ${grade}`, title: reason || null }, name);
}

// The worse, the lower.
export function rank({ grade }) {
	return ["bad", "doubtful", "planned", "neutral", "good"].indexOf(grade);
}

// Returns a test of texts for all words of the filter, which may be a name as lbctl prints it.
export function makeFilter(filter) {
	const words = filter.toLowerCase().split(/[\s()]+/).filter(word => !["", "of", "pool", "port"].includes(word));

	return text => words.every(word => text.toLowerCase().includes(word));
}

// What operators have set: who, why, and until when.
import { duration, make, replace, when } from "./dom.js";

const root = document.querySelector("#overrides");
const words = { drain: "drained", disable: "disabled" };

function whatOf(o) {
	if (o.hold)
		return `drained for hold ${o.hold}`;
	return o.weight ? `weight ${o.weight}` : words[o.action] ?? o.action;
}

// "drained by alice: new disk"; of a backend's override, or of a drained node.
export function said(o, what = whatOf(o)) {
	return o ? `${what} by ${o.author || "an operator"}: ${o.reason || "no reason given"}` : what;
}

function entry(name, text, o, command) {
	return make("li", { class: "planned" },
		make("p", null, make("b", null, name), ` ${text}`),
		make("p", { class: "remedy" }, o?.set_at ? `since ${when(o.set_at)}, ` : null,
			o?.seconds_left ? `for another ${duration(o.seconds_left)}, or until ` : "until ",
			make("code", null, command)));
}

function undrain(kind, name, o) {
	return `lbctl undrain ${kind} ${name}${o?.hold ? ` --hold ${o.hold}` : ""}`;
}

function remedyOf(o) {
	if (o.weight)
		return `lbctl weight ${o.target} default`;
	if (o.action === "disable")
		return `lbctl enable ${o.target}`;
	return o.drained_node ? undrain("node", o.drained_node) : undrain("backend", o.target, o);
}

function entryOfOverride(o) {
	const node = o.target.match(/^node:(.*)/)?.[1];

	if (node)
		return entry(`node ${node}`, said(o), o, undrain("node", node, o));
	return entry(o.target.replace(/^\+\/(.*)/, "$1 in all pools"),
		said(o) + (o.unknown ? " (the configuration has no such backend)" : ""), o,
		remedyOf(o));
}

export function showOverrides(overrides, nodes) {
	const isListed = n => overrides?.some(o => o.target === `node:${n.name}`);
	const drained = nodes.filter(n => n.draining && !isListed(n)).map(n =>
		entry(`node ${n.name}`, said(n.drain, "drained"), n.drain, undrain("node", n.name)));
	const backends = (overrides ?? []).map(entryOfOverride);

	root.hidden = !drained.length && !backends.length;
	replace(root.querySelector("ul"), [...drained, ...backends]);
}

// What operators have done: the decisions in force, and the history of the configuration.
import { ask } from "./api.js";
import { duration, make, replace, when } from "./dom.js";

const unanswered = "Unknown, since no node has answered.";
const decisions = document.querySelector("#decisions ul");
const revisions = document.querySelector("#changes ul");
let isAnswered = true; // else the server would only log an error for each request

function remark(text) {
	return [make("li", { class: "plain faint" }, text)];
}

function showDecision({ about, text, remedy, since, seconds_left: left }) {
	return make("li", { class: "planned", "data-key": remedy },
		make("p", null, make("b", null, about), `: ${text}`),
		make("p", { class: "remedy" }, since ? `since ${when(since)}, ` : "",
			left ? `for another ${duration(left)}, or until ` : "until ", make("code", null, remedy)));
}

export function showDecisions(list) {
	isAnswered = Boolean(list);
	replace(decisions, list?.length ? list.sort((a, b) => b.since - a.since).map(showDecision)
		: remark(list ? "None." : unanswered));
}

function showRevision({ revision, time, author, command, state, summary }) {
	return make("li", { class: "plain", "data-key": revision },
		make("p", null, make("b", null, `${command} by ${author || "an operator"}`), " ",
			make("small", null, `${time ? `${when(time)}, ` : ""}revision ${revision}, ${state}`)),
		make("p", null, summary));
}

export async function updateHistory() {
	if (!isAnswered)
		return replace(revisions, remark(unanswered));
	try {
		const changes = (await ask("history"))?.filter(entry => entry.command);

		replace(revisions, changes?.length ? changes.map(showRevision) : remark(changes ? "None." : unanswered));
	} catch (error) {
		replace(revisions, remark(`Unknown: ${error.message}`));
	}
}

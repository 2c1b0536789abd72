// Asks the server that this page came from.

const path = "api/v1/";
const form = document.querySelector("#token");
let token = sessionStorage.getItem("token");
let waiting = null; // for the token, by all who ask

function askForToken() {
	waiting ??= new Promise(resolve => {
		form.hidden = false;
		form.querySelector("span").hidden = !token;
		form.onsubmit = event => {
			event.preventDefault();
			token = form.elements.token.value.trim();
			sessionStorage.setItem("token", token);
			form.hidden = true;
			waiting = null;
			resolve();
		};
	});
	return waiting;
}

// `patienceMs`: for the answer to begin, and to end; null: it has no end, unless `signal` ends it.
async function request(view, parameters, accept, patienceMs, signal = null) {
	const headers = { Accept: accept }, used = token;

	if (token)
		headers.Authorization = `Bearer ${token}`;
	const response = await fetch(`${path}${view}?${new URLSearchParams(parameters)}`,
		{ headers, signal: patienceMs ? AbortSignal.timeout(patienceMs) : signal })
		.catch(() => {
			throw new Error("lbctl serve, or the SSH tunnel to it, has stopped or hangs");
		});

	if (response.status !== 401)
		return response;
	if (used === token)
		await askForToken();
	return request(view, parameters, accept, patienceMs, signal);
}

// What `lbctl VIEW --json` prints. Throws what the server says is wrong.
export async function ask(view, parameters = {}, patienceMs = 10000) {
	const response = await request(view, parameters, "application/json", patienceMs);
	const answer = await response.json();

	if (!response.ok)
		throw new Error(answer.error);
	return answer;
}

// Calls `take` with lists of events as they come, until the connection ends.
export async function follow(view, take, signal = null) {
	const response = await request(view, {}, "text/event-stream", null, signal);

	if (!response.ok)
		throw new Error((await response.json()).error);
	const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
	let text = "";

	for (;;) {
		const { value, done } = await reader.read();

		if (done)
			return;
		const messages = (text + value).split("\n\n");

		text = messages.pop();
		take(messages.filter(m => m.startsWith("data: ")).map(m => JSON.parse(m.slice(6))));
	}
}

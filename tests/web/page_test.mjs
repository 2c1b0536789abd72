// The status page of clusters that are fine, ill, large and hostile. URL is a server of the fake
// cluster.
import { askAgain, checkLook, end, expect, makePage, takePicture } from "./browser.mjs";
import { makeBlind, makeFine, makeFlood, makeHostile, makeIdle, makeLarge, makeUsual, setDown } from "./clusters.mjs";

const url = process.env.URL;
const looks = [[390, "dark"], [1600, "light"]]; // layout has nothing to do with colours
const ask = view => fetch(`${url}api/v1/${view}`).then(response => response.json());

// Rates rise and fall a little, so that their lines can be told from the axes.
function vary(entry) {
	const share = 1 + Math.sin(look * 0.7 + entry.name.length * 2) / 12;

	entry.packets_per_second &&= entry.packets_per_second * share;
}

const drops = [
	{ node: "a", at_us: Date.now() * 1000, source: "2001:db8::7", source_port: 4242, destination: "2001:db8:a::1",
		destination_port: 80, kind: "tcp FS", reason: "invalid TCP flags" },
	{ node: "b", error: "another `lbctl trace` has begun, and a node serves one at a time" },
];
let shown; // the cluster that answers in place of the server's
let look = 0;
let clientRequests = 0;

function nextTotals() {
	const totals = structuredClone(shown);

	[...totals.status.nodes, ...totals.status.pools].forEach(vary);
	totals.at_ms += 2000 * ++look;
	for (const entry of [...totals.services, ...totals.backends, ...totals.drops])
		entry.packets *= look;
	for (const entry of [...totals.services, ...totals.backends])
		entry.new_flows = 5 * look;
	return totals;
}

async function answer(page) {
	await page.route("**/api/v1/totals?*", route => route.fulfill({ json: nextTotals() }));
	await page.route("**/api/v1/history?*", route => shown.history ? route.fulfill({ json: shown.history }) : route.continue());
	await page.route("**/api/v1/past?*", route => shown.past ? route.fulfill({ json: shown.past }) : route.continue());
	await page.route("**/api/v1/drops?*", route => route.fulfill({ contentType: "text/event-stream",
		body: drops.map(drop => `data: ${JSON.stringify(drop)}\n\n`).join("") }));
	await page.route("**/api/v1/events?*", route => shown.events ? route.fulfill({ contentType: "text/event-stream",
		body: shown.events.map(event => `data: ${JSON.stringify(event)}\n\n`).join("") }) : route.continue());
}

async function checkAllLooks(page, name) {
	for (const [width, colorScheme] of looks) {
		await page.setViewportSize({ width, height: 1000 });
		await page.emulateMedia({ colorScheme });
		await checkLook(page, `${name}-${width}-${colorScheme}`);
	}
	expect(name, !await page.evaluate(() => window.hit), "markup of the API was run");
}

// All that the page says of web/be1, without its colours.
function readBackend(page) {
	return page.evaluate(() => ["#state", "#picture [data-key='pool web']", "#backends tbody tr"].map(selector =>
		document.querySelector(selector).innerText.replace(/\s+/g, " ")));
}

const titlesOf = (page, table) => page.locator(`#${table} th:visible`).allTextContents();
const namesIn = (page, table) => page.locator(`#${table} tbody td:first-child`).allTextContents();
const boxOf = (page, selector) => page.locator(selector).first().boundingBox();

async function checkColumns(page) {
	await askAgain(page, 2, 20000); // those of the cluster before linger
	for (const table of ["nodes", "services", "backends"])
		for (const title of await titlesOf(page, table))
			expect("idle", !["why", "for", "failed checks", "unanswered", "factor", "drops/s"].includes(title),
				`${table} have the empty column "${title}"`);
	shown.status.nodes[0].drops_per_second = 0.4;
	await askAgain(page, 1);
	expect("idle", (await titlesOf(page, "nodes")).includes("drops/s"), "a few drops bring no column");
	shown.status.nodes[0].drops_per_second = 0;
	await askAgain(page, 1);
	expect("idle", (await titlesOf(page, "nodes")).includes("drops/s"), "the column of drops flickers");
	shown.backends[0].balance = { metric: "cpu", has_load: true, load: 79, factor_percent: 43, text: "even" };
	await askAgain(page, 1);
	for (const title of ["load", "factor"])
		expect("idle", (await titlesOf(page, "backends")).includes(title), `balance brings no column "${title}"`);
}

// The API's rate of one node is 0 for a while, and then 100 at one look.
async function checkSteadiness(page) {
	const before = await namesIn(page, "nodes");
	const node = shown.status.nodes.find(n => n.name === before.at(-1));

	node.packets_per_second = 100;
	await askAgain(page, 1);
	const words = await page.locator(`#picture [data-key='node ${node.name}'] small`).innerText();

	expect("idle", parseInt(words) > 10 && parseInt(words) < 30, `a node's rate jumps to ${words}`);
	expect("idle", `${await namesIn(page, "nodes")}` === `${before}`, "rows change places with their rates");
}

async function checkLayouts(page) {
	const bottomOf = async selector => boxOf(page, selector).then(box => Math.round(box.y + box.height));

	await page.setViewportSize({ width: 1280, height: 800 });
	await page.evaluate(() => window.scrollTo(0, 0));
	for (const id of ["problems", "services", "decisions", "changes"])
		expect("usual", await bottomOf(`#${id}`) <= 800, `the first screen lacks the ${id}`);
	await page.locator("#changes li", { hasText: /apply by bob.*web6\] added/ }).waitFor();
	await page.locator("#decisions li", { hasText: /web6: weight 50 by alice: slow disk.*another 45 min/ }).waitFor();
	const code = await page.locator("#problems code").allInnerTexts();

	expect("usual", code.join("|") === "lbctl bgp|lbhost --doctor", `set as code: ${code}`);
	expect("usual", await page.locator("#connections b").innerText() === "7.5", "new connections in the heading");
	await checkAllLooks(page, "usual");
	expect("usual", await bottomOf("#rates") === await bottomOf("#drops"), "one column ends in a hole");
	expect("usual", !await page.locator("#nodes input").isVisible(), "four nodes have a filter");
	await page.setViewportSize({ width: 1024, height: 1000 });
	expect("usual", await page.locator(".scroll").evaluateAll(all => all.every(e => e.scrollWidth <= e.clientWidth)),
		"a table does not fit into 1,024 pixels");
	await page.setViewportSize({ width: 390, height: 1000 });
	expect("usual", await bottomOf("#services tbody tr") < 1000, "a phone's first screen has no service");
	expect("usual", (await boxOf(page, "#nodes td[data-title=version]")).x === (await boxOf(page, "#nodes td")).x,
		"on a phone, a row's figures do not begin a line");
	expect("usual", (await boxOf(page, "[data-key='node lb1']")).y === (await boxOf(page, "[data-key='node lb2']")).y,
		"on a phone, each node takes a line of the picture");
}

// Packet rates have the nodes' own history. Those of new connections have only the page's.
async function checkPast(page) {
	const span = () => page.locator(".plot").getAttribute("aria-label");

	expect("usual", /last 1[01] min/.test(await span()), "rates do not begin before the page was opened");
	await page.locator("#rates select").selectOption("new connections by backend");
	expect("usual", /last \d+ s/.test(await span()), "the chart of new connections begins with minutes of nothing");
}

async function checkEvents(page) {
	const rows = page.locator("#events li:visible");
	const sources = await rows.filter({ hasText: "web3 is down" }).locator(".source")
		.allTextContents();

	expect("usual", sources.join("|") === "lb4 lbnode|lb2 lbnode|lb1, lb2, lb3 lbnode",
		`events are merged as ${sources.join("|")}`);
	await page.getByLabel("only changes, warnings and errors").check();
	expect("usual", await rows.count() === await page.locator("#events li:is(.doubtful, .planned)").count(),
		"notices are shown among the warnings");
	await page.getByLabel("only changes, warnings and errors").uncheck();
}

// By keyboard, while the table is drawn again, and then by a tap on a phone.
async function checkServiceLinks(page) {
	const backends = async () => `${await namesIn(page, "backends")}`;

	await page.getByRole("link", { name: "203.0.113.12:53" }).focus();
	shown.services[2].condition = { name: "outage", grade: "bad", reason: "its row moves" };
	await askAgain(page, 1);
	await page.keyboard.press("Enter");
	expect("usual", await backends() === "dns/dns1,dns/dns2", `dns has ${await backends()}`);
	await page.keyboard.press("Tab");
	await page.keyboard.press("Enter");
	expect("usual", (await namesIn(page, "backends")).length === 11,
		"no way back to all pools");
	await page.setViewportSize({ width: 390, height: 700 });
	await page.getByRole("link", { name: "mail", exact: true }).click();
	await askAgain(page, 1);
	const { y } = await boxOf(page, "#backends");

	expect("usual", await backends() === "mail/mail1,mail/mail2,mail/mail3",
		`mail has ${await backends()}`);
	expect("usual", y >= 0 && y < 100, `a phone shows the backends at ${y}`);
	await takePicture(page, "pool-390");
	await page.getByRole("link", { name: "Show all pools" }).click();
}

// By each column of each table, in both directions.
async function checkSorting(page) {
	const figureOf = text => parseFloat(text) * (text.endsWith("k") ? 1000 : 1);

	await page.setViewportSize({ width: 1600, height: 1000 });
	for (const table of ["services", "backends", "nodes"])
		for (const title of (await titlesOf(page, table)).filter(title => title !== "state"))
			for (const _ of ["first", "second"]) {
				const head = page.locator(`#${table} th`, { has: page.getByText(title, { exact: true }) });

				await head.locator("button").click();
				const sign = { ascending: 1, descending: -1 }[await head.getAttribute("aria-sort")];
				const isNumber = await head.getAttribute("class") === "number";
				const cells = (await page.locator(`#${table} td[data-title="${title}"]`).allTextContents()).filter(Boolean);
				const compare = (a, b) => isNumber ? figureOf(a) - figureOf(b) : a.localeCompare(b, "en", { numeric: true });

				expect("sorting", sign && cells.every((cell, i) => !i || sign * compare(cells[i - 1], cell) <= 0),
					`${table} by ${title} (${sign}): ${cells}`);
			}
}

// Another tab with the same address shows the same.
async function checkAddress(page) {
	const read = async () => JSON.stringify([await namesIn(page, "backends"), await namesIn(page, "nodes"),
		await page.locator("#rates select").inputValue(), await page.locator("#rates input").inputValue()]);

	await page.locator("#rates input").fill("mail");
	await page.locator("#backends th", { hasText: "flows" }).locator("button").dblclick();
	await page.getByRole("link", { name: "203.0.113.11:25/tcp" }).click();
	const before = await read(), address = page.url();

	await page.goBack();
	expect("address", (await namesIn(page, "backends")).length === 11, "going back keeps the pool");
	await page.goto("about:blank");
	await page.goto(address);
	await page.waitForSelector("tbody tr");
	await askAgain(page, 2);
	expect("address", await read() === before && before.includes('["mail/mail3","mail/mail2","mail/mail1"]'),
		`${address} shows ${await read()}, not ${before}`);
	for (const id of ["backends", "clients"]) {
		await page.goto("about:blank");
		await page.goto(`${url}?backends.sort=nonsense&rates=nonsense#${id}`);
		await page.waitForSelector("tbody tr");
		await askAgain(page, 2);
		const { y } = await boxOf(page, `#${id}`);

		expect("address", Math.abs(y) < 30, `#${id} lands ${y} pixels from its section`);
	}
}

// The selected row changes its place and its state, and the table gets further columns.
async function checkSelection(page) {
	const address = page.locator("#backends [data-key='web/web5'] [data-title=address]");
	const selected = () => page.evaluate(() => String(getSelection()));

	await address.dblclick({ position: { x: 15, y: 12 } });
	const text = await selected();

	shown.backends.filter(b => b.pool === "web").forEach(setDown);
	shown.backends[4].unanswered = 7;
	await askAgain(page, 1);
	expect("selection", text.startsWith("192") && await selected() === text, `"${text}" has become "${await selected()}"`);
	expect("selection", await page.locator("#backends .mark.bad").count() === 6, "a selection freezes its table");
	expect("selection", await page.locator("#backends table").evaluate(table => {
		const titles = row => [...row.cells].filter(cell => !cell.hidden).map(cell => cell.dataset.title ?? cell.textContent);

		return [...table.rows].every(row => `${titles(row)}` === `${titles(table.rows[0])}`);
	}), "figures stand under the wrong headers");
	await page.locator("#problems code").last().click();
	shown.status.problems.reverse();
	await askAgain(page, 1);
	expect("selection", await selected() === "lbhost --doctor", `a remedy has become "${await selected()}"`);
}

async function checkBackground(page) {
	const setHidden = hidden => page.evaluate(value => {
		Object.defineProperty(document, "hidden", { value, configurable: true });
		document.dispatchEvent(new Event("visibilitychange"));
	}, hidden);

	await setHidden(true);
	shown.status.condition = { name: "outage", grade: "bad" };
	await askAgain(page, 1);
	expect("background", await page.title() === "outage: lab", `the title is "${await page.title()}"`);
	await setHidden(false);
}

// The server itself answers at first. One of its nodes is dead.
async function checkClients(page) {
	const section = page.locator("#clients");
	const answered = page.waitForResponse("**/api/v1/clients?*");

	expect("clients", !clientRequests, "the nodes count although nobody has asked");
	await section.locator("[name=of]").fill(" 192.0.2.101 ");
	await page.keyboard.press("Enter");
	const answer = await (await answered).json();

	expect("clients", `${answer.backends}` === "web/be1",
		`it has asked for ${answer.backends}`);
	await section.locator("tr", { hasText: /192\.0\.2\.7.*≥1500/ }).waitFor();
	await section.getByText("c: the node is dead").waitFor();
	await page.route("**/api/v1/clients?*",
		route => route.fulfill({ json: makeFlood(answer) }));
	await section.locator("tr", { hasText: /2001:db8.*~1500.*7\.0 %/ }).waitFor();
	await section.getByRole("button", { name: "client" }).dblclick();
	expect("clients", (await namesIn(page, "clients")).join(" ").match(/^2001:\S+ 192\S+ all$/),
		`clients are sorted as ${await namesIn(page, "clients")}`);
	await checkAllLooks(page, "clients");
	await page.evaluate(() => window.scrollTo(0, 0));
	await section.getByText("Paused").waitFor();
	const before = clientRequests;

	await askAgain(page, 2);
	expect("clients", clientRequests === before, "the nodes count although nobody looks");
	await section.getByRole("button", { name: "Stop" }).dispatchEvent("click");
	await section.scrollIntoViewIfNeeded();
	await askAgain(page, 2);
	expect("clients", clientRequests === before, "the nodes count after Stop");
	await page.unroute("**/api/v1/clients?*");
	await section.locator("[name=of]").fill("nobody");
	await page.keyboard.press("Enter");
	await section.getByText("there is no service, pool or backend nobody").waitFor();
	await section.locator("[name=of]").fill("203.0.113.10:80 tcp");
	await page.keyboard.press("Enter");
	await section.locator("tr", { hasText: "192.0.2.7" }).waitFor();
}

const checks = {
	async idle(page) {
		const { nodes, pools } = shown.status;

		await checkColumns(page);
		await askAgain(page, 3); // until the rates of the cluster before are forgotten
		expect("idle", await page.locator("#picture path.share").count() === nodes.length + pools.length,
			"lines from nodes to pools are missing");
		await checkSteadiness(page);
	},

	// By keyboard alone, and by the server itself, whose only pool has no backend left.
	async outage(page) {
		const [state, pool, backend] = await readBackend(page);

		expect("outage", state === "outage" && await page.title() === "outage: fake", `it is headed "${state}"`);
		expect("outage", pool.startsWith("web outage") && pool.includes("be1 down"), `the picture says: ${pool}`);
		expect("outage", /^web\/be1 192\.0\.2\.101 down refused.* 70 s 24 0\/100 /.test(backend), `the table says: ${backend}`);
		await page.locator("#problems").getByText("the node is dead").waitFor();
		await page.locator("#decisions").getByText("web/be2: drain by alice: new disk").waitFor();
		await page.locator("#drops ul").getByText("tunnels to a VIP").first().waitFor();
		await page.getByRole("button", { name: "Show each" }).click();
		await page.locator("#drops li").getByText("[2001:db8::7]:4242 → [2001:db8:a::1]:80 tcp FS").waitFor();
		await page.locator("#drops li").getByText("another lbctl trace has begun").waitFor();
		await page.getByText("It has ended").waitFor();
		await page.locator("[name=client]").focus();
		await page.keyboard.type("192.0.2.7");
		await page.keyboard.press("Tab");
		await page.keyboard.type(await page.locator("#services td").first().innerText());
		await page.keyboard.press("Enter");
		await page.locator(".paths li").getByText("second chance").first().waitFor();
		await page.locator(".paths .hop.bad", { hasText: "web/be1 down" }).first().waitFor();
		expect("outage", !await page.locator(".paths .good").count(), "the path to a dead backend is green");
		await takePicture(page, "explain");
		for (const [client, error] of [["nonsense", "is not a client"], ["2001:db8::7", "has an IPv6 address"]]) {
			await page.locator("[name=client]").fill(client);
			await page.keyboard.press("Enter");
			await page.locator(".paths").getByText(error).waitFor();
		}
	},

	async blind(page) {
		expect("blind", !await page.locator("main .good").count(), "something is green although no daemon answers");
		await page.locator("#services h2", { hasText: "unknown" }).waitFor();
		await page.locator("#decisions", { hasText: "Unknown" }).waitFor();
	},

	// A server that hangs, is gone, or wants a token again must not leave an old state standing as the present one.
	async fine(page) {
		const faults = { "still open": () => null, "has stopped": route => route.abort(),
			"wants a token": route => route.fulfill({ status: 401, json: {} }) };

		for (const [words, fault] of Object.entries(faults)) {
			const held = [];
			const isAsked = new Promise(resolve => page.route("**/api/v1/totals?*", route => {
				held.push(route);
				resolve(fault(route));
			}, { times: 1 }));

			await page.clock.runFor(2000);
			await isAsked;
			if (words !== "has stopped")
				await page.clock.runFor(7500);
			await page.locator("#silence", { hasText: words }).waitFor();
			expect("fine", await page.title() === "no answer: fake", "the title still tells an old state");
			await takePicture(page, "silence");
			if (words === "still open")
				await held[0].fulfill({ json: nextTotals() });
			if (words === "wants a token") {
				await page.locator("#token input").fill("secret");
				await page.keyboard.press("Enter");
			}
			await page.locator("#silence").waitFor({ state: "hidden" });
		}
	},

	async large(page) {
		const rows = page.locator("#backends tbody tr");
		const session = await page.context().newCDPSession(page);
		const measure = async () => (await session.send("Performance.getMetrics")).metrics
			.find(m => m.name === "TaskDuration").value;

		await page.locator("#problems").getByText("lb41").first().waitFor(); // though many backends are down
		await page.locator("#problems").getByText("256 backends. Larger: pool2.").waitFor();
		await session.send("Performance.enable", { timeDomain: "threadTicks" });
		const before = await measure();

		expect("large", await page.locator("#vips-on-nodes tbody tr").first().innerText() ===
			"203.0.113.6\t1/3\tlb6\tlb6, lb2, lb3", "the VIP on few nodes comes first");
		await page.locator("#backends input").fill("be99");
		expect("large", await rows.count() === 11, "the filter of backends");
		await page.locator("#backends input").fill("");
		await page.locator("#backends > button").click();
		expect("large", await rows.count() === 1000, "all backends are shown");
		await askAgain(page, 1);
		const seconds = await measure() - before;

		console.log(`1,000 backends are drawn in ${seconds.toFixed(2)} s of processor time`);
		expect("large", seconds < 2, "that is too slow");
		await page.locator("#backends > button").click();
	},
};

await ask("status"); // the fake nodes have dropped packets from then on
const real = await ask("totals");
const clusters = { outage: real, large: makeLarge(real), blind: makeBlind(real), hostile: makeHostile(real),
	idle: makeIdle(real), fine: makeFine(real) };
const page = await makePage("page");

async function open(cluster) {
	shown = cluster;
	await page.goto(url);
	await page.waitForSelector("tbody tr");
}

await answer(page);
page.on("request", request => clientRequests += request.url().includes("/api/v1/clients"));
await page.clock.install();
await open(makeUsual(real));
await askAgain(page, 3);
await checkPast(page);
await checkEvents(page);
await checkLayouts(page);
await checkServiceLinks(page);
await checkSorting(page);
await checkAddress(page);
await checkSelection(page);
await checkBackground(page);
await checkClients(page);
// One page for all, since a new one costs more than all that is done with it.
await open(real);
for (const [name, cluster] of Object.entries(clusters).filter(([name]) => (process.env.ONLY ?? name) === name)) {
	shown = cluster;
	await askAgain(page, 2);
	await checkAllLooks(page, name);
	await checks[name]?.(page);
}
await end();

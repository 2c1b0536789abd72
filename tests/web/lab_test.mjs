// The status page of a live cluster: what happens is there within seconds, and all parts of the page
// say the same of it. URL shows the lab LAB from its lb1.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { end, expect, makePage, takePicture } from "./browser.mjs";

const patienceS = 30; // a busy machine's
const at = ["--name", process.env.LAB];
const lab = (...words) => execFileSync("integration/lab", [...at, ...words]);
const lbctl = (...words) => lab("exec", "lb1", "lbctl", ...words);
const run = `/run/holdfast-lab-${process.env.LAB}`;
const inRun = script => lab("run", "sh", "-c", `cd ${run} && ${script}`);
const page = await makePage("lab");

async function takePictures(name) {
	for (const width of [390, 1600])
		for (const colorScheme of ["dark", "light"]) {
			await page.setViewportSize({ width, height: 1000 });
			await page.emulateMedia({ colorScheme });
			await takePicture(page, `lab-${name}-${width}-${colorScheme}`, true);
		}
	expect(name, !await page.evaluate(() => document.querySelector("#state").classList.contains("good")) ||
		["well", "applied", "drained-backend-dead"].includes(name), "the top line is green");
}

// Until each part of the page has the text that is meant for it.
async function expectNews(name, happen, texts) {
	await happen();
	const began = Date.now();

	for (const [part, text] of Object.entries(texts))
		await page.locator(part).filter({ hasText: text }).first().waitFor();
	const seconds = (Date.now() - began) / 1000;

	console.log(`${name}: on the page after ${seconds.toFixed(1)} s`);
	expect("lab", seconds < patienceS, `${name}: it took ${seconds} s`);
	await takePictures(name);
}

// Asks again and again, since what it waits for is not on the page.
async function waitUntil(what, isSo) {
	for (const end = Date.now() + 2000 * patienceS; !await isSo();) {
		if (Date.now() > end)
			return expect("lab", false, `${what} did not come`);
		await new Promise(resolve => setTimeout(resolve, 500));
	}
}

const killServer = backend => () => inRun(`kill -9 $(cat ${backend}/responder.pid)`);
// With SYN and FIN.
const sendNonsense = `
import socket, struct
vip = "203.0.113.10"
s = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
ip = struct.pack("!BBHHHBBH4s4s", 69, 0, 40, 1, 0, 64, 6, 0, bytes(4), socket.inet_aton(vip))
s.sendto(ip + struct.pack("!HHIIBBHHH", 9, 80, 1, 0, 80, 3, 99, 0, 0), (vip, 0))`;
const rowOf = name => `#backends tbody tr:has-text("ipip/${name}")`;
const rowOfNode = name => `#nodes tr[data-key=${name}]`;
const setSession = verb => inRun(`birdc -s lb2/bird.ctl ${verb} spine1_v6`);

async function findFreePort() {
	const server = createServer().listen(0, "127.0.0.1");

	await once(server, "listening");
	const { port } = server.address();

	await once(server.close(), "close");
	return port;
}

// As holdfast-web.service runs it, but with a token and TLS.
async function checkReader() {
	const port = await findFreePort(), token = "a token of this test";
	const pid = `${execFileSync("pgrep", ["-nf", `lbctl .* serve --listen ${new URL(process.env.URL).host}`])}`.trim();
	const folder = mkdtempSync("/tmp/holdfast-web-");
	const reader = await makePage("reader");

	writeFileSync(`${folder}/token`, `${token}\n`);
	execFileSync("sh", ["-ec", `cp ${process.env.HF_BUILD}/lbctl/lbctl ${folder}; cd ${folder}
		openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key -out cert 2>/dev/null; chown -R nobody .`]);
	const server = spawn("nsenter", ["--target", pid, "--mount", "setpriv", "--reuid", "nobody", "--regid", "holdfast",
		"--clear-groups", `${folder}/lbctl`, "--instance", "hf-lb1", "serve", "--listen", `127.0.0.1:${port}`,
		"--token-file", `${folder}/token`, "--tls-cert", `${folder}/cert`, "--tls-key", `${folder}/key`], { stdio: "inherit" });

	try {
		await waitUntil("the second server", () => reader.goto(`https://127.0.0.1:${port}/`).catch(() => null));
		for (const [typed, words] of [["another token", "refused the last token"], [` ${token} `, "Nothing is wrong"]]) {
			await reader.locator("#token input").fill(typed);
			await reader.keyboard.press("Enter");
			await reader.getByText(words).waitFor();
		}
		await reader.locator("#changes li", { hasText: "apply by carol" }).waitFor();
		await reader.locator("#events li", { hasText: "by dave" }).waitFor();
		for (const part of ["#drops", "#clients"]) {
			await reader.locator(part).getByText("only if root runs").waitFor();
			expect("reader", !await reader.locator(`${part} button:visible`).count(), `${part} offers what can't work`);
		}
		await takePicture(reader, "lab-reader", true);
		server.kill();
		await reader.getByText("The data below is that old").waitFor();
	} finally {
		server.kill();
		rmSync(folder, { recursive: true });
		await reader.close();
	}
}

async function checkManyBackends() {
	const backends = [...Array(500).keys()].map(i => `{name: m${i}, address: 10.77.${i >> 7}.${1 + i % 128}, weight: ${1 + i % 200}}`);
	const rows = page.locator("#backends tbody tr");

	inRun(`sed -e '/^services:/a\\    - {address: 203.0.113.99, port: 80, protocol: tcp, pool: many}' \
		-e '/^pools:/a\\    - {name: many, backends: [${backends.join(", ")}]}' lb1/holdfast.yaml >edited.yaml`);
	lbctl("apply", `${run}/edited.yaml`, "--allow-outage", "--force");
	await page.goto(`${process.env.URL}?services=many`);
	await page.getByRole("link", { name: "203.0.113.99:80/tcp" }).click();
	await page.getByRole("button", { name: "Show 488 more" }).click();
	await page.locator("#backends").getByRole("button", { name: "address" }).dblclick();
	expect("many", await rows.count() === 500 && await rows.first().getAttribute("data-key") === "many/m499",
		"500 backends are not sorted by their addresses");
	await page.locator("#backends input").fill("10.77.3.116");
	expect("many", await rows.count() === 1, "an address finds no backend among 500");
}

// It ends with the lab.
spawn("integration/lab", [...at, "exec", "client1", "flowload", "-c", "50", "-s", "600", "203.0.113.10:80"],
	{ stdio: "ignore", detached: true }).unref();
inRun("sed -i 's/^      last_chance:.*/&\\n      check: {type: tcp, interval: 1}/' lb*/holdfast.yaml");
lab("reload");
await page.goto(process.env.URL);
await page.locator("#rates .legend li", { hasText: /^lb\d *[1-9]/ }).nth(1).waitFor();
await waitUntil("a past", async () => {
	const { nodes } = await (await fetch(`${process.env.URL}api/v1/past`)).json();

	return nodes.every(node => node.past?.[0].packets.length > 2);
});
const reloaded = Date.now();

await page.reload();
await waitUntil("the past on the page", async () => {
	const [, seconds] = (await page.locator(".plot").getAttribute("aria-label")).match(/(\d+) s/) ?? [];

	return seconds > 20 + (Date.now() - reloaded) / 1000;
});
await expectNews("well", () => null, { "#state": "fine", "#picture": "2 up" });
await expectNews("applied", () => {
	inRun("sed 's/interval: 1}/interval: 1, rise: 1}/' lb1/holdfast.yaml >edited.yaml");
	lbctl("apply", `${run}/edited.yaml`, "--by", "carol");
}, { "#changes li": /apply by carol.*rise/, "#events li": /change configuration applied, by carol: .*rise/ });
await expectNews("service-drained", () => lbctl("drain", "service", "203.0.113.10", "--by", "dave", "--reason", "new site"), {
	"#decisions li": /203.0.113.10 is drained by dave: new site.*lbctl undrain service 203.0.113.10/,
	"#events li": "change 203.0.113.10 drained, by dave: new site",
});
lbctl("undrain", "service", "203.0.113.10");
for (const author of ["carol", "dave"])
	expect("lab", `${lbctl("events", "--since", "1h")}`.split(author).length === 2, `the change by ${author} is not one line`);
expect("lab", !await page.locator("#events li", { hasText: /reloaded|epoch/ }).count(), "events have routine messages");
await checkReader();
await expectNews("session-down", () => setSession("disable"), {
	"#problems li": /lb2.*session spine1_v6/, "#picture": /spine1\s*partly up/, [rowOfNode("lb2")]: "degraded",
});
setSession("enable");
await expectNews("node-drained", () => lbctl("drain", "node", "lb2", "--timeout", "0",
	"--by", "alice", "--reason", "new kernel"), {
	"#problems li": /lb2.*drained by alice \d+ s ago: new kernel/,
	"#decisions": "lbctl undrain node lb2",
});
lbctl("undrain", "node", "lb2");
lbctl("drain", "backend", "ipip/be1");
await expectNews("drained-backend-dead", killServer("be1"), { [rowOf("be1")]: "drained, down" });
lbctl("undrain", "backend", "ipip/be1");
await expectNews("backend-dead", () => null, {
	"#state": "degraded", "#problems li": "be1 is down", "#picture": "be1 down", [rowOf("be1")]: /down.*refused/,
});
await page.getByRole("button", { name: "Show each" }).click();
await waitUntil("a drop", () => {
	lab("exec", "client1", "/usr/bin/python3", "-c", sendNonsense);
	return page.locator("#drops ol", { hasText: "invalid TCP flags" }).count();
});
await page.locator("#drops ul", { hasText: "invalid TCP flags" }).waitFor();
await expectNews("node-dead", () => inRun("kill -9 $(cat lb2/syncd.pid lb2/lbnode.pid)"), {
	"#state": "degraded", "#problems li": /lb2.*the node is dead/, "#picture": /lb2\s*dead/,
});
await page.locator(`${rowOf("be2")} [data-title=address]`).dblclick({ position: { x: 15, y: 12 } });
await expectNews("no-backend", killServer("be2"), {
	"#state": "outage", "#picture": /ipip\s*outage/, [rowOf("be2")]: /down/, "#services tbody tr": "outage",
});
expect("lab", (await page.evaluate(() => String(getSelection()))).trim() === "2001:db8:be:2::1", "the selection is lost");
await expectNews("explained", () => page.goto(`${process.env.URL}?client=192.0.2.7&vip=203.0.113.10:80/tcp&explain=1#explain`),
	{ "#explain .hop.bad": /ipip\/be\d down/, "#explain p": /pool ipip: outage/ });
await checkManyBackends();
await end();

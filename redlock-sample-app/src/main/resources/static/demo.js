// Renders the page from a stream of server-sent events. Buttons send requests whose results arrive through the stream.

import { drawChart } from "./chart.js";
import { button, byId, duration, element, renderList, post, seconds, setAttribute, setText, setEnabled } from "./page.js";

const NODE_STATES = {
	UP: { text: "Up", kind: "good", symbol: "●" },
	DEGRADED: { text: "Degraded", kind: "warning", symbol: "▲" },
	DOWN: { text: "Down", kind: "bad", symbol: "■" }
};

const STEP_STATES = { PENDING: "Pending", RUNNING: "Running", DONE: "Done", REJECTED: "Rejected", FAILED: "Failed" };

const MAX_LOCKS = 12;

let state = null;

// ---- Header

const availableNodes = (instance) => instance.nodes.filter((node) => node.state !== "DOWN").length;

function renderHeader() {
	const local = state.instances.find((each) => each.id === state.id) || state.instances[0];
	const margin = availableNodes(local) - local.quorum;
	const pill = byId("quorum");
	const kind = margin < 0 ? "bad" : (availableNodes(local) < local.nodes.length ? "warning" : "good");
	pill.className = "pill " + kind;
	setText(pill, availableNodes(local) + " of " + local.nodes.length + " nodes available"
		+ (margin < 0 ? " (quorum lost)" : " (quorum: " + local.quorum + ")"));
	renderList(byId("instances"), state.instances, (each) => each.id, createInstance, (item, each) => {
		item.classList.toggle("current", each.id === state.id);
		item.querySelector(".leader").hidden = !each.leader;
	});
	byId("in-memory").hidden = !local.inMemory;
	renderNotice(state.databaseAvailable ? "" : "The database is unavailable. Sales, events, and other instances are not being updated.");
	return local;
}

function createInstance(each) {
	const item = element("li");
	if (each.id === state.id) {
		item.append(element("span", "", each.name + " (this instance)"));
	}
	else {
		const link = element("a", "", each.name);
		link.href = location.protocol + "//" + location.hostname + ":" + each.port + "/";
		item.append(link);
	}
	item.append(element("strong", "leader", " ★ leader"));
	return item;
}

function renderNotice(text) {
	const notice = byId("notice");
	setText(notice, text);
	notice.hidden = !text;
}

// ---- Nodes

function renderNodes(local) {
	const owner = state.instances.find((each) => Object.keys(each.servers).length > 0);
	renderList(byId("nodes"), local.nodes, (node) => node.name, createNode, (item, node) => {
		updateNode(item, node, owner);
	});
	setText(byId("nodes-hint"), describeNodes(local, owner));
}

function describeNodes(local, owner) {
	if (local.inMemory) {
		return "The nodes are simulated in memory, so there are no servers to pause or kill.";
	}
	if (owner === local) {
		return "A lock is acquired when a majority of these independent servers grant it. Use the buttons to simulate failures.";
	}
	return "Node status as seen by this instance."
		+ (owner ? " To simulate failures, open the instance that started the servers." : "");
}

function createNode(node) {
	const item = element("li", "node");
	item.innerHTML = "<div class='node-head'><h3></h3><span class='badge'></span></div><dl><div><dt>Round trip</dt><dd></dd>"
		+ "</div><div><dt>Server</dt><dd></dd></div><div><dt></dt><dd></dd></div></dl><p class='error'></p>";
	item.querySelector("h3").textContent = node.name;
	const buttons = element("div", "buttons");
	buttons.setAttribute("role", "group");
	buttons.setAttribute("aria-label", "Actions for " + node.name);
	const addAction = (action, text) => {
		const created = button(text, () => post("nodes/" + node.name + "/" + created.dataset.action, {},
			created.textContent + " requested for " + node.name));
		created.dataset.action = action;
		buttons.append(created);
	};
	addAction("pause", "Pause");
	addAction("kill", "Kill");
	addAction("restart", "Restart");
	addAction("flush", "Flush");
	item.append(buttons);
	return item;
}

function updateNode(item, node, owner) {
	const style = NODE_STATES[node.state];
	item.className = "node " + style.kind;
	const badge = item.querySelector(".badge");
	badge.className = "badge " + style.kind;
	setText(badge, style.symbol + " " + style.text);
	const [roundTrip, server, since] = item.querySelectorAll("dd");
	setText(roundTrip, node.roundTripMicros === null || node.state === "DOWN" ? "–"
		: (node.roundTripMicros / 1000).toFixed(node.roundTripMicros < 10000 ? 2 : 0) + " ms");
	const process = owner ? owner.servers[node.name] : undefined;
	setText(server, (node.server || "unknown") + (process && process !== "RUNNING" ? ", " + process.toLowerCase() : ""));
	setText(item.querySelectorAll("dt")[2], node.state === "DOWN" ? "Down for" : "Up for");
	setText(since, duration(node.timeInStateMillis) + describeDisagreement(node.name));
	setText(item.querySelector(".error"), (node.error || "").replace(/^([\w.$]+(Exception|Error): )+/, ""));
	updateButtons(item.querySelector(".buttons"), process, owner);
}

/** List the instances that report the node as down, unless all instances agree. */
function describeDisagreement(name) {
	const down = state.instances.filter((each) => each.nodes.some((node) => node.name === name && node.state === "DOWN"));
	return down.length > 0 && down.length < state.instances.length
		? " (down for " + down.map((each) => each.name).join(", ") + ")" : "";
}

function updateButtons(buttons, process, owner) {
	buttons.hidden = !owner || owner.id !== state.id;
	const [pause, kill, restart, flush] = buttons.children;
	pause.dataset.action = process === "PAUSED" ? "resume" : "pause";
	setText(pause, process === "PAUSED" ? "Resume" : "Pause");
	setText(restart, process === "STOPPED" ? "Start" : "Restart");
	setEnabled(pause, process !== "STOPPED");
	setEnabled(kill, process !== "STOPPED");
	setEnabled(restart, true);
	setEnabled(flush, process === "RUNNING");
}

// ---- Locks

/** Combine the locks found in Redis with the callers that are waiting on this instance. */
function collectLocks({ held, localWaiters }) {
	const locks = new Map(Object.keys(localWaiters).map((resource) => [resource, { resource, queued: 0 }]));
	(held || []).forEach((lock) => locks.set(lock.resource, lock));
	return Array.from(locks.values(), (lock) => ({ ...lock, localWaiters: localWaiters[lock.resource] || 0 }))
		.sort((a, b) => a.resource < b.resource ? -1 : 1);
}

function renderLocks() {
	const locks = collectLocks(state.locks);
	byId("locks-error").hidden = Boolean(state.locks.held);
	byId("locks-empty").hidden = locks.length > 0 || !state.locks.held;
	renderList(byId("locks"), locks.slice(0, MAX_LOCKS), (lock) => lock.resource, createLock, updateLock);
}

function createLock(lock) {
	const item = element("li", "lock");
	item.innerHTML = "<div class='lock-head'><h3></h3><span class='remaining'></span></div><div class='bar' role='meter'"
		+ " aria-valuemin='0'><div></div></div><p class='holder'></p><p class='waiting'></p>";
	item.querySelector("h3").textContent = lock.resource;
	item.querySelector(".bar").setAttribute("aria-label", "Remaining TTL of " + lock.resource);
	return item;
}

function updateLock(item, lock) {
	const remaining = lock.remainingMillis || 0;
	// Redis reports only the remaining TTL, so the bar is scaled to the highest value observed.
	const bar = item.querySelector(".bar");
	const max = Math.max(1, remaining, Number(bar.getAttribute("aria-valuemax")));
	const fill = bar.firstElementChild;
	fill.classList.toggle("jump", remaining > Number(bar.getAttribute("aria-valuenow")));
	fill.classList.toggle("low", remaining / max < 0.35);
	fill.style.transform = "scaleX(" + (remaining / max).toFixed(3) + ")";
	setAttribute(bar, "aria-valuemax", max);
	setAttribute(bar, "aria-valuenow", remaining);
	setAttribute(bar, "aria-valuetext", seconds(remaining));
	setText(item.querySelector(".remaining"), remaining > 0 ? "TTL " + seconds(remaining) : "");
	setText(item.querySelector(".holder"), lock.owners
		? "Held by " + (lock.owners.join(", ") || "an unknown client") : "Waiting to be acquired");
	setText(item.querySelector(".waiting"), [
		lock.localWaiters > 0 && lock.localWaiters + " waiting on this instance",
		lock.queued > 0 && lock.queued + " queued in Redis"
	].filter(Boolean).join(" · "));
}

// ---- Sale

const STATISTICS = [
	["Recorded available seats", (sale) => sale.available],
	["Tickets sold", (sale) => sale.sold],
	["Oversold", (sale) => sale.oversold],
	["Tickets per second", (sale) => (sale.sold * 1000 / Math.max(1, sale.elapsedMillis)).toFixed(1)],
	["Stale writes rejected", (sale) => sale.locked ? sale.rejected : "–"],
	["Sold-out responses", (sale) => sale.soldOut],
	["Failed purchases", (sale) => sale.locked ? sale.failed : "–"]
];

function renderSale() {
	const { locked, unlocked } = state.sales;
	renderList(byId("statistics"), STATISTICS, ([name]) => name, ([name]) => {
		const row = element("tr");
		const head = element("th", "", name);
		head.scope = "row";
		row.append(head, element("td"), element("td"));
		return row;
	}, (row, [name, value]) => {
		[locked, unlocked].forEach((sale, index) => {
			const cell = row.children[index + 1];
			setText(cell, sale ? String(value(sale)) : "–");
			cell.classList.toggle("oversold", Boolean(sale) && sale.oversold > 0 && name === "Oversold");
		});
	});
	const current = [locked, unlocked].filter(Boolean).sort((a, b) => b.id - a.id)[0];
	const running = Boolean(current && current.running);
	setEnabled(byId("sale-locked"), !running);
	setEnabled(byId("sale-unlocked"), !running);
	renderResult(current);
	drawChart(locked, unlocked);
}

function renderResult(sale) {
	const result = byId("result");
	result.className = "result"
		+ (!sale || sale.running ? "" : sale.oversold > 0 ? " bad" : sale.failed > 0 ? " warning" : " good");
	// This result stays on the page if a later sale with the lock is rejected.
	const label = sale && !sale.locked ? "Without the lock: " : "";
	if (!sale) {
		setText(result, "No sale has been run yet.");
	}
	else if (sale.running) {
		setText(result, "Selling " + (sale.locked ? "with" : "without") + " the lock to " + sale.buyers + " buyers…");
	}
	else if (sale.oversold > 0) {
		setText(result, label + sale.sold + " tickets sold for " + sale.capacity + " seats: " + sale.oversold + " oversold.");
	}
	else if (sale.noQuorum > 0) {
		setText(result, sale.sold + " of " + sale.capacity + " seats sold. Nothing was oversold, but " + sale.noQuorum
			+ " purchases failed for lack of a quorum.");
	}
	else {
		setText(result, label + sale.sold + " of " + sale.capacity + " seats sold with no overselling.");
	}
}

// ---- Fencing

function renderFencing() {
	const progress = state.instances.map((each) => each.fencing).sort((a, b) => b.started - a.started)[0];
	setEnabled(byId("fencing-start"), !progress.running);
	setText(byId("fencing-start"), progress.running ? "Running…" : "Simulate a paused client");
	renderList(byId("steps"), progress.steps.map((step, index) => ({ index, ...step })),
		(step) => progress.started + "/" + step.index, createStep, updateStep);
}

function createStep(step) {
	const item = element("li");
	const head = element("div", "step-head");
	head.append(element("strong", "", step.title), element("span", "step-state"));
	item.append(head, element("p", ""));
	return item;
}

function updateStep(item, step) {
	const kind = step.state.toLowerCase();
	if (item.className !== kind) {
		item.className = kind;
	}
	if (step.state === "RUNNING") {
		setAttribute(item, "aria-current", "step");
	}
	else {
		item.removeAttribute("aria-current");
	}
	setText(item.querySelector(".step-state"), STEP_STATES[step.state]);
	setText(item.querySelector("p"), step.text);
}

// ---- Log

const timeFormat = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit", second: "2-digit", hour12: false });

function renderLog(events) {
	byId("log-empty").hidden = events.length > 0;
	byId("log").hidden = events.length === 0;
	renderList(byId("log"), events, (event) => event.id, (event) => {
		const item = element("li", event.level.toLowerCase());
		const time = element("time", "", timeFormat.format(event.at));
		time.dateTime = new Date(event.at).toISOString();
		item.append(time, element("span", "instance", event.instance), element("span", "text", event.text));
		return item;
	});
}

// ---- Initialization

function render() {
	const local = renderHeader();
	renderNodes(local);
	renderLocks();
	renderSale();
	renderFencing();
}

function connect() {
	const stream = new EventSource("demo/stream");
	stream.addEventListener("state", (event) => {
		const received = JSON.parse(event.data);
		if (received.instances.length === 0) {
			// No instance has reported its nodes yet, so there is nothing to show.
			return;
		}
		state = received;
		document.body.classList.add("live");
		render();
	});
	stream.addEventListener("log", (event) => renderLog(JSON.parse(event.data)));
	stream.addEventListener("error", () => {
		document.body.classList.remove("live");
		const pill = byId("quorum");
		pill.className = "pill bad";
		setText(pill, "Disconnected");
		renderNotice(stream.readyState === EventSource.CLOSED
			? "The demo is disabled because this instance uses external servers. The REST API is available at /shows."
			: "The connection to the application was lost. Reconnecting…");
	});
}

function onClick(id, action) {
	byId(id).addEventListener("click", () => {
		if (byId(id).getAttribute("aria-disabled") !== "true") {
			action();
		}
	});
}

onClick("sale-locked", () => post("sales", { locked: true, buyers: 200 }, "Started a sale with the lock"));
onClick("sale-unlocked", () => post("sales", { locked: false, buyers: 200 }, "Started a sale without the lock"));
onClick("fencing-start", () => post("fencing", {}, "Started the fencing scenario"));
byId("hold").addEventListener("submit", (event) => {
	event.preventDefault();
	const resource = byId("hold-resource").value;
	post("locks", { resource, seconds: byId("hold-seconds").value }, "Requested a lock on " + resource);
});
window.addEventListener("resize", () => state && renderSale());
drawChart(undefined, undefined);
connect();

// Renders the page from the state that it polls. Buttons send requests whose results arrive with a later state.

import { button, byId, duration, element, onClick, renderList, post, seconds, setAttribute, setText, setEnabled } from "./page.js";
import { renderSales } from "./sale.js";
import { restoreScrollPosition } from "./scroll.js";

const NODE_STATES = {
	UP: { text: "Up", kind: "good", symbol: "●" },
	DEGRADED: { text: "Degraded", kind: "warning", symbol: "▲" },
	DOWN: { text: "Down", kind: "bad", symbol: "■" }
};

const STEP_STATES = { PENDING: "Pending", RUNNING: "Running", DONE: "Done", REJECTED: "Rejected", FAILED: "Failed" };

const DATABASE_NOTICES = {
	AVAILABLE: "",
	WAITING: "Waiting for the database…",
	UNAVAILABLE: "The database, which runs in the first instance, is unavailable. Sales, events, and other instances cannot be shown."
};

const MAX_LOCKS = 12;

const POLL_MILLIS = 200;

const RETRY_MILLIS = 2000;

const STATE_TIMEOUT_MILLIS = 5000;

let state = null;

// ---- Header

const availableNodes = (instance) => instance.nodes.filter((node) => node.state !== "DOWN").length;

/** Return the color and the text of the quorum status. */
function describeQuorum(local) {
	const available = availableNodes(local);
	const ofAll = " of " + local.nodes.length + " nodes";
	if (available < local.quorum) {
		return ["bad", available + ofAll + " available (quorum lost)"];
	}
	if (state.pause) {
		return ["bad", "Locking is paused"];
	}
	const granting = available - local.nodes.filter((node) => node.restarted).length;
	return [granting < local.nodes.length ? "warning" : "good",
		granting + ofAll + (granting < available ? " grant locks" : " available") + " (quorum: " + local.quorum + ")"];
}

/** The countdown has its own element, so that a screen reader does not announce each second. */
function renderQuorum(kind, text, countdown = "") {
	const pill = byId("quorum");
	pill.className = "pill " + kind;
	setText(pill.firstElementChild, text);
	setText(pill.lastElementChild, countdown);
}

function renderHeader() {
	const local = state.instances.find((each) => each.id === state.id);
	renderQuorum(...describeQuorum(local), state.pause ? " " + state.pause.remaining : "");
	renderList(byId("instances"), state.instances, (each) => each.id, createInstance, (item, each) => {
		item.classList.toggle("current", each.id === state.id);
		item.querySelector(".leader").hidden = !each.leader;
	});
	byId("in-memory").hidden = !local.inMemory;
	renderNotice(DATABASE_NOTICES[state.database]);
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
		return "Simulate a failure: Pause freezes a server, Kill ends its process, Restart keeps its data, and Flush deletes"
			+ " its data, including the locks.";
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

function renderLocks(local) {
	const locks = collectLocks(state.locks);
	setText(byId("locks-error"), availableNodes(local) < local.quorum
		? "Locks cannot be listed until a quorum of nodes is available." : "Waiting for the list of locks…");
	byId("locks-error").hidden = Boolean(state.locks.held);
	byId("locks-empty").hidden = locks.length > 0 || !state.locks.held;
	setText(byId("locks-more"), locks.length > MAX_LOCKS ? "Only the first " + MAX_LOCKS + " locks are shown." : "");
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

// ---- Fencing

function renderFencing({ running, steps, refusal }, known) {
	setText(byId("fencing-refusal"), refusal ?? "");
	setEnabled(byId("fencing-start"), known && !running);
	setText(byId("fencing-start"), running ? "Running…" : "Simulate a paused client");
	renderList(byId("steps"), steps, (step) => step.title, createStep, updateStep);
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

function renderLog(events, known) {
	byId("log-empty").hidden = events.length > 0 || !known;
	byId("log").hidden = events.length === 0;
	// The IDs begin again when the database restarts.
	renderList(byId("log"), events, (event) => event.at + "/" + event.id, (event) => {
		const item = element("li", event.level.toLowerCase());
		const time = element("time", "", timeFormat.format(event.at));
		time.dateTime = new Date(event.at).toISOString();
		item.append(time, element("span", "instance", event.instance), element("span", "text", event.text));
		return item;
	});
}

// ---- Initialization

function render() {
	document.body.classList.add("live");
	const local = renderHeader();
	const known = state.database === "AVAILABLE";
	renderNodes(local);
	renderLocks(local);
	renderSales(state.sales, known);
	renderFencing(state.fencing, known);
	renderLog(state.events, known);
	restoreScrollPosition();
}

/** Remove everything that the page can no longer know to be true. */
function renderDisconnected(reason) {
	state = null;
	document.body.classList.remove("live");
	renderQuorum("bad", "Disconnected");
	renderNotice(reason);
	setText(byId("nodes-hint"), "The state of the nodes is unknown.");
	["instances", "nodes", "locks", "locks-more"].forEach((id) => byId(id).replaceChildren());
	["locks-error", "locks-empty"].forEach((id) => byId(id).hidden = true);
	renderSales([], false);
	renderFencing({ running: false, steps: [] }, false);
	renderLog([], false);
}

/** Return the current state, or the reason why it is unknown. */
async function fetchState() {
	try {
		const response = await fetch("demo/state", { cache: "no-store", signal: AbortSignal.timeout(STATE_TIMEOUT_MILLIS) });
		if (response.ok) {
			return { current: await response.json() };
		}
		return { failure: response.status === 404
			? "The demo is disabled, which is the default with external servers. The REST API is available at /shows."
			: "Failed to read the state of the application (HTTP " + response.status + "). Retrying…" };
	}
	catch (error) {
		return { failure: error.name === "TimeoutError"
			? "The application is not responding." : "The connection to the application was lost. Reconnecting…" };
	}
}

async function poll() {
	const { current, failure } = await fetchState();
	setTimeout(poll, failure ? RETRY_MILLIS : POLL_MILLIS);
	if (failure) {
		renderDisconnected(failure);
	}
	else {
		state = current;
		render();
	}
}

onClick(byId("sale-locked"), () => post("sales", { locked: true, buyers: 200 }, "Started a sale with the lock"));
onClick(byId("sale-unlocked"), () => post("sales", { locked: false, buyers: 200 }, "Started a sale without the lock"));
onClick(byId("fencing-start"), () => post("fencing", {}, "Started the fencing scenario"));
byId("hold").addEventListener("submit", (event) => {
	event.preventDefault();
	const resource = byId("hold-resource").value;
	post("locks", { resource, seconds: byId("hold-seconds").value }, "Requested a lock on " + resource);
});
window.addEventListener("resize", () => state && render());
renderSales([], false);
poll();

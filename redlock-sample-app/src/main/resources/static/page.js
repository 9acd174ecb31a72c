// DOM, formatting, and HTTP helpers.

export const byId = (id) => document.getElementById(id);

export function element(tag, className, text) {
	const created = document.createElement(tag);
	if (className) {
		created.className = className;
	}
	if (text !== undefined) {
		created.textContent = text;
	}
	return created;
}

export function setText(target, text) {
	if (target.textContent !== text) {
		target.textContent = text;
	}
}

export function setAttribute(target, name, value) {
	if (target.getAttribute(name) !== String(value)) {
		target.setAttribute(name, value);
	}
}

/** Render one child per item. Existing elements are reused to preserve focus and avoid repeated screen reader output. */
export function renderList(parent, items, keyOf, create, update) {
	const existing = new Map(Array.from(parent.children, (child) => [child.dataset.key, child]));
	let next = parent.firstElementChild;
	for (const item of items) {
		const key = String(keyOf(item));
		let child = existing.get(key);
		if (child) {
			existing.delete(key);
		}
		else {
			child = create(item);
			child.dataset.key = key;
		}
		if (child === next) {
			next = next.nextElementSibling;
		}
		else {
			parent.insertBefore(child, next);
		}
		if (update) {
			update(child, item);
		}
	}
	existing.forEach((child) => child.remove());
}

export function button(text, action) {
	const created = element("button", "", text);
	created.type = "button";
	onClick(created, action);
	return created;
}

const DOUBLE_CLICK_MILLIS = 600;

const busy = new WeakSet();

/** Run an action on a click. The button is disabled until the result can have arrived, so a double click counts once. */
export function onClick(target, action) {
	target.addEventListener("click", async () => {
		if (target.getAttribute("aria-disabled") !== "true") {
			busy.add(target);
			setEnabled(target, false);
			await action();
			setTimeout(() => busy.delete(target), DOUBLE_CLICK_MILLIS);
		}
	});
}

/** Set aria-disabled rather than disabled so that the button keeps the keyboard focus. */
export function setEnabled(target, enabled) {
	setAttribute(target, "aria-disabled", !enabled || busy.has(target));
}

export const seconds = (millis) => (millis / 1000).toFixed(1) + " s";

export function duration(millis) {
	const totalSeconds = Math.floor(millis / 1000);
	if (totalSeconds < 60) {
		return totalSeconds + " s";
	}
	return totalSeconds < 3600 ? Math.floor(totalSeconds / 60) + " min" : Math.floor(totalSeconds / 3600) + " h";
}

let toastTimer = 0;

export function showToast(text, isError) {
	const toast = byId("toast");
	toast.textContent = text;
	toast.classList.toggle("bad", Boolean(isError));
	toast.classList.add("shown");
	clearTimeout(toastTimer);
	toastTimer = setTimeout(() => toast.classList.remove("shown"), isError ? 8000 : 3000);
}

const ACTION_TIMEOUT_MILLIS = 10000;

export async function post(path, parameters, successMessage) {
	try {
		const response = await fetch("demo/" + path,
			{ method: "POST", body: new URLSearchParams(parameters), signal: AbortSignal.timeout(ACTION_TIMEOUT_MILLIS) });
		if (response.ok) {
			showToast(successMessage);
			return;
		}
		const problem = await response.json().catch(() => ({}));
		showToast(problem.detail || "Request failed (HTTP " + response.status + ")", true);
	}
	catch (error) {
		showToast(error.name === "TimeoutError"
			? "The application did not respond within " + duration(ACTION_TIMEOUT_MILLIS) + ". The request may still take effect."
			: "Failed to connect to the application", true);
	}
}

// Keeps the scroll position across a reload. The browser would restore the position while the panels are still empty,
// and the page would then jump when the first state fills them.

const STORAGE_KEY = "scroll-position";

/** Return the session storage, or null if the browser blocks it. */
function findStorage() {
	try {
		return window.sessionStorage;
	}
	catch (error) {
		return null;
	}
}

const storage = findStorage();

const returning = ["reload", "back_forward"].includes(performance.getEntriesByType("navigation")[0]?.type);

let pendingPosition = returning ? Number(storage?.getItem(STORAGE_KEY)) : 0;

if (storage) {
	history.scrollRestoration = "manual";
	storage.setItem(STORAGE_KEY, pendingPosition);
	window.addEventListener("scroll", () => {
		// A page that is not live has empty panels, so its position does not apply to the full page.
		if (document.body.classList.contains("live")) {
			storage.setItem(STORAGE_KEY, scrollY);
		}
	});
}

/** Scroll to the stored position, unless the user has already scrolled. Only the first call has an effect. */
export function restoreScrollPosition() {
	if (pendingPosition > 0 && scrollY === 0) {
		scrollTo(0, pendingPosition);
	}
	pendingPosition = 0;
}

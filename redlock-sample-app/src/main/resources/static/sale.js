// Renders the result line, the statistics, and the chart from the stored sales.

import { drawChart } from "./chart.js";
import { byId, element, renderList, setEnabled, setText } from "./page.js";

const RESULT_KINDS = { INFO: "", SUCCESS: "good", WARNING: "warning", ERROR: "bad" };

const FAILURES = ["WAIT_TIMED_OUT", "NO_QUORUM", "LOCKING_PAUSED", "FAILED"];

const count = (sale, outcome) => sale.outcomes[outcome] || 0;

/** Return the name and the value function of each row. */
function statistics(sales) {
	const instances = [...new Set(sales.flatMap((sale) => Object.keys(sale.soldByInstance)))].sort();
	return [
		["Recorded available seats", (sale) => sale.show.available],
		["Tickets sold", (sale) => sale.show.sold],
		...(instances.length > 1 ? instances : []).map((name) => ["Sold by " + name, (sale) => sale.soldByInstance[name] ?? "–"]),
		["Oversold", (sale) => sale.oversold],
		["Tickets per second", (sale) => (sale.show.sold * 1000 / Math.max(1, sale.elapsedMillis)).toFixed(1)],
		["Stale writes rejected", (sale) => sale.locked ? count(sale, "REJECTED") : "–"],
		["Sold-out responses", (sale) => count(sale, "SOLD_OUT")],
		["Failed purchases", (sale) => FAILURES.reduce((sum, outcome) => sum + count(sale, outcome), 0)],
		["Buyers not served", (sale) => count(sale, "ABANDONED")]
	];
}

function createRow([name]) {
	const row = element("tr");
	const head = element("th", "", name);
	head.scope = "row";
	row.append(head, element("td"), element("td"));
	return row;
}

/** Render the sales, of which the first is the newest. If the stored state is not known, the list is empty. */
export function renderSales(views, known) {
	const sales = views.filter((view) => !view.sale.refusal).map((view) => ({ ...view, locked: view.sale.locked }));
	renderList(byId("statistics"), statistics(sales), ([name]) => name, createRow, (row, [name, value]) => {
		[true, false].forEach((locked, index) => {
			const sale = sales.find((each) => each.locked === locked);
			const cell = row.children[index + 1];
			setText(cell, sale ? String(value(sale)) : "–");
			cell.classList.toggle("oversold", name === "Oversold" && sale?.oversold > 0);
		});
	});
	setText(byId("sale-refusal"), views[0]?.sale.refusal ? views[0].result.text : "");
	const result = sales[0]?.result ?? { level: "INFO", text: known ? "No sale has been run yet." : "The state of the sale is unknown." };
	byId("result").className = "result " + RESULT_KINDS[result.level];
	setText(byId("result"), result.text);
	const canStart = known && !views.some((view) => view.sale.running);
	setEnabled(byId("sale-locked"), canStart);
	setEnabled(byId("sale-unlocked"), canStart);
	drawChart(sales);
}

// Line chart of tickets sold over time, with and without the lock.

import { byId, seconds, setAttribute } from "./page.js";

const SVG = "http://www.w3.org/2000/svg";

function svgElement(name, attributes, text) {
	const created = document.createElementNS(SVG, name);
	Object.entries(attributes).forEach(([key, value]) => created.setAttribute(key, value));
	if (text !== undefined) {
		created.textContent = text;
	}
	return created;
}

let renderedKey = "";

export function drawChart(sales) {
	const chart = byId("chart");
	const width = Math.max(240, chart.clientWidth);
	const key = width + " " + sales.map((sale) => sale.show.name + "/" + sale.show.sold + "/" + sale.elapsedMillis).join(" ");
	if (key === renderedKey) {
		return;
	}
	renderedKey = key;
	const height = 220;
	const margin = { left: 34, right: 12, top: 14, bottom: 24 };
	const capacity = sales.length > 0 ? sales[0].show.capacity : 100;
	const maxMillis = Math.max(4000, ...sales.map((sale) => sale.elapsedMillis));
	const maxTickets = Math.max(capacity * 1.25, ...sales.map((sale) => sale.show.sold * 1.08));
	const x = (millis) => margin.left + (width - margin.left - margin.right) * millis / maxMillis;
	const y = (tickets) => height - margin.bottom - (height - margin.top - margin.bottom) * tickets / maxTickets;
	const svg = svgElement("svg", { viewBox: "0 0 " + width + " " + height, width, height, "aria-hidden": "true" });
	svg.append(svgElement("rect", { class: "oversold", x: margin.left, y: y(maxTickets), width: width - margin.left - margin.right,
		height: y(capacity) - y(maxTickets) }));
	for (let tickets = 0; tickets <= maxTickets; tickets += 50) {
		svg.append(svgElement("line", { class: "grid", x1: margin.left, x2: width - margin.right, y1: y(tickets), y2: y(tickets) }),
			svgElement("text", { x: margin.left - 6, y: y(tickets) + 4, "text-anchor": "end" }, tickets));
	}
	const step = Math.max(1, Math.ceil(maxMillis / 1000 / (width < 420 ? 4 : 8)));
	for (let second = 0; second * 1000 <= maxMillis; second += step) {
		svg.append(svgElement("text", { x: x(second * 1000), y: height - 6, "text-anchor": second === 0 ? "start" : "middle" },
			second + " s"));
	}
	svg.append(svgElement("line", { class: "capacity", x1: margin.left, x2: width - margin.right, y1: y(capacity), y2: y(capacity) }),
		svgElement("text", { class: "label", x: margin.left + (width - margin.left - margin.right) * 0.55, y: y(capacity) - 7,
			"text-anchor": "middle" }, capacity + " seats (capacity)"));
	sales.forEach((sale) => svg.append(...series(sale, x, y)));
	chart.replaceChildren(svg);
	setAttribute(chart, "aria-label", "Tickets sold over time. " + (sales.length === 0 ? "No data." : sales.map((sale) =>
		(sale.locked ? "With" : "Without") + " the lock: " + sale.show.sold + " tickets for " + sale.show.capacity + " seats in "
		+ seconds(sale.elapsedMillis)).join(". ")));
}

function series(sale, x, y) {
	const kind = sale.locked ? "locked" : "unlocked";
	const [millis, sold] = [sale.elapsedMillis, sale.show.sold];
	const points = [[0, 0], ...sale.ticketMillis.flatMap((time, index) => [[time, index], [time, index + 1]]), [millis, sold]]
		.map(([time, tickets]) => x(time).toFixed(1) + "," + y(tickets).toFixed(1));
	return [svgElement("polyline", { class: "line " + kind, points: points.join(" ") }),
		svgElement("circle", { class: "dot " + kind, cx: x(millis), cy: y(sold), r: 4 })];
}

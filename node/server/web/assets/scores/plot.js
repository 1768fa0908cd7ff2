// What the charts of scores share. Each is a table with a drawing in its second column.
import { roundTicks } from "../ask/axis.js";
import { el, place, svg } from "../ui/dom.js";
import { percent } from "../ui/format.js";
import { line } from "../ui/widgets.js";

/**
 * @typedef {import("../store/types.js").Dot} Dot
 * @typedef {{place: (score: number) => number, ticks: {text: string, place: number}[]}} Scale
 */

const spanOfDots = 0.2; // without intervals, an axis covers this share of the highest score, so that a tiny difference looks tiny
const leastSpan = 0.01; // the same with intervals
const margin = 0.04; // for the outermost labels, as a share of the width
const tolerance = 1e-6; // in steps; a score on a tick needs no further one
const shortNumber = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });

/** @type {Record<string, string>} */
export const metricNames = { auc: "AUC", balanced_accuracy: "Balanced accuracy", accuracy: "Accuracy", rmse: "RMSE", mae: "MAE" };

/** @type {(metric: string) => boolean} */
export const isError = (metric) => ["rmse", "mae"].includes(metric);

/**
 * scaleAround returns an axis between the round numbers around some scores and their intervals. Dots need no zero.
 * @param {Omit<Dot, "text">[]} dots
 * @param {string} metric
 * @returns {Scale}
 */
export function scaleAround(dots, metric) {
  const ends = dots.flatMap(({ score, interval = [] }) => [score, ...interval.map((end) => (isError(metric) ? Math.min(end, 2 * score) : end))]);
  const highest = Math.max(...ends, 0) || 1;
  const lowest = Math.min(...ends, highest * (1 - (ends.length > dots.length ? leastSpan : spanOfDots)));
  const [first, second] = roundTicks(lowest, highest);
  const step = second - first;
  const from = Math.floor(lowest / step + tolerance);
  const steps = Math.ceil(highest / step - tolerance) - from;
  /** @param {number} score */
  const placeOf = (score) => margin + ((1 - 2 * margin) * (score / step - from)) / steps;
  const ticks = Array.from({ length: steps + 1 }, (_, i) => (from + i) * step)
    .map((score) => ({ text: metric.endsWith("accuracy") ? percent(score, 2) : shortNumber.format(score), place: placeOf(score) }));
  return { place: placeOf, ticks };
}

/** @param {Scale} scale */
export const axis = ({ ticks }) => el("span", null,
  el("span", { class: "visually-hidden" }, "Chart"),
  el("span", { class: "ticks", "aria-hidden": "true" }, ticks.map((tick) => place(el("span", null, tick.text), tick.place, 0))));

/** @param {Scale} scale */
export const grid = ({ ticks }) => svg("g", { class: "grid" }, ticks.map((tick) => line(tick.place, 0, tick.place, 1)));

/** @type {(classes: string, x: number) => SVGElement} */
export const circle = (classes, x) => svg("circle", { class: classes, cx: `${100 * x}%`, cy: "50%", r: "0.36em" });

/**
 * dotPlot draws a score and its interval. One beyond the axis becomes an arrow at that end.
 * @param {Dot} dot
 * @param {Scale} scale
 * @param {string} colour a class
 */
export function dotPlot({ score, interval }, scale, colour) {
  const x = scale.place(score), [low, high] = (interval ?? []).map((end) => Math.min(scale.place(end), 1));
  const arrow = (/** @type {number} */ end) => svg("text", { x: `${100 * end}%`, y: "50%", "text-anchor": end ? "end" : "start" }, end ? "\u2192" : "\u2190");
  return svg("svg", { class: `dots ${colour}`, "aria-hidden": "true" },
    grid(scale), interval && line(low, 0.5, high, 0.5), x < 0 || x > 1 ? arrow(Number(x > 1)) : circle("score", x));
}

/**
 * chartTitle returns the heading of a chart, with a few words beside it.
 * @param {string} title
 * @param {...unknown} about
 */
export const chartTitle = (title, ...about) =>
  el("div", { class: "chart-title" }, el("h3", null, title), el("p", { class: "muted small" }, about));

/**
 * addFootRow lists, at the end of a chart, the members for which it has nothing to draw.
 * @param {HTMLTableElement} chart
 * @param {string} reason
 * @param {unknown[]} members texts or elements
 */
export function addFootRow(chart, reason, members) {
  const items = members.map((member, i) => [el("span", null, el("bdi", null, member), i < members.length - 1 && ","), " "]);
  const colspan = chart.rows[0].cells.length - 1;
  chart.createTFoot().append(el("tr", null, el("th", { scope: "row" }, reason), el("td", { colspan }, items)));
}

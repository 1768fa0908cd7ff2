// The members' own reports as a dumbbell chart: each one's score alone, and with the ensemble. The chart is a table.
import { roundTicks } from "./ask/axis.js";
import { el, groupBy, place, svg } from "./ui/dom.js";
import { percent } from "./ui/format.js";
import { term } from "./ui/terms.js";
import { line, table, whole } from "./ui/widgets.js";

/**
 * @typedef {{name: string, verdict?: string, metric?: string, metric_alone?: number, metric_together?: number, offline?: boolean}} Gain
 * @typedef {{place: (score: number) => number, ticks: {text: string, place: number}[]}} Scale
 */

const leastSpan = 0.2; // of the axis, as a share of the highest score, so that a tiny difference looks tiny
const margin = 0.04; // for the outermost labels, as a share of the width
const tolerance = 1e-6; // in steps; a score on a tick needs no further one
/** @type {Record<string, string>} */
const metricNames = { auc: "AUC", balanced_accuracy: "Balanced accuracy", accuracy: "Accuracy", rmse: "RMSE", mae: "MAE" };
const shortNumber = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

/**
 * gainsChart draws the gains of a reply of /evaluate.
 * @param {Gain[]} gains
 * @param {string[][]} cells the same as text, after a row of headings
 */
export function gainsChart(gains, [, ...cells]) {
  const members = gains.map((gain, i) => ({ gain, texts: cells[i] }));
  const reporting = members.filter(({ gain }) => gain.verdict);
  const metric = reporting[0].gain.metric ?? ""; // as in the headings of cells
  const isNumber = ["rmse", "mae"].includes(metric);
  const scale = scaleFor(reporting.flatMap(({ gain }) => scoresOf(gain)), metric.endsWith("accuracy"));
  const title = "Each member on its own rows";
  const heads = ["Name", axis(scale), dotted("alone", "Alone"), dotted("together", "Together"), "Rows", "Verdict"];
  const chart = table(title, heads, reporting.map(({ gain, texts: [name, rows, alone, together] }) => [
    el("span", null, whole(name), gain.offline && el("small", { class: "muted" }, "offline")),
    dumbbell(gain, scale),
    alone,
    together,
    rows,
    el("span", { class: "verdict", "data-verdict": gain.verdict }, gain.verdict === "unknown" ? "not clear" : gain.verdict),
  ]));
  const silent = groupBy(members.filter(({ gain }) => !gain.verdict), ({ texts }) => texts.at(-1) ?? "");
  for (const [remark, same] of silent) addFootRow(chart, remark, same.map(({ gain }) => gain.name));
  return el("div", { id: "gains" },
    chartTitle(title, term(metricNames[metric]), ", as each member reports it.", isNumber && " Lower is better."),
    el("div", { class: "scores gains" }, chart));
}

/** @param {Gain} gain */
const scoresOf = (gain) => [gain.metric_alone ?? 0, gain.metric_together ?? 0];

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

/**
 * scaleFor returns an axis between the round numbers around some scores. Dots need no zero, unlike bars.
 * @param {number[]} scores
 * @param {boolean} isPercent
 * @returns {Scale}
 */
function scaleFor(scores, isPercent) {
  const highest = Math.max(...scores, 0) || 1;
  const lowest = Math.min(...scores, highest * (1 - leastSpan));
  const [first, second] = roundTicks(lowest, highest);
  const step = second - first;
  const from = Math.floor(lowest / step + tolerance);
  const steps = Math.ceil(highest / step - tolerance) - from;
  /** @param {number} score */
  const placeOf = (score) => margin + ((1 - 2 * margin) * (score / step - from)) / steps;
  const ticks = Array.from({ length: steps + 1 }, (_, i) => (from + i) * step)
    .map((score) => ({ text: isPercent ? percent(score, 2) : shortNumber.format(score), place: placeOf(score) }));
  return { place: placeOf, ticks };
}

/** @param {Scale} scale */
const axis = ({ ticks }) => el("span", null,
  el("span", { class: "visually-hidden" }, "Chart"),
  el("span", { class: "ticks", "aria-hidden": "true" }, ticks.map((tick) => place(el("span", null, tick.text), tick.place, 0))));

/**
 * dotted returns a heading that is also the legend of a dot.
 * @param {string} dot its class
 * @param {string} text
 */
const dotted = (dot, text) => el("span", { class: `key ${dot}` }, text);

/**
 * @param {Gain} gain
 * @param {Scale} scale
 */
function dumbbell(gain, scale) {
  const [from, to] = scoresOf(gain).map(scale.place);
  /** @type {(name: string, x: number, r: number) => SVGElement} */
  const dot = (name, x, r) => svg("circle", { class: name, cx: `${100 * x}%`, cy: "50%", r });
  return svg("svg", { class: "dumbbell", "data-verdict": gain.verdict, "aria-hidden": "true" },
    svg("g", { class: "grid" }, scale.ticks.map((tick) => line(tick.place, 0, tick.place, 1))),
    line(from, 0.5, to, 0.5),
    dot("alone", from, 6),
    dot("together", to, 5));
}

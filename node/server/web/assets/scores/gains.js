// The members' own reports as a dumbbell chart: each one's score alone, and with the ensemble.
import { el, groupBy, svg } from "../ui/dom.js";
import { term } from "../ui/terms.js";
import { line, table, whole } from "../ui/widgets.js";
import { addFootRow, axis, chartTitle, circle, grid, isError, metricNames, scaleAround } from "./plot.js";

/** @typedef {import("../store/types.js").Gain} Gain */

/**
 * gainsChart draws the gains of a reply of /evaluate.
 * @param {Gain[]} gains
 * @param {string[][]} cells the same as text, after a row of headings
 */
export function gainsChart(gains, [, ...cells]) {
  const members = gains.map((gain, i) => ({ gain, texts: cells[i] }));
  const reporting = members.filter(({ gain }) => gain.verdict);
  const metric = reporting[0].gain.metric ?? ""; // as in the headings of cells
  const scale = scaleAround(reporting.flatMap(({ gain }) => scoresOf(gain)).map((score) => ({ score })), metric);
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
    chartTitle(title, term(metricNames[metric]), ", as each member reports it.", isError(metric) && " Lower is better."),
    el("div", { class: "scores gains" }, chart));
}

/** @param {Gain} gain */
const scoresOf = (gain) => [gain.metric_alone ?? 0, gain.metric_together ?? 0];

/** @type {(dot: string, text: string) => HTMLElement} a heading that is also the legend of a dot */
const dotted = (dot, text) => el("span", { class: `key ${dot}` }, text);

/**
 * @param {Gain} gain
 * @param {import("./plot.js").Scale} scale
 */
function dumbbell(gain, scale) {
  const [from, to] = scoresOf(gain).map(scale.place);
  return svg("svg", { class: "dots dumbbell", "data-verdict": gain.verdict, "aria-hidden": "true" },
    grid(scale), line(from, 0.5, to, 0.5), circle("alone", from), circle("together", to));
}

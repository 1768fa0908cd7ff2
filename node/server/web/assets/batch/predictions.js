// Rows of a file with their predictions, for the tab "Batch".
import { tag } from "../ui/classes.js";
import { el } from "../ui/dom.js";
import { count, grouped, percent, rounded } from "../ui/format.js";
import { term } from "../ui/terms.js";
import { prose, table, whole } from "../ui/widgets.js";

/**
 * As in node/api/table_preview.go.
 * @typedef {{row: number, cells: string[], label?: string, sure: number, interval?: number[], why?: string}} PreviewRow
 */

const shownColumns = 30; // of the input
const none = "\u2013";

/**
 * predictionTable shows each row's prediction, its probability or interval, any reason to check it, and its input.
 * @param {string} id
 * @param {string} title
 * @param {PreviewRow[]} rows
 * @param {{columns: string[], number?: boolean}} file
 */
export function predictionTable(id, title, rows, { columns, number: isNumber }) {
  const hasReasons = rows.some(({ why }) => why);
  const inputs = (/** @type {string[]} */ cells) => cells.slice(0, shownColumns).map(whole);
  const heads = ["Row", "Prediction", term(isNumber ? "90% prediction interval" : "Probability")];
  const lines = rows.map((row) => [
    count(row.row + 1),
    ...isNumber ? numberCells(row) : classCells(row),
    ...hasReasons ? [row.why && el("span", { class: "reason" }, prose(row.why))] : [],
    ...inputs(row.cells),
  ]);
  return [
    el("h3", null, title),
    el("div", { id, class: "predictions", tabindex: 0, role: "region", "aria-label": title },
      table(title, [...heads, ...hasReasons ? ["Reason to check"] : [], ...inputs(columns)], lines)),
  ];
}

/** @param {PreviewRow} row */
const classCells = ({ label, sure }) => (label ? [tag(label, label), percent(sure)] : ["no prediction", none]);

/** @param {PreviewRow} row */
const numberCells = ({ label, interval }) => [
  label ? grouped(label) : "no prediction",
  interval?.map((end) => rounded(end, interval[1] - interval[0])).join(" to ") ?? none,
];

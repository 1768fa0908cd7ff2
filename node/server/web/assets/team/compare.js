// The tables of all members side by side. Ranges are bars on one line.
import { openTab } from "../shell/tabs.js";
import { Fetched } from "../store/fetched.js";
import { redraw } from "../store/store.js";
import { el, groupBy, svg } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { banner, line, message, warnings } from "../ui/widgets.js";

/**
 * @typedef {{who: string, text: string, range?: number[]}} Value
 * @typedef {{name: string, notable?: boolean, values: Value[]}} Column
 */

const most = 15; // findings, and columns of a wide table

/** @type {Fetched<{differences: {text: string}[], columns: Column[]}>} */
const comparison = new Fetched("/compare");
let showsAll = false;

/**
 * @param {import("../store/types.js").Team} team
 * @param {number} shownFindings how many stand above the members
 */
export function comparisonFold(team, shownFindings) {
  const { differences, columns } = (openTab() === "team" ? comparison.get(team) : comparison.value) ?? { differences: [], columns: [] };
  const found = showsAll ? differences : differences.slice(0, most);
  const chosen = showsAll || columns.length <= most ? columns : columns.filter(({ notable }) => notable).slice(0, most);
  const showAll = () => {
    showsAll = true;
    redraw();
  };
  return fold("compared", team.members.length > 1 ? "Compare the members\u2019 columns" : "Show your columns",
    comparison.problem && message("bad", comparison.problem),
    banner(warnings(found.slice(shownFindings).map(({ text }) => text))),
    el("dl", null, chosen.map(columnView)),
    chosen.length + found.length < columns.length + differences.length && el("button", { class: "chip", onclick: showAll }, "Show all"));
}

/**
 * merged gives members with equal values one line.
 * @param {Value[]} values
 */
const merged = (values) => [...groupBy(values, ({ text, range }) => JSON.stringify([text, range])).values()].map((same) =>
  ({ ...same[0], who: same.length > 1 && same.length === values.length ? "all members" : same.map(({ who }) => who).join(", ") }));

/** @param {Column} column */
function columnView({ name, values }) {
  const ends = values.flatMap(({ range }) => range ?? []), low = Math.min(...ends), span = Math.max(...ends) - low || 1;
  return el("div", null,
    el("dt", null, name),
    merged(values).map(({ who, text, range }) => el("dd", null,
      el("span", { class: "muted" }, who),
      el("span", { class: !range && "words" }, text),
      range && rangeBar(range.map((x) => 0.01 + 0.98 * (x - low) / span)))));
}

/**
 * rangeBar draws a range with a line at its middle.
 * @param {number[]} places 0 is left, and 1 is right
 */
const rangeBar = ([low, middle, high]) => svg("svg", { class: "bar", "aria-hidden": "true" },
  svg("rect", { class: "fill accent", x: `${100 * low}%`, width: `${100 * (high - low)}%`, height: "100%" }),
  line(middle, 0, middle, 1));

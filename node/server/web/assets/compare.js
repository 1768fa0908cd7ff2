// The tables of all members side by side. Ranges are bars on one line.
import { call } from "./store/api.js";
import { byId, el, fill, groupBy, svg } from "./ui/dom.js";
import { sentence } from "./ui/format.js";
import { banner, line, warnings } from "./ui/widgets.js";

const most = 15; // findings, and columns of a wide table
const mostShown = 2; // findings; the others are folded with the columns
let shown = "", all = false;

/** showComparison asks for the comparison, if its tab is open. */
export async function showComparison() {
  if (byId("team-tab").hidden) return;
  try {
    const comparison = await call("/compare"), now = JSON.stringify([comparison, all]);
    if (now !== shown) show(comparison);
    shown = now;
  } catch (problem) {
    shown = "";
    fill("compared");
    fill("findings", el("p", { class: "bad-text", role: "alert" }, sentence(problem.message)));
  }
}

function show({ differences, columns }) {
  const found = all ? differences : differences.slice(0, most);
  const chosen = all || columns.length <= most ? columns : columns.filter((column) => column.notable).slice(0, most);
  const showAll = () => {
    all = true;
    showComparison();
  };
  const notes = warnings(found.map((difference) => difference.text)), more = differences.length - mostShown;
  fill("findings", banner(notes.slice(0, mostShown)) ?? el("p", { class: "all-clear" }, "No problems found."),
    more > 0 && el("p", { class: "muted small" }, `${more} more below.`));
  fill("compared",
    banner(notes.slice(mostShown)),
    el("dl", null, chosen.map(showColumn)),
    chosen.length + found.length < columns.length + differences.length &&
      el("button", { type: "button", class: "chip", onclick: showAll }, "Show all"));
}

/**
 * merged gives members with equal values one line.
 * @param {{who: string, text: string, range?: number[]}[]} values
 */
function merged(values) {
  return [...groupBy(values, ({ text, range }) => JSON.stringify([text, range])).values()].map((same) =>
    ({ ...same[0], who: same.length > 1 && same.length === values.length ? "all members" : same.map(({ who }) => who).join(", ") }));
}

function showColumn({ name, values }) {
  const ends = values.flatMap(({ range }) => range ?? []), low = Math.min(...ends), high = Math.max(...ends);
  const place = (x) => 0.01 + (0.98 * (x - low)) / (high - low);
  return el("div", null,
    el("dt", null, name),
    merged(values).map(({ who, text, range }) => el("dd", null,
      el("span", { class: "muted" }, who),
      el("span", { class: range ? false : "words" }, text),
      range && rangeBar(...range.map(place)))));
}

/** rangeBar draws a range with a line at its middle. 0 is left, and 1 is right. */
const rangeBar = (low, middle, high) => svg("svg", { class: "bar", "aria-hidden": "true" },
  svg("rect", { class: "fill accent", x: `${100 * low}%`, width: `${100 * (high - low)}%`, height: "100%" }),
  line(middle, 0, middle, 1));

new MutationObserver(showComparison).observe(byId("team-tab"), { attributeFilter: ["hidden"] });

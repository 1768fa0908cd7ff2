// What only the owner of a hidden test sees: its exact scores, and those of her earlier tests.
import { openTab } from "../shell/tabs.js";
import { Fetched } from "../store/fetched.js";
import { store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { percent, rowCount, sentence } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";
import { term } from "../ui/terms.js";
import { table, whole } from "../ui/widgets.js";
import { dotOf } from "./board.js";
import { exportButton } from "./export.js";
import { addFootRow, axis, chartTitle, dotPlot, metricNames, scaleAround } from "./plot.js";

/**
 * @typedef {import("../store/types.js").Board} Board
 * @typedef {{number: number, began: string, source: string, is_current: boolean, board: Board}} Marks one test, as in node/api/board.go
 */

/** @type {Fetched<Marks[]>} */
const archive = new Fetched("/marks");

/**
 * exactView begins folded, since the page may be on a projector, and exact scores tell of single labels.
 * @param {Board} test
 */
export const exactView = (test) => el("section", { id: "exact" }, el("details", null,
  el("summary", null, el("h2", { id: "exact-title" }, "Exact scores on your test (only for you)")),
  chartTitle("Leaderboard", `Evaluated on the ${rowCount(test.rows)} of your test.`, test.is_number && " Lower is better."),
  el("div", { class: "scores" }, exactChart(test)),
  test.why_no_together && el("p", { class: "muted small" }, sentence(test.why_no_together))));

/** @param {Board} test */
function exactChart({ entries, together, always, is_number: isNumber }) {
  const metric = isNumber ? "mae" : "accuracy", ranked = entries.filter(({ rank }) => rank);
  const scale = scaleAround([...ranked.map(dotOf), ...together ? [{ score: together.figure }] : []], metric);
  /** @type {(name: string, reference: import("../store/types.js").Reference, colour: string) => unknown[]} */
  const referenceRow = (name, { figure, text }, colour) =>
    [el("span", { class: colour }, whole(name)), dotPlot({ score: figure, text }, scale, colour), text, ...isNumber ? [] : [""], ""];
  const chart = table("Exact scores", ["Name", axis(scale), term(metricNames[metric]), ...isNumber ? [] : [term("95% CI")], "Rank"], [
    ...together ? [referenceRow("ensemble", together, "accent all")] : [],
    ...ranked.map((entry) => [
      el("span", null, whole(entry.name), el("small", { class: "muted" }, whole(entry.model))),
      dotPlot(dotOf(entry), scale, "accent"),
      entry.text,
      ...isNumber ? [] : [entry.interval?.map((end) => percent(end)).join(" to ").replace("%", "")],
      String(entry.rank),
    ]),
    ...always ? [referenceRow(`baseline (always ${always.answer})`, always, "grey")] : [],
  ]);
  for (const { name, reason, note } of entries.filter((entry) => entry.reason || entry.note)) addFootRow(chart, name, [sentence(reason ?? note ?? "")]);
  return chart;
}

/** marksView lists the tests with buttons that save their scores, if the leaderboard above does not show all that there is. */
export function marksView() {
  const { test, board, team } = store;
  const members = test?.entries.map(({ node, away }) => [node, away]).sort().join();
  const all = (openTab() === "test" && test !== undefined ? archive.get(members) : archive.value) ?? [];
  const needsSaving = (/** @type {Marks} */ marks) => !marks.is_current || board?.keeper_id !== team?.self || marks.board.entries.some(({ away }) => away);
  return all.some(needsSaving) && el("section", { id: "marks", "aria-labelledby": "marks-title" },
    el("h2", { id: "marks-title" }, "Scores of your hidden tests"),
    el("ul", { id: "marks-list" }, [...all].reverse().map(testView)),
    outcome("marks-saved"));
}

/** @param {Marks} marks */
function testView({ number, began, source, is_current: isCurrent, board }) {
  const members = board.entries.length;
  const about = [
    new Date(began).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" }),
    board.target, board.rows && rowCount(board.rows), `${members} ${members === 1 ? "member" : "members"}`,
  ];
  const button = (/** @type {string} */ ending) => exportButton(`marks-${number}-${ending}`, `Export ${ending.toUpperCase()}`,
    { path: `/marks/${number}.${ending}`, name: `marks-${number}.${ending}`, place: "marks-saved", of: `test ${number}` });
  return el("li", null,
    el("div", null,
      el("p", null, el("strong", null, `Test ${number}`), source && [" \u00b7 ", whole(source)], isCurrent && " \u00b7 running"),
      el("p", { class: "muted small" }, about.filter(Boolean).join(" \u00b7 "))),
    el("div", { class: "actions" }, button("html"), button("csv")));
}

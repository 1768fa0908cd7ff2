// The leaderboard of an evaluation: each score as a dot with its confidence interval, and the notes on them.
import { el } from "../ui/dom.js";
import { capitalised, rowCount } from "../ui/format.js";
import { notesOf } from "../ui/notes.js";
import { term } from "../ui/terms.js";
import { table, whole } from "../ui/widgets.js";
import { addFootRow, axis, chartTitle, dotPlot, isError, metricNames, scaleAround } from "./plot.js";

/** @typedef {import("../store/types.js").Evaluation} Evaluation */

/** @type {Record<string, string>} CSS classes by the kind of line */
const colours = { joint: "accent all", anyone: "accent all", member: "accent", baseline: "grey" };

/** @param {Evaluation} reply */
export function leaderboard(reply) {
  const { about, joint, metric = "" } = reply;
  if (joint.counted === 0) return el("p", { class: "muted" }, about || reply.verdict);
  return el("div", null, chartTitle("Leaderboard", about, isError(metric) && " Lower is better."), el("div", { class: "scores" }, chart(reply, metric)));
}

/**
 * chart has a row for each score. Members without one share the last row.
 * @param {Evaluation} reply
 * @param {string} metric the one that decides
 */
function chart(reply, metric) {
  const { columns, lines: all } = reply.cells, name = metricNames[metric];
  const lines = all.filter(({ optional }) => !optional);
  const unscored = lines.filter(({ kind, text }) => kind === "member" && text[columns[0].title] === "-");
  const others = columns.filter(({ title, label, optional }) =>
    title === "weight" || !optional && !["likely", "rows"].includes(title) && label.toLowerCase() !== name.toLowerCase());
  const scale = scaleAround(lines.flatMap(({ kind, dot }) => (dot && kind !== "baseline" ? dot : [])), metric);
  const heads = ["Name", axis(scale), term(name), term("95% CI"), ...others.map(({ label }) => term(capitalised(label)))];
  const drawn = table("Scores", heads, lines.filter((one) => !unscored.includes(one)).map((one) => [
    nameView(one, reply),
    one.dot ? dotPlot(one.dot, scale, colours[one.kind]) : el("small", { class: "muted" }, `${columns[0].label} ${one.text[columns[0].title]}`),
    one.dot?.text,
    one.dot?.interval_text,
    ...others.map(({ title }) => one.text[title]),
  ]));
  if (unscored.length > 0) {
    addFootRow(drawn, "not scored", unscored.map((one) => [one.name, el("small", null, one.text.weight ? ` (weight\u00a0${one.text.weight})` : " (offline)")]));
  }
  return drawn;
}

/**
 * @param {import("../store/types.js").CellLine} line
 * @param {Evaluation} reply
 */
function nameView({ kind, name, label, model, text }, { joint, anyone }) {
  const rows = Number(text.rows ?? joint.counted);
  return el("span", { class: colours[kind] },
    whole(anyone && kind === "joint" ? `${label} (for your rows)` : label),
    model && model !== name && el("small", { class: "muted" }, whole(model)),
    kind === "member" && !text.weight && el("small", { class: "muted" }, "offline"),
    rows !== joint.counted && el("small", { class: "muted" }, rowCount(rows)));
}

/**
 * notesOn returns the sentences about members, and the other notes. The former end with the text of a finding.
 * @param {Evaluation} reply
 * @returns {import("../ui/notes.js").Note[]}
 */
export const notesOn = (reply) => [
  ...(reply.cells.remarks ?? []).map((remark) => ({
    text: remark,
    isHint: (reply.findings ?? []).some(({ text, severity }) => severity === "hint" && remark.endsWith(`: ${text}.`)),
  })),
  ...notesOf(reply),
];

// Where a classification goes wrong: the confusion matrix and the calibration.
import { tag } from "../ui/classes.js";
import { el, styled } from "../ui/dom.js";
import { count, percent, rowCount } from "../ui/format.js";
import { bar, line, table } from "../ui/widgets.js";

/** @param {import("../store/types.js").Evaluation} reply */
export const errorCharts = ({ classes, confusion, sure }) => el("div", { class: "pictures" },
  el("div", null,
    el("h3", null, "Confusion matrix"),
    matrix(classes, confusion),
    el("p", { class: "muted small" }, "Rows are true labels, and columns (\u2192) are ensemble predictions.")),
  el("div", null,
    el("h3", null, "Calibration"),
    el("ul", { class: "shares" }, sure.map(binView)),
    el("p", { class: "muted small" }, "Each bar is the accuracy at that probability. If it ends before its mark, the ensemble is overconfident.")));

/** @param {import("../store/types.js").Bin} bin */
const binView = ({ share, accuracy, rows }) => el("li", null,
  el("span", null, `Probability ${percent(share)}`, el("small", { class: "muted" }, rowCount(rows))),
  bar([[accuracy, "accent"]], [line(share, 0, share, 1)]),
  el("span", { class: "figure" }, percent(accuracy, 1)));

/**
 * matrix shows how often each class was taken for each other one. It leaves out those that never occur.
 * @param {string[]} classes
 * @param {number[][]} confusion
 */
function matrix(classes, confusion) {
  const used = [...classes.keys()].filter((i) => confusion[i].some(Boolean) || confusion.some((counts) => counts[i] > 0));
  /** @type {(truth: number, predicted: number) => HTMLElement} */
  const cell = (truth, predicted) => styled(
    el("span", { class: predicted === truth ? "accent" : "wrong" }, count(confusion[truth][predicted])),
    { "--share": Math.sqrt(confusion[truth][predicted] / Math.max(1, ...confusion[truth])) });
  return el("div", { class: "matrix" }, table("Confusion matrix",
    ["True label", ...used.map((i) => `\u2192 ${classes[i]}`)],
    used.map((truth) => [tag(classes[truth], classes[truth]), ...used.map((predicted) => cell(truth, predicted))])));
}

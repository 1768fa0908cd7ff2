// How good the members are, on a file with true labels.
import { send, takeChoices } from "./csv.js";
import { addLabels, bar, byId, count, el, fill, line, percent, rowCount, sentence, table, tag } from "./dom.js";
import { scoreboard } from "./scoreboard.js";
import { unfold } from "./steps.js";

let last = 0; // question; an older one is no longer shown

/** makeTestBox measures the members with the file that people choose, or drop on the field. */
export function makeTestBox(card) {
  byId("column").placeholder = card.target ?? "";
  byId("column").onchange = byId("test-for").onchange = takeChoices("test", measure, (notice) => {
    last++;
    fill("tested", notice);
  });
}

async function measure(file) {
  const mine = ++last;
  unfold(byId("tested")); // a file can be dropped anywhere on the tab
  fill("tested", el("p", { class: "muted" }, "Evaluating\u2026"));
  byId("tested").scrollIntoView({ block: "nearest" });
  try {
    const reply = await send("/evaluate", file, `?${new URLSearchParams({ label: byId("column").value, for: byId("test-for").value })}`);
    if (mine !== last) return;
    fill("tested",
      scoreboard(reply),
      !reply.joint.number && reply.joint.counted > 0 && pictures(reply));
  } catch (problem) {
    if (mine === last) fill("tested", el("p", { class: "banner bad", role: "alert" }, sentence(problem.message)));
  }
}

/** pictures shows where the ensemble is wrong. */
function pictures({ classes, confusion, sure }) {
  addLabels(classes);
  return el("div", { class: "pictures" },
    el("div", null, el("h3", null, "Confusion matrix"), matrix(classes, confusion),
      el("p", { class: "muted small" }, "Rows are true labels, and columns (\u2192) are ensemble predictions.")),
    el("div", null,
      el("h3", null, "Calibration"),
      el("ul", { class: "shares" }, sure.map((group) => row(`Probability ${percent(group.share)}`, group.accuracy, [line(group.share, 0, group.share, 1)], rowCount(group.rows)))),
      el("p", { class: "muted small" }, "Each bar is the accuracy at that probability. If it ends before its mark, the ensemble is overconfident.")));
}

const row = (name, accuracy, lines, more) => el("li", null,
  el("span", null, name, el("small", { class: "muted" }, more)),
  bar([[accuracy, "accent"]], lines),
  el("span", { class: "figure" }, percent(accuracy, 1)));

/** matrix shows how often each label was taken for each other one. */
function matrix(classes, confusion) {
  const used = classes.map((_, i) => i).filter((i) => confusion.some((counts, k) => counts[i] > 0 || (k === i && counts.some(Boolean))));
  return el("div", { class: "matrix" }, table("Confusion matrix", ["True label", ...used.map((i) => `\u2192 ${classes[i]}`)],
    used.map((right) => [tag(classes[right]), ...used.map((i) => {
      const cell = el("span", { class: i === right ? "accent" : "wrong" }, count(confusion[right][i]));
      cell.style.setProperty("--share", Math.sqrt(confusion[right][i] / Math.max(1, ...confusion[right])));
      return cell;
    })])));
}

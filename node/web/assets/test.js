// How good the members are, on a file with right answers.
import { call } from "./api.js";
import { read } from "./csv.js";
import { addLabels, banner, bar, byId, count, el, fill, line, percent, prose, rowCount, sentence, table, tag, warnings, whole } from "./dom.js";
import { rounded } from "./number.js";

let last = 0; // question; an older one is no longer shown

/** makeTestBox measures the members with the file that people choose, or drop on the field. */
export function makeTestBox(card) {
  byId("column").placeholder = card.target ?? "";
  byId("test").onchange = byId("column").onchange = byId("test-for").onchange = () => measure(byId("test").files[0], byId("column").value);
}

async function measure(file, label) {
  if (!file) return;
  const mine = ++last;
  fill("tested", el("p", { class: "muted" }, "Asking\u2026"));
  try {
    const { csv, notes = [] } = await read(file);
    const reply = await call("/evaluate", { csv, label, for: byId("test-for").value });
    if (mine !== last) return;
    fill("tested",
      banner(warnings([...notes, ...(reply.notes ?? [])])),
      el("p", { class: "headline", role: "status" }, prose(sentence(reply.verdict))),
      reply.joint.number ? errors(reply) : reply.joint.counted > 0 && pictures(reply));
  } catch (problem) {
    if (mine === last) fill("tested", el("p", { class: "banner bad", role: "alert" }, sentence(problem.message)));
  }
}

/** together returns the scores of the joint answer: two if that for anyone's rows is another one. */
const together = ({ joint, anyone }) => (anyone
  ? [{ ...joint, name: "All together, for your rows" }, { ...anyone, name: "All together, for anyone\u2019s" }]
  : [{ ...joint, name: "All together" }]);

/** pictures shows how often the labels are right. */
function pictures(reply) {
  const { rows, members, always, nobody, classes, confusion, sure } = reply;
  addLabels(classes);
  const score = ({ name, counted, accuracy, low, high, without }) => row(name, accuracy, [line(low, 0.5, high, 0.5)],
    [counted !== rows && `on ${rowCount(counted)}`, without !== undefined && `all without it: ${percent(without, 1)}`].filter(Boolean).join("; "));
  return el("div", { class: "pictures" },
    el("div", null,
      el("h3", null, `How often is each right? (${rowCount(rows)})`),
      el("ul", { class: "shares scores" }, together(reply).map(score), [...members, always].filter((member) => member.counted > 0).sort((a, b) => b.accuracy - a.accuracy).map(score)),
      el("p", { class: "muted small" }, "With many more rows, the bar would most likely end within the thin line."),
      nobody > 0 && el("p", null, `On ${rowCount(nobody)}, no member is right.`)),
    el("div", null, el("h3", null, "Which labels are mixed up?"), matrix(classes, confusion),
      el("p", { class: "muted small" }, "Each line has the rows of one right label, and how often each joint answer (\u2192) was given.")),
    el("div", null,
      el("h3", null, "Is it right as often as it is sure?"),
      el("ul", { class: "shares" }, sure.map((group) => row(`${percent(group.share)} sure`, group.accuracy, [line(group.share, 0, group.share, 1)], rowCount(group.rows)))),
      el("p", { class: "muted small" }, "A bar should end at its mark. If it is shorter, the joint answer is too sure.")));
}

/** errors shows how far off the numbers are. */
function errors(reply) {
  const text = (off) => rounded(off, reply.joint.number.error / 10);
  return el("div", { class: "list" },
    el("h3", null, `How far off is each? (${rowCount(reply.rows)})`),
    table("Errors", ["Member", "Usual error", "RMSE", "R\u00b2", "All without it"],
      [...together(reply), ...reply.members].filter((member) => member.number).map(({ name, counted, number: n }) =>
        [whole(counted === reply.rows ? name : `${name} (${rowCount(counted)})`), text(n.error), text(n.rmse), n.r2.toFixed(2), n.without === undefined ? "" : text(n.without)])));
}

const row = (name, accuracy, lines, more) => el("li", null,
  el("span", null, whole(name), el("small", { class: "muted" }, more)),
  bar([[accuracy, "accent"]], lines),
  el("span", { class: "figure" }, percent(accuracy, 1)));

/** matrix shows how often each label was taken for each other one. */
function matrix(classes, confusion) {
  const used = classes.map((_, i) => i).filter((i) => confusion.some((counts, k) => counts[i] > 0 || (k === i && counts.some(Boolean))));
  return el("div", { class: "matrix" }, table("Rows by their right label and by the joint answer", ["Right label", ...used.map((i) => `\u2192 ${classes[i]}`)],
    used.map((right) => [tag(classes[right]), ...used.map((i) => {
      const cell = el("span", { class: i === right ? "accent" : "wrong" }, count(confusion[right][i]));
      cell.style.setProperty("--share", Math.sqrt(confusion[right][i] / Math.max(1, ...confusion[right])));
      return cell;
    })])));
}

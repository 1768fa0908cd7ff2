// What the scores on this node's own table come to: whether the team beats its model, and who is best.
import { el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { prose } from "../ui/widgets.js";
import { metricNames } from "./plot.js";

/**
 * @typedef {import("../store/types.js").Evaluation} Evaluation
 * @typedef {import("../store/types.js").Worth} Worth
 */

/** @type {Record<string, string>} by the node's verdict, or by its state until it has one */
const answers = { better: "Yes.", worse: "No.", unknown: "Not clear.", measuring: "Not measured yet.", "not measured": "Not measured." };

const onEnsemble = ["team_is_best", "alone_is_best"];
const noneIsUseful = "no_better_than_baseline";
const inHeadlines = [...onEnsemble, "better", "worse", "cannot_tell", "best_member", "no_best_member", "no_rows"];

/**
 * @param {string} id
 * @param {string} question
 * @param {{text: string, verdict?: string}} answer
 * @param {unknown} reason
 */
const headline = (id, question, { text, verdict = "" }, reason) => el("div", { id },
  el("p", { class: "headline" }, question, " ", el("strong", { class: "verdict", "data-verdict": verdict }, text)),
  el("p", { class: "muted" }, reason));

/**
 * worthView says whether the team beats this node's model. The node decides that.
 * @param {Worth} worth
 * @param {Evaluation} [reply] on the same rows
 */
export function worthView(worth, reply) {
  const verdict = worth.state === "measured" ? worth.verdict : worth.state;
  const whole = worth.rows ? `${worth.text.split(". ")[0]}.` : worth.advice ?? worth.text; // the second sentence repeats the verdict
  const reason = whole.replace(worth.fix?.text ?? "", "").replace(/\s+\.?$/, "");
  const more = worth.rows ? reply?.findings?.filter(({ code }) => onEnsemble.includes(code)) ?? [] : [];
  return headline("worth", "Does the team beat your model?", { text: answers[verdict], verdict },
    prose([reason && sentence(reason), ...more.map(({ text }) => text)].join(" ")));
}

/** @param {Evaluation["members"]} members */
const countRanked = (members) => members?.filter(({ rank }) => rank).length ?? 0;

/**
 * bestView names the member with the first rank. A node that is alone gets its score.
 * @param {Evaluation} reply
 */
export function bestView({ members, cells, findings = [], metric = "" }) {
  const ranked = countRanked(members);
  const [best, second] = cells.lines.filter(({ kind }) => kind === "member");
  if (!best?.dot || ranked === 0) return undefined;
  const { text, interval_text: interval } = best.dot, score = `${metricNames[metric]} ${text}`;
  const useless = findings.find(({ code }) => code === noneIsUseful);
  if (useless && ranked > 1) return headline("best", "Best member:", { text: "Not clear." }, useless.text);
  if (members?.length === 1) return headline("best", "Your model:", { text: score }, interval && `The 95% CI is ${interval}.`);
  if (ranked > 1 && second.dot?.text === text) return headline("best", "Best member:", { text: "A tie." }, `${best.label} and ${second.label} both have ${score}.`);
  const has = (/** @type {string} */ code) => findings.some((finding) => finding.code === code);
  const lead = has("best_member") ? "a clear lead" : has("no_best_member") ? "but its lead may be luck" : "among those online";
  return ranked > 1 && headline("best", "Best member:", { text: best.label, verdict: has("best_member") ? "better" : "" }, `${score}, ${lead}.`);
}

/**
 * restOfVerdict returns those sentences of the node's verdict that the headlines lack.
 * @param {Evaluation} reply
 * @returns {import("../ui/notes.js").Note[]}
 */
export const restOfVerdict = ({ verdict, members, findings = [] }) => findings
  .filter(({ code, text }) => verdict.includes(text) && !inHeadlines.includes(code) && (code !== noneIsUseful || countRanked(members) < 2))
  .map(({ text, severity }) => ({ text, isHint: severity === "hint" }));

// The ensemble prediction: each vote as it comes, then the class and how far to trust it.
import { predictsImages, redraw, store } from "../store/store.js";
import { colour, tag } from "../ui/classes.js";
import { el } from "../ui/dom.js";
import { grouped, percent, sentence } from "../ui/format.js";
import { hintsIn, notesOf } from "../ui/notes.js";
import { term } from "../ui/terms.js";
import { truthPicker, whoGetsLabels } from "../ui/truth.js";
import { banner, bar, prose } from "../ui/widgets.js";
import { layout } from "./columns.js";
import { explanationOf } from "./explanation.js";
import { isNumber, judge } from "./judge.js";
import { numberLine } from "./numberline.js";
import { pictureButtons } from "./picture.js";
import { asked, explain, outdatedBy, shownPrediction } from "./prediction.js";
import { silences, voteTable } from "./votes.js";

/**
 * @typedef {import("./prediction.js").Prediction} Prediction
 * @typedef {import("../store/types.js").Consensus} Consensus
 */

const shownValues = 4; // of the row; a saved picture has more
const mostValues = 30;
const shownShares = 3;

export function answerView() {
  const shown = shownPrediction(), { pending } = asked, answer = shown?.answer;
  const change = shown && answer && !pending && outdatedBy(shown);
  const canLabel = store.isOwner && answer && answer.counted > 0 && !shown.isExample;
  return el("section", { class: `answer ${change ? "is-outdated" : ""}` },
    el("div", { class: "title" },
      el("h2", null, "Prediction"),
      change ? el("p", { id: "outdated", class: "pill warn" }, `Outdated: ${change}`) : pictureButtons(Boolean(answer) && !pending?.isSlow)),
    el("p", { id: "said", class: "visually-hidden", role: "status" }, shown && !pending && spoken(shown)),
    el("div", { id: "answer", class: "stack", "aria-busy": String(Boolean(pending)) }, contentView(shown, pending)),
    whyView(shown),
    el("div", { id: "truth", class: "inline small", inert: Boolean(pending) }, canLabel && [truthPicker(answer.round), whoGetsLabels()]));
}

/**
 * @param {Prediction} [shown]
 * @param {Prediction} [pending]
 */
function contentView(shown, pending) {
  const answer = shown?.answer;
  if (shown && answer) {
    const votes = pending?.isSlow ? voteTable(withArrived(answer.votes, pending.votes), false) : voteTable(answer.votes, true);
    return [resultView(shown, answer), votes, banner(judge(answer).shown)];
  }
  if (pending) return [el("div", { class: "result muted" }, "Predicting\u2026"), voteTable(pending.votes, false)];
  if (shown) return banner([["bad", "No prediction.", sentence(shown.problem ?? "")]]);
  return el("p", { class: "muted" }, predictsImages() ? "Choose an image, and press Predict." : "Enter the features, and press Predict.");
}

/**
 * withArrived returns the votes of a pending prediction, in the places of the last one's.
 * @param {import("../store/types.js").Vote[]} last
 * @param {import("../store/types.js").Vote[]} arrived
 */
function withArrived(last, arrived) {
  const votes = new Map(last.map(({ node, name, model, weight }) => [node, { node, name, model, weight }]));
  for (const vote of arrived) votes.set(vote.node, { ...vote, weight: votes.get(vote.node)?.weight });
  return [...votes.values()];
}

/** @type {(answer: Consensus) => string} */
const labelOf = (answer) => (isNumber(answer) ? grouped(answer.label ?? "") : answer.label ?? "");

/**
 * spoken is the prediction for screen readers.
 * @param {Prediction} prediction
 */
function spoken({ answer, problem = "" }) {
  if (!answer) return `No prediction. ${sentence(problem)}`;
  const decided = [answer.label && store.card.target, labelOf(answer) || "No prediction"].filter(Boolean).join(": ");
  return [`${decided}.`, sentence(answer.summary, answer.votes), ...judge(answer).shown.map(([, title, text]) => `${title} ${text}`)].join(" ");
}

/**
 * @param {Prediction} prediction
 * @param {Consensus} answer
 */
function resultView(prediction, answer) {
  const { label, clear, invited, summary, votes } = answer, { target } = store.card;
  return el("div", { class: "result" },
    prediction.image ? el("img", { class: "photo", src: prediction.image.url, alt: "The input image" }) : rowView(prediction),
    el("p", { id: "decided", class: "decided" }, label
      ? [target && el("span", { class: "muted" }, `${target}: `), el("span", { class: colour(label) }, prose(labelOf(answer)))]
      : "No prediction"),
    label && !clear && el("span", { class: "pill warn on-phones", "aria-hidden": "true" }, "Low confidence"),
    label && (isNumber(answer) ? numberLine(answer) : sharesView(answer)),
    (invited > 1 || !label) && el("p", { class: "summary" }, prose(sentence(summary, votes))));
}

/**
 * rowView begins the sentence that the prediction ends. Of many features, it names the most important ones.
 * @param {Prediction} prediction
 */
function rowView({ row: { columns, values }, isExample }) {
  const known = new Map(columns.flatMap(({ name }, i) => (values[i] === null ? [] : [[name, String(values[i])]])));
  const { main, byImportance } = layout();
  const ordered = main.length < byImportance.length ? byImportance : main;
  const names = [...new Set([...ordered.map(({ name }) => name), ...known.keys()])].filter((name) => known.has(name));
  /** @type {(n: number, where: string) => HTMLElement} */
  const first = (n, where) => el("p", { class: `asked muted ${where}` }, isExample ? "Example for " : "For ",
    names.slice(0, n).map((name, i) => [i > 0 && ", ", `${name}\u00a0`, el("b", null, known.get(name))]),
    names.length > n && ` and ${names.length - n} more`, ":");
  return names.length > 0 && [first(shownValues, "on-page"), first(mostValues, "on-poster")];
}

/**
 * sharesView shows the probabilities on one bar.
 * @param {Consensus} answer
 */
function sharesView({ shares }) {
  const sorted = Object.entries(shares).sort((a, b) => b[1] - a[1]);
  return el("div", { class: "likely" },
    bar(sorted.map(([label, x]) => [x, colour(label)])),
    el("ul", { class: "legend" }, sorted.slice(0, shownShares).map(([label, x]) =>
      el("li", { class: "label" }, tag(label), el("span", { class: "muted figure" }, `(${percent(x)})`)))));
}

/** @param {Event} event */
function toggleWhy(event) {
  asked.wantsExplanation = /** @type {HTMLDetailsElement} */ (event.currentTarget).open;
  redraw();
  explain();
}

/** @param {Prediction} [shown] */
const whyView = (shown) => el("details", { id: "why", hidden: !shown?.answer, ontoggle: toggleWhy },
  el("summary", null, "Why this prediction?"),
  el("div", { id: "more", class: "stack" }, shown?.answer && detailsView(shown.answer)),
  el("div", { id: "reasons", class: "stack" }, shown?.answer?.label && asked.wantsExplanation && reasonsView(shown)));

/** @param {Consensus} answer */
function detailsView(answer) {
  const { counted, reason, uncalibrated, shares, label = "", votes, method } = answer;
  const isTrimmed = !store.isOwner && isNumber(answer) && counted > 2 && method === "auto"; // the owner's table marks such votes
  return [
    banner(judge(answer).folded),
    silences(votes),
    counted > 1 && el("p", { class: "muted small" }, prose(sentence(reason, votes)),
      uncalibrated && [` The votes\u2019 weighted mean is ${percent(uncalibrated)}, `, term("calibrated"), ` to ${percent(shares[label])}.`],
      isTrimmed && " Extreme votes are trimmed, so that an outlier does no harm."),
    hintsIn(notesOf(answer)),
  ];
}

/** @param {Prediction} prediction */
function reasonsView({ explanation, answer }) {
  if (!explanation) return el("p", { class: "muted" }, "Press Predict for an explanation.");
  if (explanation.problem) return el("p", { class: "bad-text", role: "alert" }, sentence(explanation.problem));
  return explanation.reply ? explanationOf(explanation.reply, answer?.notes ?? []) : el("p", { class: "muted" }, "Predicting\u2026");
}

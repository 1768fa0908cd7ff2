// The requests of the tab "Ask". Only a press sends her row. It also covers that row's map and explanation.
import { call, messageOf, statusOf, stream } from "../store/api.js";
import { changeSince, press } from "../store/press.js";
import { predictsImages, redraw, store } from "../store/store.js";
import { byId } from "../ui/dom.js";
import { layout } from "./columns.js";
import { isCovered } from "./grid.js";
import { exampleRow, featuresOf, input, typedRow } from "./input.js";
import { loadMapIfCheap } from "./mapdata.js";
import { asJPEG } from "./photo.js";

/**
 * @typedef {import("../store/types.js").Consensus} Consensus
 *
 * @typedef {object} Prediction
 * @property {import("../store/press.js").Press} press
 * @property {string} task as in the form's layout
 * @property {import("./input.js").Row} row
 * @property {import("./input.js").Image} [image]
 * @property {boolean} isExample nobody has asked for it, and its row is from the card
 * @property {import("../store/types.js").Vote[]} votes those that have come so far
 * @property {boolean} [isSlow]
 * @property {Consensus} [answer]
 * @property {string} [problem]
 * @property {{reply?: Consensus, problem?: string}} [explanation] empty while it is on its way
 */

const moment = 400; // ms; a prediction that comes sooner takes the place of the last one in a single step
const resultHeight = 240; // px, of the prediction without its votes

export const asked = {
  /** @type {Prediction | undefined} the last one that has ended. It keeps its room while the next is pending. */
  shown: undefined,
  /** @type {Prediction | undefined} */
  pending: undefined,
  wantsExplanation: false,
};

/** shownPrediction returns the last one, unless the node has had another task since. */
export const shownPrediction = () => (asked.shown?.task === layout().task ? asked.shown : undefined);

/** needsExample reports whether the tab lacks a prediction, or shows an old example that is cheap to renew. */
export function needsExample() {
  const shown = shownPrediction(), { card, isOwner } = store;
  if (asked.pending || predictsImages()) return false;
  if (!shown) return exampleRow().values.some((value) => value !== null);
  const isCheap = isOwner && !card.external && !card.role;
  return shown.isExample && (isCheap || !shown.answer) && Boolean(changeSince(shown.press));
}

export const predictExample = () => predict(exampleRow(), true);

/** predictInput predicts what the form has. Only a press may call it. */
export function predictInput() {
  const { top } = byId("answer").getBoundingClientRect();
  if (top < 0 || top + resultHeight > innerHeight) byId("answer").closest("section")?.scrollIntoView(); // on a phone, it is below the form
  predict(typedRow(), false);
}

/**
 * @param {import("./input.js").Row} row
 * @param {boolean} isExample
 */
async function predict(row, isExample) {
  /** @type {Prediction} */
  const mine = { press: press(input.whose.value), task: layout().task, row, isExample, votes: [] };
  mine.image = predictsImages() ? input.image : undefined;
  asked.pending = mine;
  redraw();
  const timer = setTimeout(() => {
    mine.isSlow = true;
    redraw();
  }, moment);
  await collectVotes(mine).catch((problem) => retryAsJPEG(mine, problem)).catch((problem) => { mine.problem = messageOf(problem); });
  clearTimeout(timer);
  if (asked.pending !== mine) return;
  Object.assign(asked, { shown: mine, pending: undefined });
  redraw();
  if (!mine.answer) return;
  loadMapIfCheap(mine);
  explain();
}

/** @param {Prediction} prediction */
async function collectVotes(prediction) {
  const why = asked.wantsExplanation || Boolean(prediction.image); // an image has none, so it costs nothing
  for await (const [name, data] of stream("/consensus", questionOf(prediction, { show: true, why, unlisted: prediction.isExample }))) {
    if (name === "problem") throw new Error(data.error);
    if (name === "answer") {
      prediction.answer = data;
      prediction.press.revision = data.revision;
      prediction.explanation = why ? { reply: data } : undefined;
      return;
    }
    prediction.votes.push(data);
    if (prediction.isSlow) redraw();
  }
  throw new Error("The node stopped before it had a prediction. Try again.");
}

/**
 * retryAsJPEG sends a copy of an image that the node has refused, and that the browser can read.
 * @param {Prediction} prediction
 * @param {unknown} problem
 */
async function retryAsJPEG(prediction, problem) {
  const { image } = prediction;
  if (!image || statusOf(problem) !== 400) throw problem;
  prediction.image = { ...image, file: await asJPEG(image.file).catch(() => Promise.reject(problem)) };
  await collectVotes(prediction);
}

/**
 * questionOf returns the body of a request for the row of a prediction, with the options of its press.
 * @param {Prediction} prediction
 * @param {Record<string, boolean>} more options
 */
function questionOf({ press: { options }, row, image }, more) {
  if (!image) return { features: featuresOf(row), ...options, ...more };
  const form = new FormData();
  form.set("file", image.file, "picture");
  for (const [name, value] of Object.entries({ ...options, ...more })) {
    if (value) form.set(name, String(value));
  }
  return form;
}

/** repeatedQuestion returns the body of the last press's request while that press holds, or else that of the example. */
export function repeatedQuestion() {
  const shown = shownPrediction();
  return shown && !shown.isExample && !changeSince(shown.press) ? questionOf(shown, {}) : { features: featuresOf(exampleRow()) };
}

/** explain asks why the shown prediction came about, if that is wanted and its press still holds. It adds no round. */
export async function explain() {
  const shown = shownPrediction();
  if (!asked.wantsExplanation || !shown?.answer?.label || shown.explanation || !isCovered(shown)) return;
  shown.explanation = {};
  redraw();
  shown.explanation = await call("/consensus", questionOf(shown, { show: true, why: true, unlisted: true }))
    .then((reply) => ({ reply }), (problem) => ({ problem: messageOf(problem) }));
  redraw();
}

/**
 * outdatedBy says why a prediction is not what a press would give now, or returns "".
 * @param {Prediction} prediction
 */
export function outdatedBy({ press: pressed, row, image }) {
  const isSameRow = image ? image.url === input.image?.url : JSON.stringify(featuresOf(row)) === JSON.stringify(featuresOf(typedRow()));
  const isSameInput = isSameRow && pressed.options.for === input.whose.value;
  return changeSince(pressed) || (isSameInput ? "" : "the input has changed");
}

// How an action goes: its progress, its problem or its result, each beside the place where it was asked for.
import { messageOf } from "../store/api.js";
import { afterDrawing, redraw, store } from "../store/store.js";
import { byId, el } from "./dom.js";
import { unfold } from "./folds.js";
import { capitalised } from "./format.js";
import { banner, copyBox, message } from "./widgets.js";

/**
 * @typedef {object} Done
 * @property {string} place
 * @property {string} [text]
 * @property {string} [spoken] more for screen readers: what others see beside it
 * @property {string} [command] that does the same
 * @property {string} [focus] the id of the next step
 * @property {() => boolean} [holds] the result shows only while the store bears it out
 */

/** @type {Map<string, () => unknown>} the view for each place */
const outcomes = new Map();

/**
 * outcome shows the news of a place, which is also its id. Screen readers say what comes there.
 * @param {string} place
 * @param {unknown} [otherwise]
 */
export const outcome = (place, otherwise) =>
  el("div", { id: place, class: "outcome", role: "status", tabindex: "-1" }, outcomes.get(place)?.() || otherwise);

/** @param {...string} places all, if there is none */
export function clearOutcomes(...places) {
  for (const place of places.length ? places : [...outcomes.keys()]) outcomes.delete(place);
  redraw();
}

/**
 * @param {string} place
 * @param {() => unknown} view
 */
function show(place, view) {
  outcomes.set(place, view);
  afterDrawing(() => {
    unfold(byId(place));
    byId(place)?.scrollIntoView({ block: "nearest" });
  });
}

/**
 * progressBar shows a step.
 * @param {{what: string, part?: number}} step part is from 0 to 1, if it is known
 */
export const progressBar = ({ what, part }) =>
  el("label", { class: "working" }, el("span", null, `${capitalised(what)}\u2026`), el("progress", { "aria-hidden": "true", value: part || undefined }));

/**
 * showProgress shows a step of the page. One of the node takes its place.
 * @param {string} place
 * @param {string} what
 * @param {number} [part]
 */
export function showProgress(place, what, part) {
  const view = () => progressBar(store.setup?.progress ?? { what, part });
  if (part === undefined) return show(place, view);
  outcomes.set(place, view); // it is in sight already, or she has scrolled on
  redraw();
}

/**
 * @param {string} place
 * @param {unknown} problem
 */
export const showProblem = (place, problem) => show(place, () => message("bad", messageOf(problem)));

/**
 * showDone says that an action has worked, in place of all older news.
 * @param {Done} done
 */
export function showDone({ place, text, spoken, command, focus, holds = () => true }) {
  outcomes.clear();
  const result = () => text && banner(text.split("\n").map((line) => ["good", "", line]));
  show(place, () => holds() && [result(), spoken && el("p", { class: "visually-hidden" }, spoken), command && sameCommand(command)]);
  afterDrawing(() => {
    const hasLostFocus = document.activeElement === document.body || !document.activeElement?.getClientRects().length;
    if (focus || hasLostFocus) byId(focus ?? place)?.focus();
  });
}

/**
 * sameCommand folds away a command whose flags don't break at their hyphens.
 * @param {string} command
 */
function sameCommand(command) {
  const box = copyBox(command);
  box.querySelector("code")?.replaceChildren(...command.split(/(--[\w-]+)/).map((part, i) => (i % 2 ? el("span", null, part) : part)));
  return el("details", { class: "same small" }, el("summary", null, "Equivalent command"), box);
}

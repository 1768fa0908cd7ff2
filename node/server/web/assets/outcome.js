// How a change goes: its progress, its problem or its result, each beside the place where it was made.
import { unfold } from "./steps.js";
import { byId, el, fill } from "./ui/dom.js";
import { sentence } from "./ui/format.js";
import { copyBox, prose } from "./ui/widgets.js";

/**
 * @typedef {object} Done
 * @property {string} outcome the id of the element that says it
 * @property {string} text
 * @property {string} [spoken] more for screen readers: what others see beside it
 * @property {string} [focus] the id of the next step
 */

/**
 * outcome makes the place for such news. Screen readers say what comes there.
 * @param {string} id
 */
export const outcome = (id) => el("div", { id, class: "outcome", role: "status", tabindex: "-1" });

/** @param {string} id */
export const clearOutcome = (id) => fill(id);

/** @param {string} id */
function bringIntoView(id) {
  unfold(byId(id));
  byId(id).scrollIntoView({ block: "nearest" });
}

/**
 * @param {string} id
 * @param {string} what
 * @param {number} [part] from 0 to 1, if it is known
 */
export function showProgress(id, what, part) {
  const text = `${what}\u2026`;
  if (byId(id).textContent !== text) { // else it is said again and again
    fill(id, el("label", { class: "working" }, el("span", null, text), el("progress", { "aria-hidden": "true" })));
    bringIntoView(id);
  }
  const bar = byId(id).querySelector("progress");
  if (part) bar?.setAttribute("value", String(part));
  else bar?.removeAttribute("value");
}

/**
 * @param {string} id
 * @param {unknown} problem
 */
export function showProblem(id, problem) {
  fill(id, message("bad", problem instanceof Error ? problem.message : String(problem)));
  bringIntoView(id);
}

/**
 * showDone says that a change has worked, in place of all older news.
 * @param {Done} done
 * @param {string} command that does the same
 */
export function showDone(done, command) {
  for (const other of document.querySelectorAll(".outcome")) other.replaceChildren();
  fill(done.outcome, message("good", done.text), done.spoken && el("p", { class: "visually-hidden" }, done.spoken), command && sameCommand(command));
  bringIntoView(done.outcome);
  const hasLostFocus = document.activeElement === document.body || !document.activeElement?.getClientRects().length;
  if (done.focus || hasLostFocus) byId(done.focus ?? done.outcome).focus();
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

/**
 * @param {"good" | "bad"} level
 * @param {string} text
 * @param {{name: string}[]} [named] columns that the node does not have yet
 */
export const message = (level, text, named) => el("div", { class: `banner ${level}` },
  el("span", { class: "icon", "aria-hidden": "true" }, level === "good" ? "\u2713" : "!"),
  el("div", null, text.split("\n").map((line) => el("p", null, prose(capitalised(line, named))))));

/**
 * noteList shows the notes of the terminal.
 * @param {string[] | null} notes
 * @param {{name: string}[]} [named]
 */
export const noteList = (notes, named) => Boolean(notes?.length) && el("ul", { class: "notes muted small", "aria-label": "Notes" },
  notes?.map((note) => el("li", null, prose(capitalised(note, named)))));

/**
 * capitalised begins a text of the node as a sentence. It may end with a command, so it gets no full stop.
 * @param {string} text
 * @param {{name: string}[]} [named]
 */
export const capitalised = (text, named) => sentence(text, named).slice(0, text.length);

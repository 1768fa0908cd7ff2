// The notes of a reply: its warnings stand in a banner, and its hints are folded away.
import { wordNote } from "../advice.js";
import { el } from "./dom.js";
import { prose, warnings } from "./widgets.js";

/**
 * @typedef {import("../advice.js").NoteDetail} NoteDetail
 * @typedef {{notes?: string[] | null, note_details?: NoteDetail[]}} Noted
 * @typedef {{text: string, isHint: boolean}} Note
 */

/**
 * notesOf returns the notes of a reply in the web UI's words.
 * @param {Noted} reply
 * @returns {Note[]}
 */
export const notesOf = ({ notes, note_details: details = [] }) =>
  (notes ?? []).map((text, i) => ({ text: wordNote(text, details[i]), isHint: details[i]?.severity === "hint" }));

/**
 * warningsIn returns the warnings among some notes, as judgements for a banner.
 * @param {Note[]} notes
 */
export const warningsIn = (notes) => warnings(notes.filter(({ isHint }) => !isHint).map(({ text }) => text));

/**
 * hintsIn folds the hints among some notes. It returns false if there are none.
 * @param {Note[]} notes
 */
export function hintsIn(notes) {
  const texts = [...new Set(notes.filter(({ isHint }) => isHint).map(({ text }) => text))];
  return texts.length > 0 && el("details", { class: "hints muted small" },
    el("summary", null, `Hints (${texts.length})`),
    texts.map((text) => el("p", null, prose(text))));
}

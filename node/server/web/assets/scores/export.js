// Buttons that save scores as a file.
import { messageOf, save } from "../store/api.js";
import { redraw } from "../store/store.js";
import { el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { clearOutcomes, showProblem } from "../ui/outcome.js";

/** @type {Set<string>} the ids of the buttons at work */
const saving = new Set();

/**
 * @param {string} id
 * @param {string} text
 * @param {{path: string, name: string, place: string, of?: string}} file place is that of a problem; of is for screen readers
 */
export function exportButton(id, text, { path, name, place, of }) {
  async function onclick() {
    if (saving.has(id)) return;
    saving.add(id);
    clearOutcomes(place);
    await save(path, name).catch((problem) => showProblem(place, `Nothing was saved. ${sentence(messageOf(problem))}`));
    saving.delete(id);
    redraw();
  }
  return el("button", { id, class: "chip", "aria-label": of && `${text}: ${of}`, onclick }, saving.has(id) ? "Saving\u2026" : text);
}

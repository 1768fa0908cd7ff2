// A question that must be answered before something leaves the node, or is lost.
import { el } from "./dom.js";
import { sentence } from "./format.js";

/**
 * @typedef {object} Question
 * @property {string} text each line becomes a paragraph
 * @property {string} [title]
 * @property {string} [yes] the text of the button
 * @property {unknown} [more] elements below the text
 */

/**
 * agrees asks in a dialog. Escape means no.
 * @param {Question} question
 * @returns {Promise<boolean>}
 */
export function agrees({ text, title = "Are you sure?", yes = "Yes, continue", more }) {
  const labels = { "aria-labelledby": "confirm-title", "aria-describedby": "confirm-text" };
  const dialog = el("dialog", { id: "confirm", class: "stack narrow", role: "alertdialog", ...labels },
    el("h2", { id: "confirm-title" }, title),
    el("div", { id: "confirm-text", class: "stack" }, text.split("\n").map((line) => line && el("p", null, sentence(line)))),
    more,
    el("form", { method: "dialog", class: "actions" },
      el("button", { class: "primary", value: "yes" }, yes),
      el("button", { autofocus: true }, "Cancel")));
  document.body.append(dialog);
  dialog.showModal();
  dialog.scrollTop = 0; // the focus has scrolled a long question to its end
  return new Promise((answer) => {
    dialog.onclose = () => {
      dialog.remove();
      answer(dialog.returnValue === "yes");
    };
  });
}

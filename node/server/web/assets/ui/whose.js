// The option "for": whether the rows are like this node's own.
import { redraw, store } from "../store/store.js";
import { el } from "./dom.js";
import { fieldOf } from "./render.js";

const choices = Object.entries({ "": "Not sure: automatic", me: "Yes, from the same place", anyone: "No, from anywhere" });

/** Whose is the answer in one form. Without one, the node's setting counts. */
export class Whose {
  chosen = "";

  get value() {
    return this.chosen || (store.card.for ?? "");
  }

  /**
   * view asks only where the answer matters, or somebody has given one.
   * @param {string} id
   * @param {string} question
   * @param {string} layout a CSS class
   */
  view(id, question, layout) {
    const choose = (/** @type {Event} */ event) => {
      this.chosen = fieldOf(event).value;
      redraw();
    };
    const options = choices.slice(store.card.for ? 1 : 0).map(([value, text]) => el("option", { value, selected: value === this.value }, text));
    return el("label", { class: `choice ${layout}`, hidden: !store.card.choice && !this.chosen }, `${question} `, el("select", { id, onchange: choose }, options));
  }
}

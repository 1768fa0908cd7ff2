// Parts that begin closed.
import { el } from "./dom.js";

/**
 * fold makes a part that begins closed. Its summary has the id ID-title.
 * @param {string} id
 * @param {string} title
 * @param {...unknown} children
 */
export const fold = (id, title, ...children) => el("details", { id, class: "fold" },
  el("summary", { id: `${id}-title` }, title), el("div", { class: "stack" }, children));

/**
 * unfold opens each closed part that contains an element, or is that element.
 * @param {Element | null} element
 */
export function unfold(element) {
  for (let part = element; part; part = part.parentElement) {
    if (part instanceof HTMLDetailsElement) part.open = true;
  }
}

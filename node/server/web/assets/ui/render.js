// Brings the page in line with what a view returns. Elements that are there already stay, and so keep their focus,
// their selection, their scroll position, and whether they are unfolded. A listener must therefore find its element
// in the event: the one that the view has made may never reach the page.
import { redraw } from "../store/store.js";
import { byId, content, groupBy, listeners } from "./dom.js";

/**
 * render makes some new elements the content of one in the page.
 * @param {string} id
 * @param {...unknown} children
 */
export function render(id, ...children) {
  const focused = document.activeElement;
  patchChildren(byId(id), content(children));
  if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus({ preventScroll: true }); // it was moved
}

/** @type {(node: Node) => string} equal for nodes that can stand for each other */
const keyOf = (node) => (node instanceof Element ? `${node.nodeName} ${node.id || node.classList[0]}` : node.nodeName);

/**
 * @param {Element} parent
 * @param {Node[]} wanted
 */
function patchChildren(parent, wanted) {
  const spare = groupBy([...parent.childNodes].reverse(), keyOf);
  const children = wanted.map((node) => {
    const old = spare.get(keyOf(node))?.pop();
    if (old) patchNode(old, node);
    return old ?? node;
  });
  for (const node of [...spare.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next) next = next.nextSibling;
    else parent.insertBefore(child, next);
  }
}

/**
 * @param {Node} old
 * @param {Node} wanted
 */
function patchNode(old, wanted) {
  if (!(old instanceof Element && wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return;
  }
  const value = valueOf(wanted); // before its options move
  patchAttributes(old, wanted);
  for (const name of new Set([...listeners.get(old) ?? [], ...listeners.get(wanted) ?? []])) Reflect.set(old, name, Reflect.get(wanted, name));
  listeners.set(old, listeners.get(wanted) ?? []);
  patchChildren(old, [...wanted.childNodes]);
  if (value !== undefined && value !== Reflect.get(old, "value")) Reflect.set(old, "value", value);
  if (old instanceof HTMLInputElement) old.checked = wanted.hasAttribute("checked");
}

/**
 * valueOf returns the value that a view has given to a field. Without one, the field keeps what is typed.
 * @param {Element} field
 */
function valueOf(field) {
  if (field instanceof HTMLSelectElement) return field.querySelector("[selected]") ? field.value : undefined;
  return field instanceof HTMLInputElement ? field.getAttribute("value") ?? undefined : undefined;
}

/**
 * @param {Element} old
 * @param {Element} wanted
 */
function patchAttributes(old, wanted) {
  for (const name of old.getAttributeNames()) {
    if (!wanted.hasAttribute(name) && name !== "open") old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) === value || name === "open") continue;
    if (name === "style" && old instanceof HTMLElement) old.style.cssText = value;
    else old.setAttribute(name, value);
  }
}

/** @type {(event: Event) => HTMLInputElement} the field whose listener has got an event */
export const fieldOf = (event) => /** @type {HTMLInputElement} */ (event.currentTarget);

/**
 * onEdit returns the listeners for a field whose text is part of a form's state.
 * @param {(text: string) => void} keep
 */
export function onEdit(keep) {
  const listener = (/** @type {Event} */ event) => {
    keep(fieldOf(event).value);
    redraw();
  };
  return { oninput: listener, onchange: listener };
}

/**
 * onSubmit returns the listener of a form that the browser must not send.
 * @param {() => void} action
 */
export const onSubmit = (action) => ({
  onsubmit(/** @type {Event} */ event) {
    event.preventDefault();
    action();
  },
});

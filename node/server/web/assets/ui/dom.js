// Building elements. What comes from a node is always inserted as text, never as HTML.
import { forPage } from "../advice.js";

/** @typedef {Record<string, unknown> | null} Attributes those that begin with "on" are listeners */

/** @type {(id: string) => HTMLElement} */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {(id: string) => HTMLDialogElement} */
export const dialogOf = (id) => /** @type {HTMLDialogElement} */ (byId(id));

/** @param {string} id */
export const showDialog = (id) => dialogOf(id).open || dialogOf(id).showModal();

/**
 * el makes an element. Its children are elements, texts, or lists of those. False and empty ones are left out.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name
 * @param {Attributes} [attributes]
 * @param {...unknown} children
 */
export const el = (name, attributes, ...children) => build(document.createElement(name), attributes, children);

/** @type {(name: string, attributes?: Attributes, ...children: unknown[]) => SVGElement} */
export const svg = (name, attributes, ...children) =>
  build(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);

/** @type {WeakMap<Node, string[]>} the names of the listeners that el has given to an element */
export const listeners = new WeakMap();

/** @type {(children: any[]) => Node[]} */
export const content = (children) =>
  children.flat(Infinity).filter(Boolean).map((child) => (child instanceof Node ? child : new Text(forPage(String(child)))));

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes | undefined} attributes
 * @param {unknown[]} children
 */
function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith("on")) {
      Object.assign(element, { [name]: value });
      listeners.set(element, [...listeners.get(element) ?? [], name]);
    } else if (value !== false && value !== undefined) {
      element.setAttribute(name, value === true ? "" : String(value));
    }
  }
  element.append(...content(children));
  return element;
}

/**
 * place puts an element over a drawing: 0 is left and top, 1 is right and bottom.
 * @template {HTMLElement} E
 * @param {E} element
 * @param {number} x
 * @param {number} y
 */
export const place = (element, x, y) => styled(element, { "--x": x, left: `${100 * x}%`, top: `${100 * y}%` });

/**
 * styled sets CSS properties. The page's security policy forbids the attribute "style".
 * @template {HTMLElement} E
 * @param {E} element
 * @param {Record<string, string | number>} properties
 */
export function styled(element, properties) {
  for (const [name, value] of Object.entries(properties)) element.style.setProperty(name, String(value));
  return element;
}

/**
 * groupBy is Map.groupBy, which Safari 16 lacks.
 * @type {<T, K>(items: T[], keyOf: (item: T) => K) => Map<K, T[]>}
 */
export const groupBy = (items, keyOf) => {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
};

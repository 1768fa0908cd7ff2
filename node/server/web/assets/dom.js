// Helpers to build the page. What comes from a node is always inserted as text, never as HTML.
import { forPage } from "./advice.js";

/** @type {(id: string) => HTMLElement} */
export const byId = (id) => document.getElementById(id);

/** el makes an element. Attributes that begin with "on" are listeners. Children are elements or text. */
export const el = (name, attributes, ...children) => build(document.createElement(name), attributes, children);

/** svg makes an element of a drawing. */
export const svg = (name, attributes, ...children) =>
  build(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);

/** @type {(children: any[]) => (Node | string)[]} */
const content = (children) => children.flat(Infinity).filter(Boolean).map((child) => (typeof child === "string" ? forPage(child) : child));

function build(node, attributes, children) {
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), value);
    else if (value !== false && value !== undefined) node.setAttribute(key, value === true ? "" : value);
  }
  node.append(...content(children));
  return node;
}

/** fill replaces what an element holds. If a button in it had the focus, its successor gets it. */
export function fill(id, ...children) {
  const focused = document.activeElement.id;
  byId(id).replaceChildren(...content(children));
  if (focused && document.activeElement === document.body) byId(focused)?.focus({ preventScroll: true });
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

/** labels are the answers that this node and its team can give. */
export const labels = [];

/** addLabels adds those that are new, at the end, so that the others keep their colours. */
export const addLabels = (more) => labels.push(...more.filter((label) => !labels.includes(label)));

/**
 * task has the column that the team predicts, whether that is a number, and whether this node knows only a part of its labels.
 * @type {{role?: string, target?: string, isNumber?: boolean, partly?: boolean}}
 */
export const task = {};

/** knowTask takes the card of the node. */
export function knowTask(card) {
  addLabels(card.classes ?? []); // a number has none
  Object.assign(task, { role: card.role, external: card.external, target: card.target, isNumber: Boolean(card.number), partly: card.labels?.length < card.classes?.length });
}

/** colour is the class of a label's colour; labels of another task have none. */
export const colour = (label) => (labels.includes(label) ? `colour-${labels.indexOf(label) % 10}` : "");

const members = [];

/** memberColour is the same for a member. Members take the colours from the other end. */
export function memberColour(name) {
  if (!members.includes(name)) members.push(name);
  return `colour-${9 - (members.indexOf(name) % 10)}`;
}

/** inFull adds the column to a label that says nothing by itself: "Survived: 1". */
export const inFull = (label) => (task.target && /^([-\d.,]+|.|yes|no|true|false)$/i.test(label) ? `${task.target}: ${label}` : label);

export const swatch = (classes) => el("span", { class: `swatch ${classes}`, "aria-hidden": "true" });

/** whole keeps a name on one line. */
export const whole = (name) => el("span", { class: "whole", title: name }, name);

/** tag shows a label with its colour. If there is little room, the name of the column is cut, and not the label. */
export function tag(label, text = inFull(label)) {
  return el("span", { class: "label" }, colour(label) && swatch(colour(label)),
    text === label ? whole(label) : [whole(`${task.target}: `), el("span", null, label)]);
}

/** member shows a member with its colour. */
export const member = (name) => el("span", { class: "label" }, swatch(`dot ${memberColour(name)}`), whole(name));

/** prose keeps names such as laptop-1, and flags, from breaking at their hyphens. */
export const prose = (text) => forPage(text).split(/(\s+)/).map((word) => {
  if (/^--[a-z]/.test(word)) return el("abbr", { class: "word whole", title: "A command-line flag: start the node with it in a terminal" }, word);
  return word.includes("-") ? el("span", { class: "word whole" }, word) : word;
});

/** banner shows judgements. Each has a level (good, warn or bad), a title and a text. */
export function banner(judgements) {
  const worst = ["bad", "warn", "good"].find((level) => judgements.some((j) => j[0] === level));
  return worst && el("div", { class: `banner ${worst}` },
    el("span", { class: "icon", "aria-hidden": "true" }, worst === "good" ? "\u2713" : "!"),
    el("div", null, judgements.map(([, title, text]) => el("p", null, el("strong", null, title), " ", prose(text)))));
}

/** warnings makes judgements of the node's notes. They may end with a command, so they get no full stop. */
export const warnings = (notes) => [...new Set(notes)].map((note) => ["warn", "Note:", note]);

/** place puts an element over a drawing: 0 is left and top, 1 is right and bottom. */
export function place(element, x, y) {
  element.style.setProperty("--x", x);
  element.style.left = `${100 * x}%`;
  element.style.top = `${100 * y}%`;
  return element;
}

/** share shows a bar with its figure. */
export const share = (x, classes, text = percent(x)) => el("span", { class: "sure" }, bar([[x, classes]]), el("span", { class: "figure" }, text));

/** bar draws shares from 0 to 1 side by side, each with a class for its colour, and lines over them. */
export function bar(parts, lines = []) {
  let x = 0;
  const drawn = parts.map(([share, colour]) => {
    const part = svg("rect", { class: `fill ${colour}`, x: `${100 * x}%`, width: `${100 * share}%`, height: "100%" });
    x += share;
    return part;
  });
  return svg("svg", { class: "bar", "aria-hidden": "true" }, drawn, lines);
}

/** line goes from one point of a drawing to another: 0 is left and top, 1 is right and bottom. */
export const line = (x1, y1, x2, y2) => svg("line", { x1: `${100 * x1}%`, y1: `${100 * y1}%`, x2: `${100 * x2}%`, y2: `${100 * y2}%` });

/** table makes a table. Each row is a list of cells: elements or text. */
export const table = (title, heads, rows) =>
  el("table", null,
    el("caption", { class: "visually-hidden" }, title),
    el("thead", null, el("tr", null, heads.map((head) => el("th", { scope: "col" }, head)))),
    el("tbody", null, rows.map(([first, ...others]) => el("tr", null,
      el("th", { scope: "row" }, first),
      others.map((cell, i) => el("td", { "data-head": heads[i + 1].textContent ?? heads[i + 1] }, cell))))));

/** copyBox shows a command with a button that copies it. */
export function copyBox(command) {
  const code = el("code", null, new Text(command)); // forPage must not reword it
  const button = el("button", { type: "button", "aria-live": "polite", onclick: async () => {
    try {
      await navigator.clipboard.writeText(command);
      button.textContent = "Copied";
    } catch { // browsers allow it on https and localhost only
      getSelection().selectAllChildren(code);
      button.textContent = document.execCommand("copy") ? "Copied" : "Press Ctrl+C";
    }
  } }, "Copy");
  return el("div", { class: "copy" }, code, button);
}

const digits = new Intl.NumberFormat("en", { maximumSignificantDigits: 4, useGrouping: false });
export const number = (x) => (Number.isInteger(x) ? String(x) : digits.format(x));
export const percent = (x, decimals = 0) => `${Number((100 * x).toFixed(decimals))}%`;
export const count = (n) => n.toLocaleString("en");
export const rowCount = (n) => `${count(n)} ${n === 1 ? "row" : "rows"}`;
const time = (date) => new Date(date).toLocaleTimeString("en", { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });

/**
 * timeOrDay shows the time if it is today, and else the date.
 * @param {string} date
 */
export function timeOrDay(date) {
  const isToday = new Date(date).toDateString() === new Date().toDateString();
  return isToday ? time(date) : new Date(date).toLocaleDateString("en", { month: "short", day: "numeric" });
}

const names = new Set();

/** keepNames takes names of members and columns. They stay as typed, also at the beginning of a sentence. */
export const keepNames = (more) => more.forEach(({ name }) => names.add(name));

/** sentence makes one of the node's short texts. */
export function sentence(text) {
  const isName = [...names].some((name) => text.startsWith(name) && !/^[\w-]/.test(text.slice(name.length)));
  return (isName ? text.slice(0, 1) : text.slice(0, 1).toUpperCase()) + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}

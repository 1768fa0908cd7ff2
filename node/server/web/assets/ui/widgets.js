// Small parts that all tabs use.
import { forPage } from "../advice.js";
import { redraw } from "../store/store.js";
import { el, svg } from "./dom.js";
import { capitalised, percent } from "./format.js";

/** @typedef {[level: "good" | "warn" | "bad", title: string, text: string]} Judgement */

/** @type {(classes: string) => HTMLElement} */
export const swatch = (classes) => el("span", { class: `swatch ${classes}`, "aria-hidden": "true" });

/** @type {(name: string) => HTMLElement} keeps a name on one line */
export const whole = (name) => el("span", { class: "whole", title: name }, name);

/**
 * prose keeps names such as laptop-1, and flags, from breaking at their hyphens.
 * @param {string} text
 */
export const prose = (text) => forPage(text).split(/(\s+)/).map((word) => {
  if (/^--[a-z]/.test(word)) return el("abbr", { class: "word whole", title: "A command-line flag: start the node with it in a terminal" }, word);
  return word.includes("-") ? el("span", { class: "word whole" }, word) : word;
});

/**
 * banner shows judgements, in the colour of the worst. It returns undefined if there are none.
 * @param {Judgement[]} judgements
 */
export function banner(judgements) {
  const worst = ["bad", "warn", "good"].find((level) => judgements.some(([own]) => own === level));
  if (!worst) return undefined;
  return el("div", { class: `banner ${worst}` },
    el("span", { class: "icon", "aria-hidden": "true" }, worst === "good" ? "\u2713" : "!"),
    el("div", null, judgements.map(([, title, text]) => el("p", null, title && [el("strong", null, title), " "], prose(text)))));
}

/**
 * message shows a text of the node as a banner. Each line becomes a paragraph.
 * @param {"good" | "warn" | "bad"} level
 * @param {string} text
 * @param {{name: string}[]} [named] columns that the node does not have yet
 */
export const message = (level, text, named) => banner(text.split("\n").map((line) => [level, "", capitalised(line, named)]));

/**
 * noteList shows the notes of the terminal.
 * @param {string[] | null} notes
 * @param {{name: string}[]} [named]
 */
export const noteList = (notes, named) => Boolean(notes?.length) && el("ul", { class: "notes muted small", "aria-label": "Notes" },
  notes?.map((note) => el("li", null, prose(capitalised(note, named)))));

/**
 * warnings makes judgements of the node's notes. They may end with a command, so they get no full stop.
 * @param {string[]} notes
 * @returns {Judgement[]}
 */
export const warnings = (notes) => [...new Set(notes)].map((note) => ["warn", "Note:", note]);

/** @type {(x: number, classes: string, text?: string) => HTMLElement} a bar with its figure */
export const share = (x, classes, text = percent(x)) => el("span", { class: "sure" }, bar([[x, classes]]), el("span", { class: "figure" }, text));

/**
 * bar draws shares from 0 to 1 side by side, and lines over them.
 * @param {[share: number, colour: string][]} parts
 * @param {SVGElement[]} [lines]
 */
export function bar(parts, lines = []) {
  let x = 0;
  const drawn = parts.map(([width, colour]) => {
    const part = svg("rect", { class: `fill ${colour}`, x: `${100 * x}%`, width: `${100 * width}%`, height: "100%" });
    x += width;
    return part;
  });
  return svg("svg", { class: "bar", "aria-hidden": "true" }, drawn, lines);
}

/**
 * line goes from one point of a drawing to another: 0 is left and top, 1 is right and bottom.
 * @type {(x1: number, y1: number, x2: number, y2: number) => SVGElement}
 */
export const line = (x1, y1, x2, y2) => svg("line", { x1: `${100 * x1}%`, y1: `${100 * y1}%`, x2: `${100 * x2}%`, y2: `${100 * y2}%` });

/**
 * @param {string} title for screen readers
 * @param {(string | HTMLElement)[]} heads
 * @param {unknown[][]} rows each is a list of cells, of which the first is its heading
 */
export function table(title, heads, rows) {
  const texts = heads.map((head) => (typeof head === "string" ? head : head.textContent));
  return el("table", null,
    el("caption", { class: "visually-hidden" }, title),
    el("thead", null, el("tr", null, heads.map((head) => el("th", { scope: "col" }, head)))),
    el("tbody", null, rows.map(([first, ...others]) => el("tr", null,
      el("th", { scope: "row" }, first),
      others.map((cell, i) => el("td", { "data-head": texts[i + 1] }, cell))))));
}

let lastCopy = { command: "", result: "" };

/**
 * copyBox shows a command with a button that copies it.
 * @param {string} command
 */
export function copyBox(command) {
  /** @param {Event} event */
  async function copy(event) {
    const code = /** @type {Node} */ (/** @type {Node} */ (event.currentTarget).previousSibling);
    try {
      await navigator.clipboard.writeText(command);
      lastCopy = { command, result: "Copied" };
    } catch { // browsers allow it on https and localhost only
      const focused = document.activeElement;
      getSelection()?.selectAllChildren(code);
      lastCopy = { command, result: document.execCommand("copy") ? "Copied" : "Press Ctrl+C" };
      if (focused instanceof HTMLInputElement) focused.select(); // or it takes no keys
    }
    redraw();
  }
  return el("div", { class: "copy" },
    el("code", null, new Text(command)), // forPage must not reword it
    el("button", { type: "button", "aria-live": "polite", onclick: copy }, lastCopy.command === command ? lastCopy.result : "Copy"));
}

// Draws one plot of the map. People move over a large one with a pointer or with keys.
import { redraw } from "../store/store.js";
import { el, place, styled, svg } from "../ui/dom.js";

/**
 * @typedef {{x: number, y: number}} Place from 0, left and top, to 1
 *
 * @typedef {object} Explorer
 * @property {import("./axis.js").Axis[]} axes
 * @property {Place} [marker]
 * @property {(point: number) => string[]} describe
 * @property {(point: number) => void} choose
 */

/** @type {Record<string, number[]>} in points */
const keySteps = { ArrowLeft: [-2, 0], ArrowRight: [2, 0], ArrowUp: [0, -2], ArrowDown: [0, 2], Enter: [0, 0] };

/** The cursor is on the plot with this id, or on none. */
const cursor = { id: "", x: 0.5, y: 0.5, point: 0, isByKey: false };

/** @type {(describe: (point: number) => string[]) => string | false} what the keys have moved to, for screen readers */
export const spokenPoint = (describe) => cursor.id !== "" && cursor.isByKey && describe(cursor.point).join(". ");

/**
 * @param {import("./plot.js").Plot} plot
 * @param {Place} [marker]
 */
const picture = ({ n, label, regions, veil }, marker) => [
  svg("svg", { viewBox: `0 0 ${n - 1} ${n - 1}`, preserveAspectRatio: "none", role: "img", "aria-label": label },
    regions.map(({ colour, path }) => svg("path", { class: `region ${colour}`, d: path })),
    svg("path", { class: "faint", d: veil })),
  marker && place(el("span", { class: "marker" }), marker.x, marker.y),
];

/** @type {(plot: import("./plot.js").Plot, marker?: Place) => HTMLElement} */
export const smallPlot = (plot, marker) => el("div", { class: "plot" }, picture(plot, marker));

/**
 * largePlot has names and axes. A click on it predicts there.
 * @param {string} id
 * @param {import("./figures.js").Figure} figure
 * @param {Explorer} explorer
 */
export function largePlot(id, { plot, names }, { axes: [across, up], marker, describe, choose }) {
  const attributes = { id, class: "plot", tabindex: 0, role: "application", "aria-label": `${plot.label}. Arrow keys move, Enter predicts there.` };
  const drawing = el("div", { ...attributes, ...listeners(id, plot.n, choose) },
    picture(plot, marker),
    names.map((name) => nameView(name, marker)),
    across.ticks.map((tick) => place(el("span", { class: "tick across whole" }, tick.text), tick.place, 1)),
    up.ticks.map((tick) => place(el("span", { class: `tick up whole ${up.column.text ? "word" : ""}` }, tick.text), 0, 1 - tick.place)),
    el("span", { class: "axis across whole" }, across.column.name),
    el("span", { class: "axis up whole" }, up.column.name),
    cursor.id === id && [
      place(el("span", { class: "cursor" }), cursor.x, cursor.y),
      place(el("div", { class: "tip" }, describe(cursor.point).map((text) => el("p", { class: "whole" }, text))), cursor.x, cursor.y),
    ]);
  return el("div", { class: "big" }, styled(drawing, { "--across": across.ticks.length, "--up": up.ticks.length }));
}

/**
 * nameView moves a name past the marker, towards the middle, if the two might touch.
 * @param {import("./plot.js").Name} name
 * @param {Place} [marker]
 */
function nameView({ text, x, y }, marker) {
  const name = el("strong", { class: "name whole", "aria-hidden": "true" }, text);
  if (!marker || Math.abs(marker.x - x) > 0.3 || Math.abs(marker.y - y) > 0.12) return place(name, x, y);
  return styled(place(name, x, marker.y), { "margin-top": marker.y < 0.5 ? "1.25rem" : "-1.25rem" });
}

/**
 * @param {string} id
 * @param {number} n
 * @param {(point: number) => void} choose
 */
function listeners(id, n, choose) {
  /** @type {(to: number[], isByKey: boolean) => void} */
  const move = (to, isByKey) => {
    const [column, row] = to.map((part) => Math.min(Math.max(Math.round(part * (n - 1)), 0), n - 1));
    if (cursor.id === id && cursor.point === row * n + column) return;
    Object.assign(cursor, { id, x: column / (n - 1), y: row / (n - 1), point: row * n + column, isByKey });
    redraw();
  };
  const leave = () => {
    cursor.id = "";
    redraw();
  };
  /** @param {MouseEvent} event */
  const onmousemove = ({ clientX, clientY, currentTarget }) => {
    const { left, top, width, height } = /** @type {Element} */ (currentTarget).getBoundingClientRect();
    move([(clientX - left) / width, (clientY - top) / height], false);
  };
  /** @param {MouseEvent} event */
  const onclick = (event) => {
    onmousemove(event);
    choose(cursor.point);
  };
  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => {
    const step = keySteps[event.key];
    if (!step) return;
    event.preventDefault();
    move([cursor.x + step[0] / (n - 1), cursor.y + step[1] / (n - 1)], true);
    if (event.key === "Enter") choose(cursor.point);
  };
  return { onmousemove, onclick, onkeydown, onpointerleave: leave, onblur: leave };
}

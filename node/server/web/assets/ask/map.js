// The map's part of the tab "Ask": its controls, and its figures.
import { wasMorePrivate } from "../store/press.js";
import { redraw, store } from "../store/store.js";
import { member } from "../ui/classes.js";
import { el } from "../ui/dom.js";
import { grouped } from "../ui/format.js";
import { fieldOf } from "../ui/render.js";
import { swatch } from "../ui/widgets.js";
import { canBeAxis } from "./axis.js";
import { layout } from "./columns.js";
import { isCovered } from "./grid.js";
import { shownColumns, type } from "./input.js";
import { fitting, loadMap, map, whyOnRequest } from "./mapdata.js";
import { planeFromCard } from "./plane.js";
import { largePlot, smallPlot, spokenPoint } from "./plotview.js";
import { asked, outdatedBy, predictInput, shownPrediction } from "./prediction.js";

/** @typedef {import("./mapdata.js").Drawn} Drawn */

export function mapView() {
  const { columns, task } = layout(), usable = columns.filter(canBeAxis);
  if (usable.length < 2) return el("section", { id: "map", hidden: true });
  const shown = shownPrediction(), drawn = shown?.answer && map.drawn?.prediction.task === task ? map.drawn : undefined;
  const plane = fitting(map.chosen, columns) ?? fitting(drawn?.grid.plane, columns) ?? planeFromCard(columns);
  const canLoad = Boolean(shown?.answer && isCovered(shown));
  const isOutdated = drawn && !map.isLoading && !asked.pending && (drawn.prediction !== shown || outdatedBy(drawn.prediction));
  const reason = whyOnRequest(), { leaders, each } = drawn?.figures ?? {};
  return el("section", { id: "map", class: isOutdated && "is-outdated" },
    el("div", { class: "title" }, el("h2", null, "Map"), [0, 1].map((k) => axisChoice(k, plane, usable, canLoad))),
    el("p", { id: "map-offer", class: "muted small", hidden: !reason },
      el("button", { id: "map-draw", class: "chip", disabled: !canLoad, onclick: () => shown && loadMap(shown) }, "Draw the map"), " ", el("span", null, reason)),
    el("div", { class: "map-room" },
      el("div", { id: "map-area", class: "maps", "aria-busy": String(map.isLoading) }, drawn && figuresView(drawn)),
      el("p", { id: "map-busy" }, "Drawing the map\u2026")),
    el("p", { id: "map-said", class: "visually-hidden", role: "status" }, drawn && spokenPoint((point) => describe(drawn, point))),
    el("p", { id: "map-line", class: "muted small", role: "status" }, map.problem ? `There is no map: ${map.problem}` : drawn && gapsIn(drawn)),
    el("div", { class: "inline muted small" },
      restChoice(plane, canLoad),
      el("span", null, drawn && canClick(drawn) && (leaders || drawn.figures.joint) && "Click to predict.")),
    drawn && leaders && each && el("details", { id: "each" }, el("summary", null, "The map of each member"), el("div", { id: "each-area" }, eachView(drawn))));
}

/** @param {import("./grid.js").Plane} plane */
function choose(plane) {
  const shown = shownPrediction();
  map.chosen = plane;
  redraw();
  if (shown) loadMap(shown);
}

/**
 * @param {number} k 0 for the horizontal axis, 1 for the vertical one
 * @param {import("./grid.js").Plane} plane
 * @param {import("./columns.js").Column[]} usable
 * @param {boolean} isEnabled
 */
function axisChoice(k, plane, usable, isEnabled) {
  /** @param {Event} event */
  const onchange = (event) => {
    const name = fieldOf(event).value;
    choose({ ...plane, names: plane.names.includes(name) ? [...plane.names].reverse() : plane.names.with(k, name) });
  };
  return el("label", { class: "direction" },
    el("span", { "aria-hidden": "true" }, k === 0 ? "\u2192" : "\u2191"),
    el("select", { id: k === 0 ? "map-x" : "map-y", "aria-label": k === 0 ? "Horizontal axis" : "Vertical axis", disabled: !isEnabled, onchange },
      usable.map(({ name }) => el("option", { value: name, selected: name === plane.names[k] }, name))));
}

/**
 * @param {import("./grid.js").Plane} plane
 * @param {boolean} isEnabled
 */
function restChoice(plane, isEnabled) {
  const onchange = (/** @type {Event} */ event) => choose({ ...plane, keepsRest: fieldOf(event).checked });
  return el("label", { title: "The map varies two features. Without this tick, the other features are missing values." },
    el("input", { id: "map-rest", type: "checkbox", checked: plane.keepsRest, disabled: !isEnabled, onchange }), " Other features as in my input");
}

/** @type {(drawn: Drawn) => boolean} A point has the values of the map's row, so it must not leave if that has not. */
const canClick = ({ prediction }) => prediction.isExample || !wasMorePrivate(prediction.press);

/**
 * predictAt puts a point into the form, and predicts it.
 * @param {Drawn} drawn
 * @param {number} point
 */
function predictAt(drawn, point) {
  if (!canClick(drawn)) return;
  const values = new Map(drawn.prediction.row.columns.map(({ name }, i) => [name, drawn.grid.rows[point][i]]));
  const shown = new Set(shownColumns());
  for (const column of layout().columns) {
    const value = values.get(column.name) ?? null;
    if (value !== null || shown.has(column)) type(column, value);
  }
  map.chosen = drawn.grid.plane;
  predictInput();
}

/**
 * describe returns the lines for a point.
 * @param {Drawn} drawn
 * @param {number} point
 */
function describe({ prediction, grid, reply, figures }, point) {
  const { label } = reply.results[point] ?? {};
  if (!grid.rows[point]) return [];
  const values = grid.axes.map(({ column }) => `${column.name} ${grid.rows[point][prediction.row.columns.findIndex(({ name }) => name === column.name)]}`);
  const decided = label ? [store.card.target, reply.classes?.length ? label : grouped(label)].filter(Boolean).join(": ") : "No prediction";
  return [decided, values.join(", "), figures.leaderAt(point)].flatMap((line) => line || []);
}

/**
 * markerOf returns where the predicted row is on the map, or undefined.
 * @param {Drawn} drawn
 */
function markerOf({ grid, prediction }) {
  const { columns, values } = (shownPrediction() ?? prediction).row;
  const [x, up] = grid.axes.map((axis) => axis.place(values[columns.findIndex(({ name }) => name === axis.column.name)] ?? null));
  return x === null || up === null ? undefined : { x, y: 1 - up };
}

/** @type {(figure: {title: string, note: string | false}) => HTMLElement} */
const caption = ({ title, note }) => el("figcaption", null, el("strong", null, title), el("small", { class: "muted" }, note));

/** @param {Drawn} drawn */
function figuresView(drawn) {
  const { grid, figures: { joint, leaders } } = drawn;
  const explorer = {
    axes: grid.axes,
    marker: markerOf(drawn),
    describe: (/** @type {number} */ point) => describe(drawn, point),
    choose: (/** @type {number} */ point) => predictAt(drawn, point),
  };
  const hasVotes = drawn.reply.results.some(({ label }) => label);
  return [
    joint ? el("figure", null, caption(joint), largePlot("map-say", joint, explorer), legend(joint.legend, joint.scale))
      : el("p", { id: "map-flat", class: "muted" }, hasVotes ? `The prediction hardly changes with ${grid.plane.names.join(" and ")}.` : "No member votes on this map."),
    leaders ? el("figure", { class: "leaders" }, caption(leaders), largePlot("map-who", leaders, explorer)) : eachView(drawn),
  ];
}

/** @param {Drawn} drawn */
function eachView(drawn) {
  const { each } = drawn.figures, marker = markerOf(drawn);
  return each && el("figure", { class: "each" }, caption({ title: "Each member", note: each.note }),
    el("div", { class: `smalls ${each.plots.length > 6 ? "many" : ""}` },
      each.plots.map(({ name, plot }) => el("div", null, member(name, drawn.reply.votes), smallPlot(plot, marker)))));
}

/**
 * @param {import("./plot.js").Kind[]} kinds
 * @param {string} [scale] the quantity that they are steps of
 */
const legend = (kinds, scale) => el("ul", { class: "legend" },
  scale === undefined
    ? kinds.map(({ colour, text }) => el("li", { class: "label" }, swatch(colour), text))
    : el("li", { class: "label" }, `${scale} ${kinds[0].text}`, el("span", { class: "scale" }, kinds.map(({ colour }) => swatch(colour))), kinds.at(-1)?.text),
  el("li", { class: "label" }, el("span", { class: "marker" }), "your input"));

/** @param {Drawn} drawn */
function gapsIn({ reply: { votes, results }, figures }) {
  const missing = votes.filter(({ outcome }) => outcome !== "ok").map(({ name, down, outcome }) => `${name} (${down ? "down" : outcome})`);
  return [
    missing.length > 0 && `Not on the map: ${missing.length > 3 ? `${missing.length} members` : missing.join(", ")}.`,
    figures.joint && results.some(({ prediction }) => prediction === null) && " In empty regions, no member votes.",
  ];
}

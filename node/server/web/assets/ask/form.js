// The form: one field for each feature of the node's model, and for those that only teammates use.
import { keepHere } from "../store/connection.js";
import { Fetched } from "../store/fetched.js";
import { recipients } from "../store/press.js";
import { predictsImages, redraw, store } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { aboutModel } from "../ui/facts.js";
import { readings } from "../ui/numberfield.js";
import { fieldOf } from "../ui/render.js";
import { hasRange, hasTime, isList, layout, random, typical, write } from "./columns.js";
import { input, isNumeric, isUnclear, shownColumns, textOf, type } from "./input.js";
import { photoBox } from "./photo.js";
import { predictInput } from "./prediction.js";

/** @type {Fetched<import("../store/types.js").Card>} with rare categories; a guest never gets it */
const ownCard = new Fetched("/card");

/** @typedef {import("./columns.js").Column} Column */

export const formView = () => el("section", { class: "question" },
  el("h2", null, "Input"),
  el("form", { id: "form", class: "stack", onsubmit: submit },
    predictsImages() ? photoBox() : fieldsView(),
    input.whose.view("for", "Is this row from the same place as your table?", "field"),
    hereBox(),
    el("div", { class: "press" },
      el("button", { id: "ask", class: "primary", disabled: predictsImages() && !input.image, "aria-describedby": "recipients" }, "Predict"),
      el("p", { id: "recipients", class: "muted small" }, recipients())),
    !predictsImages() && el("div", { class: "buttons" },
      el("button", { id: "typical", type: "button", class: "chip", "aria-label": "Typical values", onclick: () => tryOut(typical) }, "Typical"),
      el("button", { id: "random", type: "button", class: "chip", "aria-label": "Random values", onclick: () => tryOut((column) => random(column, Math.random())) }, "Random"),
      el("button", { id: "clear", type: "button", class: "chip", "aria-label": "Clear all fields", onclick: () => fillAll(() => "") }, "Clear")),
    el("p", { id: "facts", class: "muted small" }, aboutModel(store.card))));

/** @param {Event} event */
function submit(event) {
  event.preventDefault();
  const unclear = shownColumns().find(isUnclear);
  input.showsProblems = Boolean(unclear);
  redraw();
  if (unclear) byId(idOf(unclear)).focus();
  else predictInput();
}

/** @param {(column: Column) => import("./input.js").Value} valueFor */
const fillAll = (valueFor) => shownColumns().forEach((column) => type(column, valueFor(column)));

/**
 * tryOut predicts made-up values. Nothing that she has typed is among them.
 * @param {(column: Column) => import("./input.js").Value} valueFor
 */
function tryOut(valueFor) {
  fillAll(valueFor);
  predictInput();
}

function hereBox() {
  const isForced = Boolean(store.card.here);
  const title = isForced ? "The node\u2019s own setting keeps this on."
    : "Never send inputs to teammates, from Batch and Scores either. Only this node\u2019s model and lent models vote.";
  const onchange = (/** @type {Event} */ event) => keepHere(fieldOf(event).checked);
  return el("label", { class: "here small", title },
    el("input", { id: "here", type: "checkbox", checked: isForced || store.keepsHere, disabled: isForced, onchange }), " Predict locally");
}

/** @type {(column: Column) => string} */
const idOf = (column) => `value-${layout().columns.indexOf(column)}`;

function fieldsView() {
  const { columns, isRoomy, hasLongNames } = layout(), shown = shownColumns();
  const hasMore = shown.length < columns.length;
  return [
    el("div", { id: "fields", class: `${isRoomy ? "roomy" : ""} ${hasLongNames ? "" : "short-names"}` }, shown.map(fieldView)),
    el("p", { class: "unknown muted small" }, hasMore ? "Empty and hidden features are unknown." : "Leave unknown values empty.",
      hasMore && el("button", { id: "all-fields", type: "button", class: "chip", onclick: showAll }, `Show all ${columns.length} features`)),
  ];
}

function showAll() {
  const shown = shownColumns(), next = layout().columns.find((column) => !shown.includes(column));
  input.showsAll = true;
  redraw();
  queueMicrotask(() => next && byId(idOf(next)).focus());
}

/** @param {Column} column */
function fieldView(column) {
  const id = idOf(column), hasProblem = input.showsProblems && isUnclear(column);
  const range = hasRange(column) && `${write(column, column.min)} to ${write(column, column.max)}`.replaceAll("T", " ");
  const onInput = (/** @type {Event} */ event) => type(column, fieldOf(event).value);
  const attributes = { id, "aria-describedby": `${id}-${hasProblem ? "problem" : "hint"}`, "aria-invalid": hasProblem && "true", oninput: onInput, onchange: onInput };
  return el("div", { id: `${id}-field`, class: "field" },
    el("label", { for: id, title: column.name }, column.name),
    el("small", { id: `${id}-hint`, class: "muted whole" }, range),
    isList(column) ? listView(column, attributes) : textView(column, attributes),
    hasProblem && problemView(column));
}

/** @type {(column: Column, attributes: Record<string, unknown>) => HTMLElement} */
const listView = (column, attributes) => el("select", attributes,
  ["", ...column.values ?? []].map((value) => el("option", { value, selected: value === textOf(column) }, value || "unknown")));

/**
 * @param {Column} column
 * @param {Record<string, unknown>} common attributes
 */
function textView(column, common) {
  const attributes = { ...common, value: textOf(column), placeholder: "unknown" };
  if (column.date) return el("input", { ...attributes, type: hasTime(column) ? "datetime-local" : "date", step: "any" });
  if (isNumeric(column)) {
    const hasNoMinus = hasRange(column) && (column.min ?? 0) >= 0; // like a phone's keypad for decimals
    return el("input", { ...attributes, type: "text", autocomplete: "off", inputmode: hasNoMinus ? "decimal" : "text" });
  }
  // The owner may choose rare categories, too. The rows that the page makes up never have them.
  const words = ownCard.get()?.columns.find(({ name }) => name === column.name)?.values ?? [];
  const options = [...new Set([...column.values ?? [], ...words])].map((value) => el("option", { value }, value));
  const list = `words-${common.id}`;
  return [el("input", { ...attributes, type: "text", list }), el("datalist", { id: list }, options)];
}

/**
 * problemView offers both readings of a number, or says that it is none.
 * @param {Column} column
 */
function problemView(column) {
  const id = idOf(column), both = readings(textOf(column));
  /** @param {string} text */
  const choose = (text) => {
    type(column, text);
    byId(id).focus();
  };
  return el("p", { id: `${id}-problem`, class: "problem bad-text", role: "alert" },
    both.length === 0 ? "This is not a number." : ["Which do you mean? ",
      both.map((text) => el("button", { type: "button", class: "chip", onclick: () => choose(text) }, text))]);
}

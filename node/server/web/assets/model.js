// The model of the node: what it is worth, its place on the board, and its kind and settings.
import { watchBoard } from "./board.js";
import { columnsPart, hasNoTick, untickedColumns } from "./columns.js";
import { byId, el, fill, sentence, task } from "./dom.js";
import { outcome, showProblem } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { showTab } from "./tabs.js";

/** @type {import("./settings.js").Setup} */
let setup;
/** @type {import("./board.js").Board | null} */
let lastBoard = null;
let inForm = ""; // the model and settings with which the form was filled, as JSON

const onlyForLabels = ["bayes"];

const kind = el("select", { id: "kind", "aria-describedby": "kind-about", onchange: showKind });

const boardOffer = el("section", { id: "board-offer", class: "stack", hidden: true },
  el("div", { class: "actions" }, el("p", { id: "board-offer-text", role: "status" }), takeButton("board")), outcome("board-outcome"));

/** offerAboveBoard offers the handed-out table where a member sees that it has no rank. */
export const offerAboveBoard = () => byId("board").before(boardOffer);

export function modelPart() {
  watchSetup(show);
  return el("section", { id: "my-model", class: "stack" },
    el("h2", null, "Your model"),
    el("div", { id: "model-place", role: "status" }),
    el("div", { id: "model-about" }),
    el("form", { class: "stack", onsubmit: train, oninput: () => byId("train").classList.add("primary") },
      el("div", { class: "inline" }, el("label", { class: "inline" }, el("strong", null, "Kind"), kind), el("span", { id: "kind-about", class: "muted small" })),
      el("div", { id: "params" }),
      columnsPart(),
      el("button", { id: "train" }, "Train this model")),
    outcome("model-outcome"));
}

/** @type {import("./settings.js").Watcher} */
function show(now) {
  const isFirst = !setup;
  setup = now;
  if (isFirst) watchBoard(showPlace);
  else showPlace(lastBoard);
  fill("model-about", setup.about?.map((line, i) => el("p", { class: i > 0 && "muted" }, line)));
  const model = JSON.stringify([setup.settings.model, setup.settings.params]);
  if (model === inForm) return; // what was typed stays
  inForm = model;
  byId("train").classList.remove("primary");
  if (kind.value && model === JSON.stringify([kind.value, typedParams()])) return; // and so does the cursor
  kind.replaceChildren(...setup.kinds.map(({ name }) => el("option", { value: name, selected: name === setup.settings.model }, name)));
  disableUnfitKinds();
  showKind();
}

/** disableUnfitKinds lets nobody choose a kind that cannot learn what the node predicts. */
export function disableUnfitKinds() {
  for (const option of kind.options) option.disabled = Boolean(task.isNumber) && onlyForLabels.includes(option.value);
}

/** showKind shows the settings of the chosen kind. An empty field means the default. */
function showKind() {
  const { name, about, params } = setup.kinds[kind.selectedIndex];
  const values = name === setup.settings.model ? setup.settings.params : undefined;
  fill("kind-about", sentence(about));
  fill("params", params?.map((param) => el("label", { class: "small" }, el("code", null, param.name),
    el("input", { id: `param-${param.name}`, name: param.name, inputmode: "decimal", autocomplete: "off", placeholder: param.default || "automatic", value: values?.[param.name] }),
    el("span", { class: "muted" }, param.about))));
}

/**
 * withPoint writes 0,05 as 0.05. It leaves 1,000 for the node to refuse, since that can be one or a thousand.
 * @param {string} text
 */
const withPoint = (text) => (/^[1-9]\d*,\d{3}$/.test(text) ? text : text.replace(/^(\d+),(\d+)$/, "$1.$2"));

/** @returns {Record<string, string>} */
function typedParams() {
  const fields = Array.from(byId("params").querySelectorAll("input"), ({ name, value }) => [name, withPoint(value.trim())]);
  return Object.fromEntries(fields.filter(([, value]) => value));
}

/** @param {Event} event */
function train(event) {
  event.preventDefault();
  if (hasNoTick()) {
    showProblem("model-outcome", "A model needs a column to learn from. Tick at least one.");
    return;
  }
  const model = kind.value, params = typedParams();
  change({ model, params, ignore: untickedColumns() }, "model-outcome", ({ about }) => ({ outcome: "model-outcome", text: `Your model is now ${model}.`, spoken: about?.[0] }));
}

/** @param {import("./board.js").Board | null} board */
function showPlace(board) {
  lastBoard = board;
  const entries = board?.entries ?? [], own = entries.find((entry) => entry.own);
  if (!board || !own) {
    fill("model-place");
    boardOffer.hidden = true;
    return;
  }
  const ranked = entries.filter(({ rank }) => rank).length;
  const equals = entries.filter(({ rank }) => rank === own.rank).length - 1;
  const place = own.rank
    ? [el("p", { class: "headline" }, `Place ${own.rank} of ${ranked}`, equals > 0 && el("small", { class: "muted" }, ` shared with ${equals} more`)),
      el("p", { class: "small" }, `${own.model}: ${board.is_number ? "error" : "accuracy"} ${own.text} on the test of ${board.keeper}`)]
    : [el("p", { class: "headline" }, "No place yet"), el("p", { class: "small" }, own.reason && sentence(own.reason))];
  const canTake = !own.rank && board.is_main && !setup.taken && !setup.settings["hand-out"];
  const offer = `${board.keeper} hands out a table for this test. Your own file is not deleted.`;
  boardOffer.hidden = !canTake;
  fill("board-offer-text", el("strong", null, "No place yet."), " ", offer);
  fill("model-place", el("div", { class: "banner" },
    el("div", null, place, canTake && el("p", { class: "small" }, offer)),
    canTake ? takeButton("model") : el("button", { id: "model-board", class: "chip", onclick: goToBoard }, "See the board")));
}

/**
 * takeButton makes a student of the node. Its kind of model may not suit the new table, so it starts with auto.
 * @param {string} place the button has the id PLACE-take, and shows its progress in PLACE-outcome
 */
function takeButton(place) {
  const take = () => change({ data: "", test: "", model: "auto" }, `${place}-outcome`, ({ taken }) => {
    showTab(byId("to-setup"));
    return { outcome: "data-outcome", focus: "data-outcome", text: `Your model has learnt from the table of ${taken}.` };
  });
  return el("button", { id: `${place}-take`, class: "primary", onclick: take }, "Take that table");
}

function goToBoard() {
  showTab(byId("to-test"));
  byId("to-test").focus();
}

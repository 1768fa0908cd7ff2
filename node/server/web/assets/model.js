// Step 2, the model: its score, its rank on the leaderboard, and its algorithm and hyperparameters.
import { watchBoard } from "./board.js";
import { columnsPart, hasNoTick, untickedColumns } from "./columns.js";
import { factWarnings, scoreFormat } from "./facts.js";
import { outcome, showProblem } from "./outcome.js";
import { change, watchCard, watchSetup } from "./settings.js";
import { showTab } from "./shell/tabs.js";
import { fold, step } from "./steps.js";
import { store } from "./store/store.js";
import { byId, el, fill } from "./ui/dom.js";
import { percent, sentence } from "./ui/format.js";
import { term } from "./ui/terms.js";
import { banner, whole } from "./ui/widgets.js";

/** @type {import("./settings.js").Setup} */
let setup;
/** @type {import("./board.js").Board | null} */
let lastBoard = null;
let inForm = ""; // the model and settings with which the form was filled, as JSON

const onlyForLabels = ["bayes"];

const kind = el("select", { id: "kind", "aria-describedby": "kind-about", onchange: showKind });
const hyperparameters = el("details", { id: "hyperparameters" }, el("summary", null, "Hyperparameters"), el("div", { id: "params" }));

const boardOffer = el("section", { id: "board-offer", class: "stack", hidden: true },
  el("div", { class: "actions" }, el("p", { id: "board-offer-text", role: "status" }), takeButton("board")), outcome("board-outcome"));

/** offerAboveBoard offers the handed-out table where a member sees that it has no rank. */
export const offerAboveBoard = () => byId("board").before(boardOffer);

export function modelPart() {
  watchSetup(show);
  watchCard(showScores);
  return step("my-model", 2, "Model",
    el("div", { id: "model-now", class: "stack" }),
    el("div", { id: "model-place", role: "status" }),
    el("form", { class: "stack", onsubmit: train, oninput: () => byId("train").classList.add("primary") },
      el("div", null, el("label", { class: "above" }, el("strong", null, "Algorithm"), kind), el("p", { id: "kind-about", class: "muted small" })),
      hyperparameters,
      columnsPart(),
      el("button", { id: "train" }, "Train")),
    outcome("model-outcome"),
    el("div", { class: "folds" }, fold("model-details", "Model details", el("div", { id: "model-about", class: "small" }))));
}

/**
 * showScores shows the validation score of the model beside its baseline, and what limits it.
 * @param {import("./settings.js").Card} card
 */
function showScores({ kind: algorithm, accuracy, number, facts, later }) {
  const score = number?.error || accuracy, format = number ? scoreFormat([number.error]) : percent;
  /** @type {(name: string, value: number) => HTMLElement} */
  const stat = (name, value) => el("div", null, el("dt", null, term(name)), el("dd", null, format(value)));
  const warnings = [...factWarnings(facts), facts?.give_away && "Untick features that are unknown at prediction time."];
  fill("model-now",
    el("dl", { class: "stats" },
      el("div", null, el("dt", null, "In use"), el("dd", null, whole(algorithm))),
      score && stat(number ? "MAE" : "Accuracy", score),
      facts && stat("Baseline", facts.fixed),
      later && stat("On later dates", later.error ?? later.accuracy ?? 0)),
    banner(warnings.flatMap((text) => text || []).map((text) => ["warn", "", text])));
}

/** @type {import("./settings.js").Watcher} */
function show(now) {
  const isFirst = !setup;
  setup = now;
  if (isFirst) watchBoard(showPlace);
  else showPlace(lastBoard);
  fill("model-about", setup.about?.map((line) => el("p", null, line)));
  const model = JSON.stringify([setup.settings.model, setup.settings.params]);
  disableUnfitKinds();
  if (model === inForm) return; // what was typed stays
  inForm = model;
  byId("train").classList.toggle("primary", Boolean(setup.taken)); // a student's next step is always another model
  if (kind.value && model === JSON.stringify([kind.value, typedParams()])) return; // and so does the cursor
  kind.replaceChildren(...setup.kinds.map(({ name }) => el("option", { value: name, selected: name === setup.settings.model }, name)));
  disableUnfitKinds();
  showKind();
}

/** disableUnfitKinds lets nobody choose a kind that cannot learn what the node predicts. */
function disableUnfitKinds() {
  for (const option of kind.options) option.disabled = Boolean(store.ownCard?.number) && onlyForLabels.includes(option.value);
}

/** showKind shows the settings of the chosen kind. An empty field means the default. */
function showKind() {
  const { name, about, params } = setup.kinds[kind.selectedIndex];
  const values = name === setup.settings.model ? setup.settings.params : undefined;
  fill("kind-about", sentence(about));
  hyperparameters.hidden = !params?.length;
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
    showProblem("model-outcome", "A model needs a feature. Tick at least one.");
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
    ? [el("p", { class: "headline" }, `Rank ${own.rank} of ${ranked}`, equals > 0 && el("small", { class: "muted" }, ` tied with ${equals} more`)),
      el("p", { class: "small" }, `${own.model}: ${board.is_number ? "MAE" : "accuracy"} ${own.text} on the hidden test`, own.note && `. ${sentence(own.note)}`)]
    : [el("p", { class: "headline" }, "No rank yet"), el("p", { class: "small" }, own.reason && sentence(own.reason))];
  const canTake = !own.rank && board.is_main && !setup.taken && !setup.settings["hand-out"];
  const offer = `${board.keeper} hands out a table for this test. Your own file is not deleted.`;
  boardOffer.hidden = !canTake;
  fill("board-offer-text", el("strong", null, "No rank yet."), " ", offer);
  fill("model-place", el("div", { class: "banner" },
    el("div", null, place, canTake && el("p", { class: "small" }, offer)),
    canTake ? takeButton("model") : el("button", { id: "model-board", class: "chip", onclick: goToBoard }, "Leaderboard")));
}

/**
 * takeButton makes a student of the node. Its kind of model may not suit the new table, so it starts with auto.
 * @param {string} place the button has the id PLACE-take, and shows its progress in PLACE-outcome
 */
function takeButton(place) {
  const take = () => change({ data: "", test: "", model: "auto" }, `${place}-outcome`, ({ taken }) => {
    showTab("setup");
    return { outcome: "data-outcome", focus: "data-outcome", text: `Your model is trained on the table from ${taken}.` };
  });
  return el("button", { id: `${place}-take`, class: "primary", onclick: take }, "Use that table");
}

function goToBoard() {
  showTab("test");
  byId("to-test").focus();
}

// Step 2, the model: its score, and its algorithm and hyperparameters.
import { change } from "../store/settings.js";
import { el } from "../ui/dom.js";
import { factWarnings, scoreFormat } from "../ui/facts.js";
import { fold } from "../ui/folds.js";
import { percent, sentence } from "../ui/format.js";
import { readings } from "../ui/numberfield.js";
import { outcome, showProblem } from "../ui/outcome.js";
import { onEdit, onSubmit } from "../ui/render.js";
import { term } from "../ui/terms.js";
import { banner, whole } from "../ui/widgets.js";
import { rankView } from "./rank.js";
import { isEdited, recipeOf } from "./recipe.js";
import { featureTicks, usableColumns } from "./taken.js";

/** @typedef {import("../store/types.js").Setup} Setup */

const onlyForClasses = ["bayes"];

/** @param {Setup} setup */
export const modelStep = (setup) => [
  el("div", { id: "model-now", class: "stack" }, scores(setup.model)),
  el("div", { id: "model-place", role: "status" }, rankView()),
  form(setup),
  outcome("model-outcome"),
  el("div", { class: "folds" },
    fold("model-details", "Model details", el("div", { id: "model-about", class: "small" }, setup.about?.map((line) => el("p", null, line))))),
];

/**
 * scores shows the validation score of the model beside its baseline, and what limits it.
 * @param {import("../store/types.js").OwnModel} model
 */
function scores({ kind, score, is_number: isNumber, facts, later }) {
  const format = isNumber ? scoreFormat([score]) : percent;
  /** @type {(name: string, value: number) => HTMLElement} */
  const stat = (name, value) => el("div", null, el("dt", null, term(name)), el("dd", null, format(value)));
  const warnings = [...factWarnings(facts), ...facts?.give_away ? ["Untick features that are unknown at prediction time."] : []];
  return [
    el("dl", { class: "stats" },
      el("div", null, el("dt", null, "In use"), el("dd", null, whole(kind))),
      score && stat(isNumber ? "MAE" : "Accuracy", score),
      facts && stat("Baseline", facts.fixed),
      later && stat("On later dates", later.error ?? later.accuracy ?? 0)),
    banner(warnings.map((text) => ["warn", "", text])),
  ];
}

/** @param {Setup} setup */
function form(setup) {
  const recipe = recipeOf(setup), { kinds, settings } = setup;
  const kind = kinds.find(({ name }) => name === recipe.model) ?? kinds[0];
  const chooseKind = (/** @type {string} */ model) => Object.assign(recipe, { model, params: model === settings.model ? { ...settings.params } : {} });
  const options = kinds.map(({ name }) =>
    el("option", { value: name, selected: name === kind.name, disabled: Boolean(setup.model.is_number) && onlyForClasses.includes(name) }, name));
  const fields = kind.params?.map(({ name, about, default: usual }) => el("label", { id: `about-${name}`, class: "small" }, el("code", null, name),
    el("input", { id: `param-${name}`, inputmode: "decimal", autocomplete: "off", placeholder: usual || "automatic", value: recipe.params[name] ?? "",
      ...onEdit((text) => { recipe.params[name] = text; }) }),
    el("span", { class: "muted" }, about)));
  return el("form", { class: "stack", ...onSubmit(() => train(setup, kind.name)) },
    el("div", null,
      el("label", { class: "above" }, el("strong", null, "Algorithm"), el("select", { id: "kind", "aria-describedby": "kind-about", ...onEdit(chooseKind) }, options)),
      el("p", { id: "kind-about", class: "muted small" }, sentence(kind.about))),
    el("details", { id: "hyperparameters", hidden: !fields?.length }, el("summary", null, "Hyperparameters"), el("div", { id: "params" }, fields)),
    featureTicks(setup),
    el("button", { id: "train", class: (isEdited(setup) || Boolean(setup.taken)) && "primary" }, "Train")); // a student's next step is always another model
}

/**
 * withPoint writes 0,05 as 0.05. It leaves 1,000 for the node to refuse, since that can be one or a thousand.
 * @param {string} text
 */
const withPoint = (text) => (readings(text).length === 1 ? readings(text)[0] : text.trim());

/**
 * @param {Setup} setup
 * @param {string} model
 */
function train(setup, model) {
  const recipe = recipeOf(setup), usable = usableColumns(setup);
  if (usable?.every((name) => recipe.ignore.includes(name))) {
    showProblem("model-outcome", "A model needs a feature. Tick at least one.");
    return;
  }
  const params = Object.fromEntries(Object.entries(recipe.params).map(([name, text]) => [name, withPoint(text)]).filter(([, value]) => value));
  change({ model, params, ignore: usable && recipe.ignore }, "model-outcome", {
    done: ({ about }) => ({ text: `Your model is now ${model}.`, spoken: about?.[0] }),
  });
}

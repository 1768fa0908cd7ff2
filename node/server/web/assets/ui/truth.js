// Gives the true label to a prediction of this node. The marks are those of the node's labelled rows.
import { call, messageOf } from "../store/api.js";
import { redraw, store } from "../store/store.js";
import { classes, tag } from "./classes.js";
import { el } from "./dom.js";
import { grouped, sentence } from "./format.js";
import { numberField, typedNumber } from "./numberfield.js";

const mostChips = 10; // classes; of more, people choose from a list

/** @type {{round: string, text: string} | undefined} why the last label was not saved */
let failure;

/** whoGetsLabels says what leaves with a labelled row. It belongs beside the pickers. */
export const whoGetsLabels = () => store.labels?.leaves && el("p", { class: "leaves muted small" }, store.labels.leaves);

/** @param {string} round */
export function truthPicker(round) {
  const name = classes().length > 0 ? "True label" : "True value";
  const saved = store.labels?.rounds?.[round];
  /** @type {(label: string) => HTMLElement} */
  const chip = (label) => el("button", { type: "button", class: "chip", "aria-pressed": String(label === saved), onclick: () => save(round, label) }, tag(label, label));
  const hasChips = classes().length > 0 && classes().length <= mostChips;
  return [
    el("span", { class: "muted" }, `${name}:`),
    el("div", { class: "picker", role: "group", "aria-label": name }, hasChips ? classes().map(chip) : truthForm(round, name, saved)),
    failure?.round === round && el("span", { class: "bad-text", role: "alert" }, sentence(failure.text)),
  ];
}

/**
 * @param {string} round
 * @param {string} name
 * @param {string} [saved]
 */
function truthForm(round, name, saved) {
  const attributes = { name: "truth", required: true, "aria-label": name };
  const isNumber = classes().length === 0;
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.currentTarget);
    save(round, isNumber ? typedNumber(form.truth) : form.truth.value);
  }
  const options = classes().toSorted().map((label) => el("option", { value: label }, label));
  return el("form", { class: `of-${round} inline`, onsubmit: submit }, // another round gets an empty field
    isNumber ? numberField(attributes) : el("select", attributes, el("option", { value: "" }, "Choose\u2026"), options),
    el("button", { class: "chip" }, "Save"),
    el("span", { role: "status" }, saved && `Saved: ${isNumber ? grouped(saved) : saved}`));
}

/**
 * @param {string} round
 * @param {string} label
 */
async function save(round, label) {
  failure = await call("/labels", [{ round, label }]).then(() => undefined, (problem) => ({ round, text: messageOf(problem) }));
  redraw();
}

// The name of the node. Who keeps a test is asked for one, since the title of the leaderboard has it.
import { outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { unfold } from "./steps.js";
import { byId, el } from "./ui/dom.js";

/**
 * nameForm makes a form with the id PLACE-name. It has the class "asks" while a keeper has chosen no name.
 * @param {string} place
 * @param {string} [next] the id of the element that gets the focus afterwards
 */
export function nameForm(place, next) {
  const id = `${place}-name`, label = el("label", { for: `${id}-field` });
  const field = el("input", { id: `${id}-field`, required: true, maxlength: "60", pattern: ".*\\S.*", autocomplete: "name", spellcheck: "false" });
  const form = el("form", { id, class: "name-form stack", onsubmit: save },
    el("div", { class: "actions" }, label, field, el("button", null, "Save")), outcome(`${id}-outcome`));

  /** @param {Event} event */
  async function save(event) {
    event.preventDefault();
    const name = field.value.trim();
    localStorage.setItem("chosen-name", name); // the name that Caucus has made up may be the right one
    if (!await change({ name }, `${id}-outcome`, () => ({ outcome: `${id}-outcome`, text: `The others now see you as ${name}.`, focus: next }))) return;
    field.value = "";
    form.classList.remove("asks");
  }

  watchSetup(({ settings: { name = "", test, "hand-out": handsOut }, unnamed }) => {
    const asks = form.classList.toggle("asks", Boolean(test || handsOut) && unnamed && localStorage.getItem("chosen-name") !== name);
    label.textContent = asks ? `What is your name? The leaderboard calls you \u201c${name}\u201d.` : "Your name";
    if (asks) unfold(form);
    field.placeholder = asks ? "" : name;
  });
  return form;
}

/** askAboveBoard asks for the name where a teacher sees that it is missing. */
export const askAboveBoard = () => byId("board").before(nameForm("board", "to-test"));

// The name of the node. Whoever invites others or keeps a test is asked for one, since the others see it.
import { change } from "../store/settings.js";
import { canChange, savedSettings, store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { outcome } from "../ui/outcome.js";
import { onEdit, onSubmit } from "../ui/render.js";

let typed = "";

/** asksForName reports whether the node has a name that Caucus has made up, and that she has not confirmed. */
export const asksForName = () => canChange() && Boolean(store.setup?.unnamed) && localStorage.getItem("chosen-name") !== savedSettings().name;

/**
 * nameForm makes a form with the id PLACE-name.
 * @param {string} place
 * @param {string} [next] the id of the element that gets the focus afterwards
 */
export function nameForm(place, next) {
  const id = `${place}-name`, { name } = savedSettings(), asks = asksForName();
  const save = () => change({ name: typed.trim() }, `${id}-outcome`, {
    done({ settings }) {
      localStorage.setItem("chosen-name", settings.name ?? ""); // the name that Caucus has made up may be the right one
      typed = "";
      return { text: `The others now see you as ${settings.name}.`, focus: next };
    },
  });
  return el("form", { id, class: `name-form stack ${asks ? "asks" : ""}`, ...onSubmit(save) },
    el("div", { class: "actions" },
      el("label", { for: `${id}-field` }, asks ? `What is your name? The others see you as \u201c${name}\u201d.` : "Your name"),
      el("input", { id: `${id}-field`, required: true, maxlength: "60", pattern: ".*\\S.*", autocomplete: "name", spellcheck: "false",
        placeholder: !asks && name, value: typed, ...onEdit((text) => { typed = text; }) }),
      el("button", null, "Save")),
    outcome(`${id}-outcome`));
}

// The part of the tab "Ask" that shows the form's request as code.
import { predictsImages, redraw, store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { copyBox, prose } from "../ui/widgets.js";
import { featuresOf, input, typedRow } from "./input.js";
import { asked } from "./prediction.js";
import { languages } from "./snippets.js";

let [language] = languages;
let isOpen = false;

/** @param {Event} event */
function toggle(event) {
  isOpen = /** @type {HTMLDetailsElement} */ (event.currentTarget).open;
  redraw();
}

export const codeView = () => el("section", { id: "code-part" },
  el("details", { id: "code", ontoggle: toggle },
    el("summary", null, el("h2", null, "This request as code")),
    el("div", { id: "snippet", class: "stack" }, isOpen && snippetView())));

function snippetView() {
  const options = { for: input.whose.value, here: store.keepsHere || Boolean(store.card.here), why: asked.wantsExplanation };
  const needsPassword = Boolean(store.team?.members_only); // or the request would be refused, or lose votes
  const code = language.write({
    url: `${location.origin}/consensus`,
    features: predictsImages() ? undefined : featuresOf(typedRow()),
    options: Object.fromEntries(Object.entries(options).filter(([, value]) => value)),
    needsPassword,
  });
  return [
    el("div", { class: "picker", role: "group", "aria-label": "Language" }, languages.map(languageButton)),
    copyBox(code),
    el("p", { class: "muted small" }, prose(language.hint), " The reply has the prediction in ", el("code", null, store.card.number ? "prediction" : "label"), "."),
    needsPassword && el("p", { class: "small" }, "Some votes are for members only. Set ", el("code", null, "CAUCUS_PASSWORD"),
      " to the output of ", el("code", null, "caucus invite --password"), ", and keep it out of web pages."),
  ];
}

/** @param {typeof language} choice */
function languageButton(choice) {
  const choose = () => {
    language = choice;
    redraw();
  };
  return el("button", { id: `code-${choice.name}`, class: "chip", "aria-pressed": String(choice === language), onclick: choose }, choice.name);
}

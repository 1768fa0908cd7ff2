// The part of the tab "Ask" that shows the form's request as code.
import { byId, copyBox, el, fill, prose, task } from "./dom.js";
import { columns, row } from "./form.js";
import { languages } from "./snippets.js";

const part = /** @type {HTMLDetailsElement} */ (byId("code"));
const why = /** @type {HTMLDetailsElement} */ (byId("why"));
const here = /** @type {HTMLInputElement} */ (byId("here"));
const whose = /** @type {HTMLSelectElement} */ (byId("for"));

let [language] = languages;
let needsPassword = false;

part.addEventListener("toggle", showCode);
why.addEventListener("toggle", showCode);
for (const event of ["input", "click"]) byId("form").addEventListener(event, showCode); // buttons fill the form, too

/**
 * setNeedsPassword says whether a request without the password would be refused, or lose votes.
 * @param {boolean} isNeeded
 */
export function setNeedsPassword(isNeeded) {
  needsPassword = isNeeded;
  showCode();
}

/** @returns {import("./snippets.js").Prediction} */
function currentRequest() {
  const options = Object.entries({ for: whose.value, here: here.checked, why: why.open }).filter(([, value]) => value);
  const features = row().flatMap((value, i) => (value === null && columns[i].others ? [] : [[columns[i].name, value]]));
  return {
    url: `${location.origin}/consensus`,
    features: columns[0]?.picture ? undefined : Object.fromEntries(features),
    options: Object.fromEntries(options),
    needsPassword,
  };
}

/** showCode updates the code, if it is unfolded. */
export function showCode() {
  if (!part.open) return;
  const code = language.write(currentRequest());
  if (code === part.querySelector(".copy code")?.textContent) return; // somebody may be selecting it
  fill("snippet",
    el("div", { class: "picker", role: "group", "aria-label": "Language" }, languages.map(languageButton)),
    copyBox(code),
    el("p", { class: "muted small" }, prose(language.hint), " The reply has the prediction in ", el("code", null, task.isNumber ? "prediction" : "label"), "."),
    needsPassword && el("p", { class: "small" }, "Some votes are for members only. Set ", el("code", null, "CAUCUS_PASSWORD"),
      " to the output of ", el("code", null, "caucus invite --password"), ", and keep it out of web pages."));
}

/** @param {typeof language} choice */
function languageButton(choice) {
  const choose = () => {
    language = choice;
    showCode();
  };
  return el("button", { id: `code-${choice.name}`, class: "chip", "aria-pressed": String(choice === language), onclick: choose }, choice.name);
}

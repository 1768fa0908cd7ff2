// The .caucus files that teammates have sent. Each model in them votes as a member.
import { outcome, showProblem } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { isMail } from "./shell/drops.js";
import { showTab } from "./shell/tabs.js";
import { fold } from "./steps.js";
import { byId, el, fill } from "./ui/dom.js";
import { upload } from "./upload.js";

/** @type {string[]} */
let inUse = [];

export function mailPart() {
  watchSetup(({ settings }) => {
    inUse = settings.with ?? [];
    fill("mail", inUse.map((name) => el("li", null,
      el("span", { class: "whole", title: name }, name),
      el("button", { class: "chip", "aria-label": `Remove ${name}`, onclick: () => takeOut(name) }, "Remove"))));
    byId("mail").hidden = !inUse.length;
  });
  const field = el("input", { type: "file", accept: ".caucus", multiple: true, hidden: true, onchange: () => {
    const files = [...field.files ?? []];
    field.value = ""; // so that the same file can be chosen again
    if (files.length) bringMail(files);
  } });
  return fold("my-mail", "Members from files",
    el("p", { class: "muted small" }, "A teammate\u2019s exported model (.caucus) votes on your machine until you remove it."),
    el("ul", { id: "mail" }),
    el("div", { class: "actions" }, el("button", { id: "mail-add", type: "button", onclick: () => field.click() }, "Add a model file"), field),
    outcome("mail-outcome"));
}

/**
 * bringMail uploads files, and lets their models vote.
 * @param {File[]} files
 */
export async function bringMail(files) {
  showTab("setup");
  byId("my-mail").scrollIntoView({ block: "center" });
  const other = files.find(({ name }) => !isMail(name));
  if (other) return showProblem("mail-outcome", new Error(`The name ${other.name} does not end in .caucus. Only exported model files can be added here.`));
  const names = [];
  for (const file of files) {
    const name = await upload(file, "mail-outcome");
    if (!name) return;
    names.push(name);
  }
  await addMail(names);
}

/** @param {string[]} names of uploads */
export const addMail = (names) => use([...inUse, ...names], `Your team now has the votes of ${names.join(", ")}.`);

/** @param {string} name */
const takeOut = (name) => use(inUse.filter((other) => other !== name), `The file ${name} no longer votes.`);

/**
 * @param {string[]} names all files that vote from now on
 * @param {string} text what to say then
 */
const use = (names, text) => change({ with: names }, "mail-outcome", () => ({ outcome: "mail-outcome", text, focus: "mail-add" }));

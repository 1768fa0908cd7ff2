// The .caucus files that teammates have sent. Each model in them votes as a member.
import { isMail } from "../shell/drops.js";
import { showTab } from "../shell/tabs.js";
import { change } from "../store/settings.js";
import { canChange, savedSettings } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { outcome, showProblem } from "../ui/outcome.js";
import { fieldOf } from "../ui/render.js";
import { upload } from "../ui/upload.js";
import { whole } from "../ui/widgets.js";
import { closePreview } from "./preview.js";

const inUse = () => savedSettings().with ?? [];

export function mailFold() {
  const onchange = (/** @type {Event} */ event) => {
    const files = [...fieldOf(event).files ?? []];
    fieldOf(event).value = ""; // so that the same file can be chosen again
    if (files.length) bringMail(files);
  };
  return fold("my-mail", "Members from files",
    el("p", { class: "muted small" }, "A teammate\u2019s exported model (.caucus) votes on your machine until you remove it."),
    inUse().length > 0 && el("ul", { id: "mail" }, inUse().map((name) => el("li", null, whole(name),
      el("button", { class: "chip", "aria-label": `Remove ${name}`, onclick: () => takeOut(name) }, "Remove")))),
    el("div", { class: "actions" },
      el("button", { id: "mail-add", type: "button", onclick: () => byId("mail-field").click() }, "Add a model file"),
      el("input", { id: "mail-field", type: "file", accept: ".caucus", multiple: true, hidden: true, onchange })),
    outcome("mail-outcome"));
}

/**
 * takeMail takes teammates' files on any tab, before another part can read them as a table.
 * @type {import("../shell/drops.js").Taker}
 */
export function takeMail({ files }) {
  if (!canChange() || !files.some(({ name }) => isMail(name))) return false;
  closePreview();
  showTab("setup");
  bringMail(files);
  return true;
}

/** @param {File[]} files */
async function bringMail(files) {
  const other = files.find(({ name }) => !isMail(name));
  if (other) return showProblem("mail-outcome", `The name ${other.name} does not end in .caucus. Only exported model files can be added here.`);
  const names = [];
  for (const file of files) {
    const name = await upload(file, "mail-outcome");
    if (!name) return;
    names.push(name);
  }
  await addMail(names);
}

/** @param {string[]} names of uploads */
export const addMail = (names) => use([...inUse(), ...names], `Your team now has the votes of ${names.join(", ")}.`);

/** @param {string} name */
const takeOut = (name) => use(inUse().filter((other) => other !== name), `The file ${name} no longer votes.`);

/**
 * @param {string[]} names all files that vote from now on
 * @param {string} text what to say then
 */
const use = (names, text) => change({ with: names }, "mail-outcome", { done: () => ({ text, focus: "mail-add" }) });

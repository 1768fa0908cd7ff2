// The list of all that was uploaded.
import { isMail } from "../shell/drops.js";
import { remove } from "../store/api.js";
import { store, until } from "../store/store.js";
import { el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { fileSize } from "../ui/format.js";
import { showDone, showProblem } from "../ui/outcome.js";
import { pathOf } from "../ui/upload.js";
import { whole } from "../ui/widgets.js";
import { addMail } from "./mail.js";
import { openPreview } from "./preview.js";

export const uploadsFold = () => store.uploads?.length && fold("my-uploads", "Uploaded files",
  el("p", { class: "muted small" }, "Your node keeps these copies. Deleting one leaves your original."),
  el("ul", { id: "uploads" }, store.uploads.map(({ name, bytes, in_use: isInUse }) => el("li", null,
    whole(name),
    el("span", { class: "figure muted" }, fileSize(bytes)),
    el("span", { class: "actions" }, isInUse ? el("span", { class: "muted small" }, "In use") : [
      el("button", { class: "chip", "aria-label": `Use ${name}`, onclick: () => (isMail(name) ? addMail([name]) : openPreview(name)) }, "Use"),
      el("button", { class: "chip", "aria-label": `Delete ${name}`, onclick: () => deleteUpload(name) }, "Delete"),
    ])))));

/** @param {string} name */
async function deleteUpload(name) {
  const isGone = () => !store.uploads?.some((upload) => upload.name === name);
  try {
    await remove(pathOf(name));
    await until(isGone);
    showDone({ place: "data-outcome", focus: "data-outcome", text: `${name} is deleted.`, holds: isGone });
  } catch (problem) {
    showProblem("data-outcome", problem);
  }
}

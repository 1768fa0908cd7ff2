// The test of the node, and the list of all that was uploaded.
import { addMail } from "./mail.js";
import { outcome, showProblem } from "./outcome.js";
import { openPreview } from "./preview.js";
import { agrees, change, watchSetup } from "./settings.js";
import { isMail } from "./shell/drops.js";
import { fold } from "./steps.js";
import { remove } from "./store/api.js";
import { loadSettings } from "./store/connection.js";
import { byId, el, fill } from "./ui/dom.js";
import { fileSize } from "./ui/format.js";
import { chooser, pathOf, upload } from "./upload.js";

const whatLeaves = "Its rows or images go to the members. Its labels stay on this machine.";

export function testPart() {
  watchSetup(({ settings: { test, "hand-out": handsOut } }) => {
    fill("test-now", test
      ? el("div", { class: "actions" }, el("p", null, el("strong", null, test)), el("button", { id: "test-stop", class: "chip", onclick: () => useTest("") }, "Stop using it"))
      : handsOut && el("p", null, "The test set is a held-out part of your table."));
    fill("my-test-title", test ? `Test set: ${test}` : "Test set and competition");
    byId("new-contest").hidden = !test && !handsOut;
  });
  return fold("my-test", "Test set and competition",
    el("div", { id: "test-now" }),
    el("p", { class: "muted small" }, `A separate file can be the hidden test. ${whatLeaves}`),
    el("div", { class: "actions" }, chooser("own-test", ["Choose a test file", "Choose a test folder"], bringTest),
      el("button", { id: "new-contest", hidden: true, onclick: beginContest }, "Start a new competition")),
    outcome("test-outcome"));
}

/**
 * bringTest uploads a file or a folder, and makes it the test.
 * @param {import("./upload.js").Choice | Promise<import("./upload.js").Choice>} choice
 */
async function bringTest(choice) {
  const name = await upload(choice, "test-outcome");
  if (name) await useTest(name);
}

/**
 * offerTest asks before a dropped file becomes the hidden test: it may have missed the place for data.
 * @param {Promise<import("./upload.js").Choice>} dropped
 */
export async function offerTest(dropped) {
  const choice = await dropped;
  if (await agrees(`Make ${choice.name} the hidden test? ${whatLeaves}`)) await bringTest(choice);
}

/** @param {string} test the name of an upload, or nothing */
const useTest = (test) => change({ test }, "test-outcome", () =>
  ({ outcome: "test-outcome", text: test ? `Your team is now scored on ${test}.` : "This test is no longer used." }));

const beginContest = () => change({ "new-contest": true }, "test-outcome", () =>
  ({ outcome: "test-outcome", text: "A new competition has started. Earlier results are under \u201cScores\u201d." }));

export function uploadsPart() {
  watchSetup(({ settings }, uploads) => {
    byId("my-uploads").hidden = !uploads.length;
    fill("uploads", uploads.map(({ name, bytes, in_use: isInUse }) => el("li", null,
      el("span", { class: "whole", title: name }, name),
      el("span", { class: "figure muted" }, fileSize(bytes)),
      el("span", { class: "actions" }, isInUse ? el("span", { class: "muted small" }, "In use") : [
        el("button", { class: "chip", "aria-label": `Use ${name}`, onclick: () => isMail(name) ? addMail([name]) : openPreview(name, settings) }, "Use"),
        el("button", { class: "chip", "aria-label": `Delete ${name}`, onclick: () => deleteUpload(name) }, "Delete")]))));
  });
  return fold("my-uploads", "Uploaded files",
    el("p", { class: "muted small" }, "Your node keeps these copies. Deleting one leaves your original."),
    el("ul", { id: "uploads" }),
    outcome("uploads-outcome"));
}

/** @param {string} name */
async function deleteUpload(name) {
  try {
    await remove(pathOf(name));
    await loadSettings();
    fill("uploads-outcome", el("p", { class: "small" }, `${name} is deleted.`));
    byId(byId("my-uploads").hidden ? "to-setup" : "my-uploads-title").focus();
  } catch (problem) {
    showProblem("uploads-outcome", problem);
  }
}

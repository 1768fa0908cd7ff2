// A file or folder of its own as the hidden test, and the start of a new competition.
import { change } from "../store/settings.js";
import { privacySentence, savedSettings } from "../store/store.js";
import { agrees } from "../ui/confirm.js";
import { el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { outcome } from "../ui/outcome.js";
import { chooser, upload } from "../ui/upload.js";

/** @param {boolean} isDropTarget */
export function testFold(isDropTarget) {
  const { test, "hand-out": handsOut } = savedSettings();
  const part = fold("my-test", test ? `Test set: ${test}` : "Test set and competition",
    el("div", { id: "test-now" }, test
      ? el("div", { class: "actions" },
        el("p", null, el("strong", null, test)), el("button", { id: "test-stop", class: "chip", onclick: () => useTest("") }, "Stop using it"))
      : handsOut && el("p", null, "The test set is a held-out part of your table.")),
    el("p", { class: "muted small" }, `A separate file can be the hidden test. ${privacySentence("test")}`),
    el("div", { class: "actions" }, chooser("own-test", ["Choose a test file", "Choose a test folder"], bringTest),
      (test || handsOut) && el("button", { id: "new-contest", onclick: beginContest }, "Start a new competition")),
    outcome("test-outcome"));
  part.classList.toggle("dropping", isDropTarget);
  return part;
}

/**
 * bringTest asks, and then makes a file or a folder the hidden test.
 * @param {import("../ui/upload.js").Choice | Promise<import("../ui/upload.js").Choice>} chosen
 */
export async function bringTest(chosen) {
  const choice = await chosen;
  if (!await agrees({ title: `Make ${choice.name} the hidden test?`, text: privacySentence("test"), yes: "Use it as the test" })) return;
  const name = await upload(choice, "test-outcome");
  if (name) await useTest(name);
}

/** @param {string} test the name of an upload, or nothing */
const useTest = (test) => change({ test }, "test-outcome", {
  done: () => ({ text: test ? `Your team is now scored on ${test}.` : "This test is no longer used." }),
});

const beginContest = () => change({ "new-contest": true }, "test-outcome", {
  done: () => ({ text: "A new competition has started. Earlier results are under \u201cScores\u201d." }),
});

// The top of the tab "Scores": whether the team beats this node's model, and the one thing to do about it.
import { sentences } from "./advice.js";
import { change } from "./store/settings.js";
import { watchParts } from "./store/store.js";
import { el, fill } from "./ui/dom.js";
import { sentence } from "./ui/format.js";
import { prose } from "./ui/widgets.js";

/**
 * @typedef {import("./advice.js").Advice} Advice
 *
 * @typedef {object} Worth as in node/api/whose.go
 * @property {string} state
 * @property {string} verdict
 * @property {string} text
 * @property {string} [advice] the end of text
 * @property {Advice} [fix] the end of advice
 * @property {number} [rows]
 */

/** @type {Record<string, string>} by the node's verdict, or by its state until it has one */
const answers = { better: "Yes.", worse: "No.", unknown: "Not clear.", measuring: "Not measured yet.", "not measured": "Not measured." };

const sendElsewhere = "To score teammates on your rows, let this node send them. This page cannot change its settings.";

/** @type {import("./store/types.js").Setup | undefined} */
let setup;
/** @type {Advice | undefined} */
let advice; // on teammates without a score

watchParts(["setup"], ({ setup: now }) => {
  if (now.settings["send-rows"] && setup && !setup.settings["send-rows"]) dropSendAdvice();
  setup = now;
  showAction();
});

/**
 * showWorth says whether the team beats this node's model. The node decides that.
 * @param {Worth} worth
 */
export function showWorth(worth) {
  const answer = worth.state === "measured" ? worth.verdict : worth.state;
  const text = reason(worth);
  fill("worth",
    el("p", { class: "headline" }, "Does the team beat your model? ",
      el("strong", { class: "verdict", "data-verdict": answer }, answers[answer])),
    text && el("p", { class: "muted" }, prose(sentence(text))));
}

/**
 * reason returns the node's text without the fix, and without the sentence that repeats the verdict.
 * @param {Worth} worth
 */
function reason(worth) {
  const text = worth.rows ? `${worth.text.split(". ")[0]}.` : worth.advice ?? worth.text;
  return text.replace(worth.fix?.text ?? "", "").replace(/\s+\.?$/, "");
}

/**
 * offerAction shows what the owner can do about teammates without a score, if anything.
 * @param {Advice[]} listed the advice of GET /evaluate
 */
export function offerAction(listed) {
  advice = listed.find(({ code }) => code === "send_rows" || code === "ask_to_lend");
  showAction();
}

/** dropSendAdvice removes the button once the user has agreed. It returns if the node needs a new budget. */
function dropSendAdvice() {
  if (advice?.code === "send_rows") advice = undefined;
  showAction();
}

function showAction() {
  if (!advice) {
    fill("action");
  } else if (advice.code === "ask_to_lend") {
    fill("action", el("p", null, sentences.ask_to_lend({})));
  } else if (!setup?.values) {
    fill("action", setup && el("p", null, sendElsewhere));
  } else {
    fill("action",
      el("button", { id: "send-rows", class: "primary", "aria-describedby": "send-rows-about", onclick: sendRows },
        "Score teammates on my rows"),
      el("p", { id: "send-rows-about" }, setup.switches["send-rows"]));
  }
}

async function sendRows() {
  const text = `\u201cSend my rows\u201d is switched on. ${sentences.stop_sending({})}`;
  if (await change({ "send-rows": true }, "send-rows-outcome", { done: () => ({ text }) })) dropSendAdvice();
}

// What the owner can do about teammates without a score.
import { sentences } from "../advice.js";
import { change } from "../store/settings.js";
import { store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { outcome } from "../ui/outcome.js";

const sendElsewhere = "To score teammates on your rows, let this node send them. This page cannot change its settings.";

/** @param {import("../advice.js").Advice[]} [listed] the advice of GET /evaluate */
export function remedyView(listed = []) {
  const code = listed.find((advice) => ["send_rows", "ask_to_lend"].includes(advice.code))?.code;
  const needed = store.card.here ? 0 : store.weights?.worth?.labels_needed;
  return [
    el("div", { id: "action" },
      code && actionView(code),
      needed && el("p", { id: "labels-needed" }, code ? "Or label " : "Label ", el("strong", null, `${needed} more ${needed === 1 ? "row" : "rows"}`),
        " for a verdict: enter the true value below a prediction.")),
    outcome("send-rows-outcome"),
  ];
}

/** @param {string} code */
function actionView(code) {
  const { setup } = store;
  if (code === "ask_to_lend") return el("p", null, sentences.ask_to_lend({}));
  if (!setup?.values) return setup && el("p", null, sendElsewhere);
  return [
    el("button", { id: "send-rows", class: "primary", "aria-describedby": "send-rows-about", onclick: sendRows }, "Score teammates on my rows"),
    el("p", { id: "send-rows-about" }, setup.switches["send-rows"]),
  ];
}

const sendRows = () => change({ "send-rows": true }, "send-rows-outcome", {
  done: () => ({ text: `\u201cSend my rows\u201d is switched on. ${sentences.stop_sending({})}` }),
});

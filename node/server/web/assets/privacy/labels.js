// The rows that she has labelled: sharing them, and taking them back.
import { call } from "../store/api.js";
import { agrees } from "../ui/confirm.js";
import { el } from "../ui/dom.js";
import { rowCount } from "../ui/format.js";
import { clearOutcomes, outcome, showProblem } from "../ui/outcome.js";

let hasChanged = false; // she then sees that none is left

/** @param {import("../store/types.js").Labels} labels */
export function labelsView({ node, given, withheld = 0, shared = 0, shareable = 0 }) {
  const rows = given[node] ?? 0;
  return (rows > 0 || hasChanged) && el("section", { id: "labelled", class: "inline" },
    el("span", { id: "labels-changed", role: "status" }, `You have labelled ${rowCount(rows)}.`,
      shared > 0 && ` Members can fetch ${rowCount(shared)} with the targets.`,
      withheld > 0 && ` Your node withholds ${rowCount(withheld)} that you labelled under \u201cPredict locally\u201d.`),
    shareable > 0 && button("share-labels", "Share labelled rows", share),
    rows > 0 && [button("undo-labels", "Undo last labels", () => call("/labels/undo", {})), button("clear-labels", "Delete all labelled rows", clear)],
    outcome("labels-outcome"));
}

/** @type {(id: string, text: string, action: () => Promise<unknown>) => HTMLElement} */
const button = (id, text, action) => el("button", { id, class: "chip",
  onclick() {
    hasChanged = true;
    clearOutcomes("labels-outcome");
    action().catch((problem) => showProblem("labels-outcome", problem));
  },
}, text);

/** share asks the node's question, and then shares the rows that it was about. */
async function share() {
  /** @type {{question: string, version: string}} */
  const { question, version } = await call("/labels/share");
  if (!question || await agrees({ text: question, yes: "Share" })) await call(`/labels/share?version=${version}`, {});
}

async function clear() {
  if (await agrees({ title: "Delete all labelled rows?", text: "That includes any for earlier tables. It cannot be undone.", yes: "Delete" })) await call("/labels/clear", {});
}

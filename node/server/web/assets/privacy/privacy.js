// The tab "Privacy": the settings that decide what leaves this node, and the node's report on it.
import { watchTab } from "../shell/tabs.js";
import { store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { render } from "../ui/render.js";
import { centroidsFold } from "./centroids.js";
import { labelsView } from "./labels.js";
import { fullReport, summary } from "./report.js";
import { switchView } from "./switches.js";

/** @type {import("../store/types.js").Switch[]} */
const allSwitches = ["hand-out", "lend", "send-rows", "tunnel", "here", "members-only"];
/** @type {import("../store/types.js").Switch[]} */
const notebookSwitches = ["send-rows", "here", "members-only"];

export const startPrivacy = () => watchTab("privacy", () => render("privacy-tab", tabView()));

function tabView() {
  const { setup, sharing, labels } = store;
  if (!setup || !sharing) return undefined;
  return [
    setup.values && el("section", { id: "switches" },
      el("h2", null, "Sharing settings"),
      el("div", { class: "switches" }, (setup.fixed ? notebookSwitches : allSwitches).map((name) => switchView(name, "switch"))),
      centroidsFold(setup)),
    summary(sharing.summary, Boolean(setup.fixed)),
    labels && labelsView(labels),
    fullReport(sharing.revision),
  ];
}

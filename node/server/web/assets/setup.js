// Puts together what changes the node: the welcome, the tab "My node", and the switches of the tab "Privacy".
import { watchBoard } from "./board.js";
import { bringData, dataPart, offerData } from "./data.js";
import { offerJoining, teamPart } from "./join.js";
import { bringMail } from "./mail.js";
import { modelPart, offerAboveBoard } from "./model.js";
import { askAboveBoard } from "./name.js";
import { offerNewTables } from "./newtable.js";
import { clearOutcome } from "./outcome.js";
import { previewPart } from "./preview.js";
import { followChange, watchOthersChanges, watchSetup } from "./settings.js";
import { isMail } from "./shell/drops.js";
import { openTab, showTab, whenShown } from "./shell/tabs.js";
import { loadSettings } from "./store/connection.js";
import { store, watchParts } from "./store/store.js";
import { switchesPart } from "./switches.js";
import { offerTeamTask } from "./teamtask.js";
import { triesPart } from "./tries.js";
import { byId, el, fill } from "./ui/dom.js";
import { sentence } from "./ui/format.js";
import { prose } from "./ui/widgets.js";
import { dropped } from "./upload.js";
import { offerTest } from "./uploads.js";
import { weightingPart } from "./weighting.js";

const welcome = () => [
  el("p", null, el("strong", null, byId("purpose").textContent), " This node runs the Iris example."),
  el("div", { class: "actions" },
    el("button", { id: "welcome-data", class: "primary", onclick: offerData }, "Use my own data"),
    el("button", { id: "welcome-join", "aria-haspopup": "dialog", onclick: offerJoining }, "Join a team")),
];

let isOverTest = false; // a file is being dragged over the part for the hidden test

const canChange = () => Boolean(store.setup && !store.setup.fixed);

/** @param {string} [id] */
const markDropTarget = (id) => ["my-data", "my-test"].forEach((part) => byId(part).classList.toggle("dropping", part === id));

function followDrags() {
  addEventListener("dragover", ({ target, dataTransfer }) => {
    isOverTest = target instanceof Node && byId("my-test").contains(target);
    if (dataTransfer?.types.includes("Files")) markDropTarget(isOverTest ? "my-test" : "my-data");
  });
  addEventListener("dragleave", ({ relatedTarget }) => relatedTarget || markDropTarget());
  addEventListener("drop", () => markDropTarget());
}

/**
 * takeOwnData takes what is dropped on the tab, or beside the welcome. On the part for the test, it is the test.
 * @type {import("./shell/drops.js").Taker}
 */
export function takeOwnData(drop) {
  const isWelcoming = !byId("welcome").hidden && openTab() === "ask"; // the team's task may show in its place
  if (!canChange() || (openTab() !== "setup" && !isWelcoming)) return false;
  showTab("setup");
  (isOverTest ? offerTest : bringData)(dropped(drop));
  return true;
}

/**
 * takeMail takes teammates' files on any tab, before another part can read them as a table.
 * @type {import("./shell/drops.js").Taker}
 */
export function takeMail({ files }) {
  if (!canChange() || !files.some(({ name }) => isMail(name))) return false;
  bringMail(files);
  return true;
}

/** followKeepersName loads the settings again when the teacher has a new name, since they have it, too. */
function followKeepersName() {
  let name = "";
  watchBoard((board) => {
    if (!board) return;
    if (name && board.keeper !== name) loadSettings().catch(console.error);
    name = board.keeper;
  });
}

/** startSetup builds the parts once the settings are known. */
export function startSetup() {
  let isBuilt = false;
  watchParts(["setup"], ({ setup }) => {
    if (!isBuilt) build(setup);
    isBuilt = true;
  });
}

/** @param {import("./settings.js").Setup} setup */
function build({ fixed, values }) {
  document.body.classList.toggle("read-only", Boolean(fixed));
  if (values) {
    fill("switches", switchesPart(fixed ? ["send-rows", "here", "members-only"] : undefined));
    byId("removed").before(weightingPart());
    watchSetup(() => { byId("switches").hidden = false; });
    for (const tab of ["setup", "team", "privacy"]) whenShown(tab, () => loadSettings().catch(console.error)); // another window may have uploaded a file
  }
  if (fixed) {
    fill("setup-tab", el("section", { class: "stack" }, el("h2", null, "This node is read-only here"), el("p", null, prose(sentence(fixed)))));
    return;
  }
  fill("welcome", welcome());
  fill("setup-tab", previewPart(), dataPart(), modelPart(), teamPart(), triesPart());
  watchSetup(({ flowers }) => {
    byId("welcome").hidden = !flowers;
  });
  askAboveBoard();
  offerAboveBoard();
  offerNewTables();
  offerTeamTask(offerData);
  followKeepersName();
  followDrags();
  watchOthersChanges(() => { // the old preview would undo that change
    byId("preview").hidden = true;
    clearOutcome("data-outcome");
  });
  followChange("data-outcome").catch(console.error);
}

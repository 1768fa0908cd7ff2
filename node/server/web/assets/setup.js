// Puts together what changes the node: the welcome, the tab "My node", and the switches of the tab "Privacy".
import { call, hasPassword } from "./api.js";
import { watchBoard } from "./board.js";
import { bringData, dataPart, offerData } from "./data.js";
import { byId, el, fill, prose, sentence } from "./dom.js";
import { holdDropsUntil, pageShown } from "./drop.js";
import { offerJoining, teamPart } from "./join.js";
import { bringMail } from "./mail.js";
import { modelPart, offerAboveBoard } from "./model.js";
import { askAboveBoard } from "./name.js";
import { offerNewTables } from "./newtable.js";
import { outcome, showLastDone, showProblem } from "./outcome.js";
import { previewPart } from "./preview.js";
import { followChange, refresh, watchSetup } from "./settings.js";
import { switchesPart } from "./switches.js";
import { showTab, whenShown } from "./tabs.js";
import { offerTeamTask } from "./teamtask.js";
import { triesPart } from "./tries.js";
import { dropped } from "./upload.js";
import { bringTest } from "./uploads.js";
import { weightingPart } from "./weighting.js";

const welcome = () => [
  el("p", null, el("strong", null, byId("purpose").textContent), " This node runs the Iris example."),
  el("div", { class: "actions" },
    el("button", { id: "welcome-data", class: "primary", onclick: offerData }, "Use my own data"),
    el("button", { id: "welcome-join", "aria-haspopup": "dialog", onclick: offerJoining }, "Join a team")),
];

/** takeDrops takes what is dropped on the tab, or beside the welcome. On the part for the test, it is the test. */
function takeDrops() {
  let isOverTest = false;
  const isWelcoming = () => !byId("welcome").hidden && !byId("ask-tab").hidden; // the team's task may show in its place
  const isOurs = () => byId("setup-tab").offsetParent !== null || isWelcoming();
  /** @param {string} [id] */
  const mark = (id) => ["my-data", "my-test"].forEach((part) => byId(part).classList.toggle("dropping", part === id));
  addEventListener("dragover", ({ target, dataTransfer }) => {
    isOverTest = target instanceof Node && byId("my-test").contains(target);
    if (dataTransfer?.types.includes("Files")) mark(isOverTest ? "my-test" : "my-data");
  });
  addEventListener("dragleave", ({ relatedTarget }) => relatedTarget || mark());
  addEventListener("dropped", (event) => {
    mark();
    if (!isOurs()) return;
    event.preventDefault();
    showTab(byId("to-setup"));
    (isOverTest ? bringTest : bringData)(dropped(/** @type {CustomEvent<import("./drop.js").Drop>} */ (event).detail));
  });
}

/** takeMail takes teammates' files on any tab, before another part can read them as a table. */
function takeMail() {
  addEventListener("dropped-mail", (event) => {
    event.preventDefault();
    for (const part of document.querySelectorAll(".dropping")) part.classList.remove("dropping");
    bringMail([.../** @type {CustomEvent<FileList>} */ (event).detail]);
  });
}

/** followKeepersName loads the settings again when the teacher has a new name, since they have it, too. */
function followKeepersName() {
  let name = "";
  watchBoard((board) => {
    if (!board) return;
    if (name && board.keeper !== name) refresh().catch(console.error);
    name = board.keeper;
  });
}

async function start() {
  const { fixed, values } = await call("/settings");
  document.body.classList.toggle("read-only", Boolean(fixed));
  if (values) {
    fill("switches", switchesPart(fixed ? ["send-rows", "here", "members-only"] : undefined));
    byId("removed").before(weightingPart());
    watchSetup(() => { byId("switches").hidden = false; });
    for (const tab of ["setup-tab", "team-tab", "privacy-tab"]) whenShown(tab, () => refresh().catch(console.error)); // another window may have changed them
    addEventListener("restarted", () => refresh().catch(console.error));
  }
  if (fixed) {
    fill("setup-tab", el("section", { class: "stack" }, el("h2", null, "This node is read-only here"), el("p", null, prose(sentence(fixed)))));
    if (values) await refresh();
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
  await refresh();
  followKeepersName();
  takeDrops();
  takeMail();
  await pageShown; // before that, nothing can have the focus
  followChange("data-outcome").catch(console.error);
  showLastDone();
}

if (hasPassword()) {
  holdDropsUntil(start().catch((problem) => {
    fill("setup-tab", el("section", null, outcome("setup-outcome")));
    showProblem("setup-outcome", problem);
  }));
}

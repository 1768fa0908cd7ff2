// What the owner must know on every tab, with the one thing to do about it.
import { offerData } from "../mynode/data.js";
import { offerJoining } from "../mynode/join.js";
import { change } from "../store/settings.js";
import { canChange, store, watch, watchParts } from "../store/store.js";
import { startAfresh } from "../team/leave.js";
import { byId, el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";
import { render } from "../ui/render.js";
import { openTab, showTab } from "./tabs.js";

/** @typedef {import("../store/types.js").Team} Team */

const namedFeatures = 8; // in the node's sentence

export function startBanners() {
  watch(() => render("banners", store.team && [removal(store.team), canChange() && [newTable(store.team), teamTask(store.team)]], welcome()));
  let wasOutdated = false, hasTaken = false;
  watchParts(["team", "setup"], ({ team, setup }) => {
    if (team.link_outdated && !wasOutdated && document.fullscreenElement) document.exitFullscreen(); // the leaderboard would cover the banner
    wasOutdated = Boolean(team.link_outdated);
    if (!team.new_table || !hasFlowers() || setup.progress || hasTaken) return;
    hasTaken = true; // with only the Iris example, she has nothing to lose
    takeTable();
  });
}

const hasFlowers = () => canChange() && store.setup?.flowers;

/** isWelcoming reports whether the page asks for her own data. */
export const isWelcoming = () => hasFlowers() && openTab() === "ask";

const welcome = () => isWelcoming() && !store.team?.team_task && el("section", { id: "welcome" },
  el("p", null, el("strong", null, byId("purpose").textContent), " This node runs the Iris example."),
  el("div", { class: "actions" },
    el("button", { id: "welcome-data", class: "primary", onclick: offerData }, "Use my own data"),
    el("button", { id: "welcome-join", "aria-haspopup": "dialog", onclick: offerJoining }, "Join a team")));

/** @param {Team} team */
const removal = ({ link_outdated: isOutdated, removed_by: remover }) => isOutdated && el("div", { id: "link-outdated", class: "banner bad actions", role: "alert" },
  el("div", null,
    el("p", null, el("strong", null, "You are no longer in your team."), " ",
      remover ? `${remover} removed you.` : "A member removed you, or removed somebody else while you were offline."),
    el("p", null, "To come back, ask a teammate to press Invite and send you the line. Your table, model and scores are kept.")),
  el("div", { class: "actions" },
    canChange() && el("button", { id: "rejoin", class: "primary", "aria-haspopup": "dialog", onclick: offerJoining }, "Join again"),
    el("button", { id: "afresh", "aria-haspopup": "dialog", onclick: startAfresh }, "Start a new team")));

/** @param {Team} team */
const newTable = ({ new_table: notice }) => notice && el("section", { id: "new-table", class: "stack" },
  el("div", { class: "actions" },
    el("p", { role: "status" }, notice),
    el("button", { id: "take-table", class: "primary", onclick: takeTable }, "Train on it now")),
  outcome("new-table-outcome"));

const takeTable = () => change({}, "new-table-outcome", {
  done({ taken }) {
    showTab("setup");
    return { place: "data-outcome", focus: "data-outcome", text: `The table of ${taken} has arrived, and your model is trained on it.` };
  },
});

/**
 * teamTask is for a node that still runs the Iris example in a team with another task.
 * @param {Team} team
 */
function teamTask({ team_task: task }) {
  if (!task || !hasFlowers()) return undefined;
  const { problem, bring, features = [], url } = task;
  return el("div", { id: "team-task", class: "banner warn actions", role: "status" },
    el("div", null,
      el("p", null, el("strong", null, problem)),
      el("p", null, sentence(bring)),
      features.length > namedFeatures && el("details", null, el("summary", null, `All ${features.length} features`), features.join(", ")),
      url && el("p", null, `Without data, you can get predictions at ${url}`)),
    openTab() !== "setup" && el("button", { id: "team-task-data", class: "primary", onclick: offerData }, "Add my data"));
}

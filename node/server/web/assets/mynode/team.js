// Step 3, the team: who is in it, the ways in and out, and the hidden test.
import { switchView } from "../privacy/switches.js";
import { showTab } from "../shell/tabs.js";
import { predictsImages } from "../store/store.js";
import { offerInvitation } from "../team/invite.js";
import { leaveButton } from "../team/leave.js";
import { canVote, everybody, nobodyVotes, onlineCount } from "../team/roster.js";
import { byId, el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { outcome } from "../ui/outcome.js";
import { message } from "../ui/widgets.js";
import { offerJoining } from "./join.js";
import { mailFold } from "./mail.js";
import { asksForName, nameForm } from "./name.js";
import { testFold } from "./test.js";

/**
 * @param {import("../store/types.js").Setup} setup
 * @param {import("../store/types.js").Team} team
 * @param {boolean} isDragOverTest
 */
export function teamStep({ settings, flowers, taken }, team, isDragOverTest) {
  const isAlone = everybody(team).length === 1, handsOut = settings["hand-out"];
  const lonely = !team.team_task && nobodyVotes(team, false); // a banner tells a node with the Iris example
  const asksName = (handsOut || settings.test) && asksForName();
  return [
    el("div", null,
      el("p", { id: "team-size", class: "headline" }, team.link_outdated ? "No longer in the team" : isAlone ? "No teammates yet" : onlineCount(team)),
      el("p", { id: "team-self", class: "muted" }, `You are ${settings.name}.`)),
    el("div", { id: "team-no-vote", role: "status" }, lonely && message("warn", lonely)),
    el("div", { class: "actions" },
      everybody(team).slice(1).some(canVote) && el("button", { id: "team-ask", class: !taken && !handsOut && "primary", onclick: goToAsk }, "Get a prediction"),
      !handsOut && // that switch has its own button
        el("button", { id: "team-invite", class: isAlone && !flowers && "primary", "aria-haspopup": "dialog", onclick: offerInvitation }, isAlone ? "Invite a teammate" : "Invite"),
      el("button", { id: "team-join", class: "link", "aria-haspopup": "dialog", onclick: offerJoining }, isAlone ? "Join a team" : "Join another team"),
      leaveButton("team", "link")),
    outcome("team-outcome"),
    !taken && !predictsImages() && el("div", { id: "hidden-test", class: "stack" },
      el("div", null, el("h3", null, "Hidden test"),
        el("p", { class: "muted small" }, "Ranks the team on a leaderboard.", flowers && " To hand one out, first add your data in step 1.")),
      !flowers && switchView("hand-out", "team")),
    asksName && nameForm("team"),
    el("div", { class: "folds" }, !asksName && fold("my-name", "Change your name", nameForm("team")), testFold(isDragOverTest), mailFold()),
  ];
}

function goToAsk() {
  showTab("ask");
  byId("to-ask").focus();
}

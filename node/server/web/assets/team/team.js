// The tab "Team": its problems, its members, and then the network.
import { watchTab } from "../shell/tabs.js";
import { store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { timeOrDay } from "../ui/format.js";
import { notesOf, warningsIn } from "../ui/notes.js";
import { outcome } from "../ui/outcome.js";
import { render } from "../ui/render.js";
import { banner, warnings } from "../ui/widgets.js";
import { startActivity } from "./activity.js";
import { comparisonFold } from "./compare.js";
import { startInvitation } from "./invite.js";
import { leaveButton } from "./leave.js";
import { membersTable } from "./members.js";
import { startNetwork } from "./network.js";
import { everybody, nobodyVotes, onlineCount, peersOf } from "./roster.js";
import { weightingFold } from "./weighting.js";

/** @typedef {import("../store/types.js").Team} Team */

const mostFindings = 2; // the others are folded with the columns

export function startTeam() {
  watchTab("team", () => store.team && render("members-part", membersView(store.team)));
  startNetwork();
  startActivity();
  startInvitation();
}

/** @param {Team} team */
const membersView = (team) => [
  el("div", { class: "title" },
    el("h2", { id: "members-title" }, "Members"),
    el("p", { id: "members-online", class: "muted small" }, onlineCount(team)),
    leaveButton("members", "chip")),
  el("div", { id: "team-notes" }, problems(team)),
  outcome("members-outcome"),
  membersTable(team, peersOf(team)),
  removals(team),
  el("div", { class: "folds" }, comparisonFold(team, mostFindings), store.setup?.values && weightingFold(everybody(team))),
];

/** @param {Team} team */
function problems(team) {
  const { join_problem: joinProblem, admin_notes: adminNotes = [], differences = [] } = team;
  const versions = everybody(team).map((m) => m.incompatible && m.reason);
  const findings = differences.slice(0, mostFindings).map(({ text }) => text), more = differences.length - findings.length;
  const texts = [joinProblem, nobodyVotes(team, findings.length > 0), ...versions, ...adminNotes, ...findings].flatMap((text) => text || []);
  const isChecked = everybody(team).length > 1 && !team.link_outdated && store.weights?.worth?.state !== "measuring";
  return [
    banner([...warnings(texts), ...warningsIn(notesOf(team).filter(({ text }) => !texts.includes(text)))]) ??
      (isChecked && el("p", null, "No problems found.")),
    more > 0 && el("p", { class: "muted small" }, `${more} more under \u201cCompare the members\u2019 columns\u201d.`),
  ];
}

/** @param {Team} team */
const removals = ({ removals: recent = [] }) => recent.length > 0 && el("div", { id: "removals" },
  el("h3", null, "Recent removals"),
  el("ol", { class: "events" }, recent.map(({ time, text, refused }) =>
    el("li", { class: Boolean(refused) && "warn" }, el("time", { datetime: time }, timeOrDay(time)), el("span", null, text)))));

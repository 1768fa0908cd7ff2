// Passes the store to the tabs Scores, Team and Privacy, whose modules update their elements themselves.
import { showAdmin } from "../admin.js";
import { showComparison } from "../compare.js";
import { showInvitation } from "../invite.js";
import { showLearning } from "../learning.js";
import { showMarks } from "../marks.js";
import { showMembers, showMemberWeights } from "../members.js";
import { monitorTeam } from "../monitor.js";
import { tellOfTable } from "../newtable.js";
import { makePrivacy } from "../privacy.js";
import { makeRanking } from "../ranking.js";
import { offerRejoining } from "../rejoin.js";
import { offerReports } from "../report.js";
import { showOwnScoreboard } from "../scoreboard.js";
import { store, watchParts } from "../store/store.js";
import { showTunnel } from "../switches.js";
import { tellOfTeamTask } from "../teamtask.js";
import { fill } from "../ui/dom.js";
import { notesOf, warningsIn } from "../ui/notes.js";
import { banner } from "../ui/widgets.js";
import { whenShown } from "./tabs.js";

export function startOlderTabs() {
  makeRanking();
  if (!store.isOwner) return;
  makePrivacy();
  offerReports();
  monitorTeam();
  whenShown("test", showOwnScoreboard);
  whenShown("test", showMarks);
  watchParts(["team", "connections"], ({ team }) => showTeam(team));
  watchParts(["weights", "connections"], ({ weights }) => {
    showMemberWeights(weights.members);
    if (weights.worth?.state !== "measuring") showOwnScoreboard();
  });
  watchParts(["weights", "labels"], ({ weights, labels }) => showLearning(weights, labels));
}

/** @param {import("../store/types.js").Team} team */
function showTeam(team) {
  showInvitation(team);
  showMembers(team);
  showAdmin(team);
  fill("team-notes", banner(warningsIn(notesOf(team))));
  offerRejoining(Boolean(team.link_outdated), team.removed_by);
  showTunnel(team.tunnel_problem);
  tellOfTable(team.new_table);
  tellOfTeamTask(team.team_task);
  showComparison();
}

// The tab "Scores". Most of its modules update their elements themselves.
import { showLearning } from "../learning.js";
import { showMarks } from "../marks.js";
import { asksForName, nameForm } from "../mynode/name.js";
import { tableOffer } from "../mynode/rank.js";
import { makeRanking } from "../ranking.js";
import { offerReports } from "../report.js";
import { showOwnScoreboard } from "../scoreboard.js";
import { watchTab, whenShown } from "../shell/tabs.js";
import { canChange, savedSettings, store, watchParts } from "../store/store.js";
import { outcome } from "../ui/outcome.js";
import { render } from "../ui/render.js";

export function startScores() {
  makeRanking();
  if (!store.isOwner) return;
  offerReports();
  whenShown("test", showOwnScoreboard);
  whenShown("test", showMarks);
  watchParts(["weights", "connections"], ({ weights }) => weights.worth?.state !== "measuring" && showOwnScoreboard());
  watchParts(["weights", "labels"], ({ weights, labels }) => showLearning(weights, labels));
  watchTab("test", () => {
    const keepsTest = savedSettings().test || savedSettings()["hand-out"];
    render("above-board", canChange() && [keepsTest && asksForName() && nameForm("board", "to-test"), tableOffer()]);
    render("action-outcome", outcome("send-rows-outcome"));
  });
}

// The tab "Scores".
import { asksForName, nameForm } from "../mynode/name.js";
import { tableOffer } from "../mynode/rank.js";
import { watchTab } from "../shell/tabs.js";
import { canChange, hasCard, savedSettings, store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { render } from "../ui/render.js";
import { boardView, withMotion } from "./board.js";
import { evaluationView } from "./evaluate.js";
import { ownTableView, startOwnTable } from "./own.js";
import { exactView, marksView } from "./test.js";
import { weightsView } from "./weights.js";

export function startScores() {
  startOwnTable();
  watchTab("test", () => withMotion(() => render("test-tab", tabView())));
}

function tabView() {
  const { board, test, weights, labels, isOwner } = store;
  const keepsTest = savedSettings().test || savedSettings()["hand-out"];
  return [
    el("h2", { class: "visually-hidden" }, "Scores"),
    el("div", { id: "above-board" }, canChange() && [keepsTest && asksForName() && nameForm("board", "to-test"), tableOffer()]),
    board && boardView(board),
    isOwner && hasCard() && [
      test && exactView(test),
      board !== undefined && test !== undefined && ownTableView(),
      marksView(),
      evaluationView(),
      weights && labels && weightsView(weights, labels),
    ],
  ];
}

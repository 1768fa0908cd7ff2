// This node's rank on the leaderboard, or the way to get one.
import { showTab } from "../shell/tabs.js";
import { change } from "../store/settings.js";
import { savedSettings, store } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";

const ownEntry = () => store.board?.entries.find(({ own }) => own);

/** offer returns a sentence if the node has no rank, and could train on the table that was handed out for the test. */
function offer() {
  const { board, setup } = store, own = ownEntry();
  const canTake = own && !own.rank && board?.is_main && !board.last_seen && !setup?.taken && !savedSettings()["hand-out"];
  return canTake && `${board.keeper} hands out a table for this test. Your own file is not deleted.`;
}

/** rankView is for the model's step. */
export function rankView() {
  const { board } = store, own = ownEntry();
  if (!board || !own) return undefined;
  const ranked = board.entries.filter(({ rank }) => rank).length;
  const equals = board.entries.filter(({ rank }) => rank === own.rank).length - 1;
  const rank = own.rank
    ? [el("p", { class: "headline" }, `Rank ${own.rank} of ${ranked}`, equals > 0 && el("small", { class: "muted" }, ` tied with ${equals} more`)),
      el("p", { class: "small" }, `${own.model}: ${board.is_number ? "MAE" : "accuracy"} ${own.text} on the hidden test`, own.note && `. ${sentence(own.note)}`)]
    : [el("p", { class: "headline" }, "No rank yet"), el("p", { class: "small" }, own.reason && sentence(own.reason))];
  return el("div", { class: "banner" },
    el("div", null, rank, board.last_seen && el("p", { class: "small" }, `${board.keeper} is offline, so no new model is scored.`), offer() && el("p", { class: "small" }, offer())),
    offer() ? takeButton("model") : el("button", { id: "model-board", class: "chip", onclick: goToBoard }, "Leaderboard"));
}

/** tableOffer stands above the leaderboard, where a member sees that it has no rank. */
export const tableOffer = () => offer() && el("section", { id: "board-offer", class: "stack" },
  el("div", { class: "actions" }, el("p", { id: "board-offer-text", role: "status" }, el("strong", null, "No rank yet."), " ", offer()), takeButton("board")),
  outcome("board-outcome"));

/**
 * takeButton makes a student of the node. Its kind of model may not suit the new table, so it starts with auto.
 * @param {string} place the button has the id PLACE-take, and shows its progress in PLACE-outcome
 */
function takeButton(place) {
  const take = () => change({ data: "", test: "", model: "auto" }, `${place}-outcome`, {
    done({ taken }) {
      showTab("setup");
      return { place: "data-outcome", focus: "data-outcome", text: `Your model is trained on the table from ${taken}.` };
    },
  });
  return el("button", { id: `${place}-take`, class: "primary", onclick: take }, "Use that table");
}

function goToBoard() {
  showTab("test");
  byId("to-test").focus();
}

// The tests that this node has kept, with buttons that save their scores.
import { saveOnClick } from "./report.js";
import { call } from "./store/api.js";
import { byId, el, fill } from "./ui/dom.js";
import { rowCount } from "./ui/format.js";
import { whole } from "./ui/widgets.js";

/**
 * Marks are the leaderboard of one test, as in node/api/board.go.
 * @typedef {{number: number, began: string, source: string, is_current: boolean, board: import("./board.js").Board}} Marks
 */

/** showMarks lists the tests, if the leaderboard above does not show all that there is. */
export async function showMarks() {
  /** @type {Marks[]} */
  const all = await call("/marks").catch(() => []); // the top of the page says what is wrong
  const needsSaving = (/** @type {Marks} */ marks) => !marks.is_current || marks.board.entries.some((entry) => entry.away);
  byId("marks").hidden = !all.some(needsSaving);
  fill("marks-list", all.reverse().map(drawTest));
}

/** @param {Marks} marks */
function drawTest({ number, began, source, is_current: isCurrent, board }) {
  const members = board.entries.length;
  const about = [
    new Date(began).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" }),
    board.target, board.rows && rowCount(board.rows), `${members} ${members === 1 ? "member" : "members"}`,
  ];
  /**
   * @param {string} text
   * @param {string} ending
   */
  const button = (text, ending) => saveOnClick(
    el("button", { id: `marks-${number}-${ending}`, class: "chip", "aria-label": `${text}: test ${number}` }, text),
    `/marks/${number}.${ending}`, `marks-${number}.${ending}`);
  return el("li", null,
    el("div", null,
      el("p", null, el("strong", null, `Test ${number}`), source && [" \u00b7 ", whole(source)], isCurrent && " \u00b7 running"),
      el("p", { class: "muted small" }, about.filter(Boolean).join(" \u00b7 "))),
    el("div", { class: "actions" }, button("Export HTML", "html"), button("Export CSV", "csv")));
}

// The leaderboard: a ranking for a projector, which moves as members change their models.
import { watchBoard } from "./board.js";
import { store } from "./store/store.js";
import { byId, el, fill, groupBy } from "./ui/dom.js";
import { rowCount, sentence } from "./ui/format.js";
import { bar, whole } from "./ui/widgets.js";

/** @typedef {import("./board.js").Board} Board */
/** @typedef {import("./board.js").Entry} Entry */

const perColumn = 10; // entries, until there are mostColumns
const mostColumns = 3;
const longName = 16; // letters; a longer one is written smaller
const glide = { duration: 900, easing: "ease-in-out" };
const glow = { duration: 4000, easing: "ease-in" };

const section = /** @type {HTMLElement} */ (byId("board"));
const list = /** @type {HTMLElement} */ (byId("ranking"));
const scores = /** @type {HTMLDetailsElement} */ (byId("scores"));

/** @type {Map<string, {entry: Entry, row: HTMLElement}>} */
let shown = new Map(); // by the id of the member
let hadBoard = false;

/** makeRanking shows the leaderboard whenever there is one. */
export function makeRanking() {
  const button = /** @type {HTMLButtonElement} */ (byId("full-screen"));
  button.hidden = !document.fullscreenEnabled;
  button.onclick = () => (document.fullscreenElement ? document.exitFullscreen() : section.requestFullscreen());
  section.onfullscreenchange = () => fill("full-screen", document.fullscreenElement ? "Leave full screen" : "Full screen");

  watchBoard((board) => {
    document.body.classList.toggle("has-board", board !== null);
    section.hidden = board === null;
    // After a change of name, the leaderboard can have the new one first.
    showScoresHeading(board !== null && [store.card.name, board.entries.find(({ own }) => own)?.name].includes(board.keeper), Boolean(board?.is_main));
    if (board) showBoard(board);
    else if (document.fullscreenElement === section) document.exitFullscreen();
  });
}

/**
 * showScoresHeading names the scoreboard below the leaderboard. That of the keeper tells more of the test than the
 * class may see, so it begins folded. So does a student's, because it measures the whole class.
 * @param {boolean} isKeeper
 * @param {boolean} isClass
 */
function showScoresHeading(isKeeper, isClass) {
  const heading = isKeeper ? "Exact scores on your test (only for you)" : "On your own table";
  if (section.hidden || !hadBoard || byId("scores-title")?.textContent !== heading) scores.open = !isKeeper && !isClass;
  hadBoard = !section.hidden;
  fill("scores-title", heading);
  byId("scores-differ")?.toggleAttribute("hidden", !isKeeper);
}

/** @param {Board} board */
function showBoard({ keeper, rows, target, is_number: isNumber, entries, note, together, always }) {
  const ranked = entries.filter((entry) => entry.rank);
  const remarks = groupBy(entries.filter((entry) => !entry.rank || entry.note),
    (entry) => (entry.rank ? sentence(entry.note ?? "") : `no rank. ${sentence(entry.reason ?? "")}`));
  fill("board-title", [`${keeper}\u2019s hidden test`, rowCount(rows), target].filter(Boolean).join(" \u00b7 "));
  fill("board-about", explain(ranked, isNumber));
  fill("references",
    together && drawReference("together", `Ensemble of ${together.models}`, together.text),
    always && drawReference("always", `Baseline (always ${always.answer})`, always.text));
  fill("unranked", note && el("li", null, el("strong", null, "Note:"), " ", sentence(note)), [...remarks].map(([remark, same]) =>
    el("li", null, el("strong", null, same.map(({ name, own }) => (own ? `${name} (you)` : name)).join(", ")), " \u2013 ", remark)));

  const before = shown;
  const places = new Map([...before].map(([id, { row }]) => [id, row.getBoundingClientRect()]));
  const longest = isNumber ? Math.max(...ranked.map(({ figure }) => figure)) || 1 : 1;
  shown = new Map(ranked.map((entry) => [entry.node, { entry, row: drawRow(entry, entry.figure / longest, before.get(entry.node)?.row) }]));
  list.replaceChildren(...Array.from(shown.values(), ({ row }) => row));

  const columns = Math.min(Math.ceil(ranked.length / perColumn), mostColumns) || 1;
  section.style.setProperty("--columns", String(columns));
  section.style.setProperty("--rows", String(Math.ceil(ranked.length / columns) || 1));
  section.style.setProperty("--notes", String(remarks.size + (note ? 2 : 0)));

  for (const [id, { entry, row }] of shown) {
    moveFrom(places.get(id), row);
    const last = before.get(id)?.entry;
    const isNews = last?.tries !== entry.tries || last.text !== entry.text;
    if (isNews && before.size > 0) row.animate({ backgroundColor: getComputedStyle(row).outlineColor, offset: 0 }, glow);
  }
}

/**
 * explain says how to read the ranking.
 * @param {Entry[]} ranked
 * @param {boolean} isNumber
 */
function explain(ranked, isNumber) {
  if (ranked.length === 0) return "Nobody has a rank yet. Each model is scored when it joins.";
  const figure = isNumber ? "Leaderboard by mean absolute error (MAE). Lower is better." : "Leaderboard by accuracy.";
  const looksLikeTie = ranked.some(({ text, rank }, i) => i > 0 && text === ranked[i - 1].text && rank !== ranked[i - 1].rank);
  return looksLikeTie ? `${figure} Scores are rounded, and ranks are exact.` : figure;
}

/**
 * drawReference shows a figure that has no rank.
 * @param {string} kind
 * @param {string} name
 * @param {string} figure
 */
const drawReference = (kind, name, figure) => el("li", { class: kind }, whole(name), " ", el("strong", null, figure));

/**
 * drawName cuts a name that has no room, but not the end that tells two members of one name apart.
 * @param {string} name
 */
function drawName(name) {
  const [start, end] = name.split(/(?= \(\w+\)$)/);
  return [whole(start), end && el("small", null, end)];
}

/**
 * drawRow fills the row of an entry. A row that was there before goes on glowing.
 * @param {Entry} entry
 * @param {number} length of its bar, from 0 to 1
 * @param {HTMLElement} row
 */
function drawRow({ rank, name, model, tries, text, own, away }, length, row = el("li")) {
  row.classList.toggle("own", Boolean(own));
  row.classList.toggle("away", Boolean(away));
  row.classList.toggle("first", rank === 1);
  row.replaceChildren(
    el("span", { class: "rank" }, String(rank)),
    el("span", { class: name.length > longName ? "who long-name" : "who" }, drawName(name),
      own && el("span", { class: "pill" }, "you"), away && el("span", { class: "pill" }, "offline")),
    el("span", { class: "how" }, whole(model), el("span", null, `\u00a0\u00b7 ${tries} ${tries === 1 ? "submission" : "submissions"}`)),
    bar([[length, away ? "grey" : "accent"]]),
    el("strong", { class: "figure" }, text));
  return row;
}

/**
 * moveFrom lets a row glide from where it was to where it is.
 * @param {DOMRect | undefined} from
 * @param {HTMLElement} row
 */
function moveFrom(from, row) {
  if (!from?.width || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  const to = row.getBoundingClientRect();
  if (from.x !== to.x || from.y !== to.y) row.animate({ translate: [`${from.x - to.x}px ${from.y - to.y}px`, "0 0"] }, glide);
}

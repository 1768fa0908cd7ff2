// The leaderboard of a hidden test: a ranking for a projector, which moves as members change their models.
import { redraw, store } from "../store/store.js";
import { byId, el, groupBy, styled } from "../ui/dom.js";
import { rowCount, sentence, timeOrDay } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";
import { banner, whole } from "../ui/widgets.js";
import { exportButton } from "./export.js";
import { dotPlot, scaleAround } from "./plot.js";

/**
 * @typedef {import("../store/types.js").Board} Board
 * @typedef {import("../store/types.js").Entry} Entry
 */

const perColumn = 10; // entries, until there are mostColumns
const mostColumns = 3;
const longName = 16; // letters; a longer one is written smaller
const glide = { duration: 900, easing: "ease-in-out" };
const glow = { duration: 4000, easing: "ease-in" };

/** @type {(entry: Entry) => import("../store/types.js").Dot} */
export const dotOf = ({ figure, text, interval }) => ({ score: figure, text, interval });

/** @param {Board} board */
export function boardView(board) {
  const { keeper, rows, target, entries, note, together, always } = board;
  const ranked = entries.filter(({ rank }) => rank);
  const scale = scaleAround(ranked.map(dotOf), board.is_number ? "mae" : "accuracy");
  const remarks = groupBy(entries.filter((entry) => !entry.rank || entry.note),
    (entry) => (entry.rank ? sentence(entry.note ?? "") : `no rank. ${sentence(entry.reason ?? "")}`));
  const offline = whyOld(board);
  const columns = Math.min(Math.ceil(ranked.length / perColumn), mostColumns) || 1;
  const layout = {
    "--columns": columns,
    "--rows": Math.ceil(ranked.length / columns) || 1,
    "--notes": remarks.size + (note ? 2 : 0) + (offline ? 2 : 0),
    "--digits": Math.max(0, ...ranked.map(({ text }) => text.length)),
  };
  return styled(el("section", { id: "board", class: `${columns === 1 ? "few" : "many"} ${offline ? "is-old" : ""}`, "aria-labelledby": "board-title", onfullscreenchange: redraw },
    el("div", { class: "title" },
      el("h2", { id: "board-title" }, [`${keeper}\u2019s hidden test`, rowCount(rows), target].filter(Boolean).join(" \u00b7 ")),
      store.isOwner && !offline && !document.fullscreenElement && [
        exportButton("save-board", "Export HTML", { path: "/report", name: "board.html", place: "board-saved" }),
        exportButton("save-marks", "Export CSV", { path: "/report.csv", name: "board.csv", place: "board-saved" }),
      ],
      document.fullscreenEnabled && el("button", { id: "full-screen", class: "chip", onclick: toggleFullScreen },
        document.fullscreenElement ? "Leave full screen" : "Full screen")),
    outcome("board-saved"),
    el("div", { id: "board-offline", role: "status" }, offline && banner([["warn", "Offline.", offline]])),
    el("div", { id: "board-summary" },
      el("p", { id: "board-about", class: "muted" }, explain(ranked, board.is_number)),
      el("ul", { id: "references" },
        together && referenceView("together", `Ensemble of ${together.models}`, together.text),
        always && referenceView("always", `Baseline (always ${always.answer})`, always.text))),
    el("ol", { id: "ranking" }, ranked.map((entry) => entryView(entry, scale))),
    el("ul", { id: "unranked" },
      note && el("li", null, el("strong", null, "Note:"), " ", sentence(note)),
      [...remarks].map(([remark, same]) =>
        el("li", null, el("strong", null, same.map(({ name, own }) => (own ? `${name} (you)` : name)).join(", ")), " \u2013 ", remark)))), layout);
}

const toggleFullScreen = () => (document.fullscreenElement ? document.exitFullscreen() : byId("board").requestFullscreen());

/**
 * whyOld returns a sentence if the leaderboard is not live.
 * @param {Board} board
 */
function whyOld({ keeper, last_seen: seen }) {
  if (seen) return `${keeper} is not connected, so nothing is scored. This leaderboard is from ${timeOrDay(seen)}.`;
  return store.connection === "offline" && `This leaderboard is from ${timeOrDay(store.lastHeard ?? "")}.`;
}

/**
 * explain says how to read the ranking.
 * @param {Entry[]} ranked
 * @param {boolean} isNumber
 */
function explain(ranked, isNumber) {
  if (ranked.length === 0) return "Nobody has a rank yet. Each model is scored when it joins.";
  const figure = isNumber ? "Leaderboard by mean absolute error (MAE). Lower is better." : "Leaderboard by accuracy, with 95% CI.";
  const looksLikeTie = ranked.some(({ text, rank }, i) => i > 0 && text === ranked[i - 1].text && rank !== ranked[i - 1].rank);
  return looksLikeTie ? `${figure} Scores are rounded, and ranks are exact.` : figure;
}

/** @type {(kind: string, name: string, figure: string) => HTMLElement} a figure that has no rank */
const referenceView = (kind, name, figure) => el("li", { class: kind }, whole(name), " ", el("strong", null, figure));

/**
 * @param {Entry} entry
 * @param {import("./plot.js").Scale} scale
 */
function entryView(entry, scale) {
  const { node, rank, name, model, tries, text, own, away } = entry;
  const [start, end] = name.split(/(?= \(\w+\)$)/); // the end tells two members of one name apart, so it is never cut
  return el("li", { id: `entry-${node}`, class: [own && "own", away && "away", rank === 1 && "first"].filter(Boolean).join(" ") },
    el("span", { class: "rank" }, String(rank)),
    el("span", { class: name.length > longName ? "who long-name" : "who" }, whole(start), end && el("small", null, end),
      own && el("span", { class: "pill" }, "you"), away && el("span", { class: "pill" }, "offline")),
    el("span", { class: "how" }, whole(model), el("span", null, `\u00a0\u00b7 ${tries} ${tries === 1 ? "submission" : "submissions"}`)),
    dotPlot(dotOf(entry), scale, away ? "grey" : "accent"),
    el("strong", { class: "figure" }, text));
}

/** @type {Entry[]} */
let drawn = [];

/**
 * withMotion draws the tab. Rows that get another place glide there, and those with a new score glow.
 * @param {() => void} draw
 */
export function withMotion(draw) {
  const before = drawn, rowOf = (/** @type {Entry} */ { node }) => document.getElementById(`entry-${node}`);
  drawn = store.board?.entries ?? [];
  if (drawn === before || before.length === 0) return draw();
  const places = drawn.map((entry) => rowOf(entry)?.getBoundingClientRect());
  draw();
  drawn.forEach((entry, i) => {
    const row = rowOf(entry), last = before.find(({ node }) => node === entry.node);
    if (!row) return;
    moveFrom(places[i], row);
    if (last?.tries !== entry.tries || last.text !== entry.text) row.animate({ backgroundColor: getComputedStyle(row).outlineColor, offset: 0 }, glow);
  });
}

/**
 * @param {DOMRect | undefined} from
 * @param {HTMLElement} row
 */
function moveFrom(from, row) {
  if (!from?.width || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  const to = row.getBoundingClientRect();
  if (from.x !== to.x || from.y !== to.y) row.animate({ translate: [`${from.x - to.x}px ${from.y - to.y}px`, "0 0"] }, glide);
}

// The tab "Recent": the team's last predictions.
import { isAlone, store, watch } from "../store/store.js";
import { classes, tag } from "../ui/classes.js";
import { el } from "../ui/dom.js";
import { grouped, sentence, timeOrDay } from "../ui/format.js";
import { render } from "../ui/render.js";
import { truthPicker, whoGetsLabels } from "../ui/truth.js";
import { prose } from "../ui/widgets.js";

const shownRounds = 10;
const shownValues = 6; // of a row
const longSummary = 80; // characters

export const startRecent = () => watch(() => store.rounds && render("recent-tab", recentView(store.rounds.slice(0, shownRounds))));

/** @param {import("../store/types.js").Round[]} rounds the newest first */
const recentView = (rounds) => el("section", null,
  el("h2", null, isAlone() ? "Recent predictions" : "Recent team predictions"),
  rounds.length === 0 && el("p", { class: "muted" }, "None yet. Make one under ", el("b", null, "Ask"), "."),
  el("ol", { id: "rounds" }, rounds.map(roundView)),
  rounds.some(({ mine }) => mine) && whoGetsLabels());

/** @param {import("../store/types.js").Round} round */
function roundView({ id, time, label, summary, asked, mine, row }) {
  const values = row && Object.entries(row).slice(0, shownValues).map(([name, value]) => `${name} ${value}`).join(", ");
  return el("li", { id: `round-${id}` },
    el("time", { datetime: time, class: "muted" }, timeOrDay(time)),
    label ? tag(classes().length > 0 ? label : grouped(label)) : el("span", null, "no prediction"),
    el("div", null, summaryView(sentence(summary)), " ", el("small", { class: "muted" }, values ?? `Requested on ${asked}.`)),
    mine && el("div", { class: "inline small" }, truthPicker(id)));
}

/**
 * summaryView folds a long summary, which then ends in an ellipsis.
 * @param {string} text
 */
function summaryView(text) {
  const full = el("p", null, prose(text));
  if (text.length <= longSummary) return full;
  return el("details", null, el("summary", null, `${text.slice(0, longSummary).replace(/[,;:]? \S*$/, "")}\u2026`), full);
}

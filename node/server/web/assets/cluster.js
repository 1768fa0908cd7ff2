// What needs the password: recent rounds, and what the labels teach.
import { call } from "./api.js";
import { bar, byId, el, fill, labels, percent, prose, sentence, swatch, tag, timeOrDay } from "./dom.js";
import { hintsIn, notesOf } from "./notes.js";
import { askNumber, grouped } from "./number.js";
import { showWorth } from "./worth.js";

const shownRounds = 10;
const shownValues = 6; // of a question
const longSummary = 80; // characters
const mostChips = 10; // labels; of more, people choose from a list

/**
 * roundSummary shows a round's summary. A long one is folded, and ends in an ellipsis.
 * @param {string} summary
 */
function roundSummary(summary) {
  const text = sentence(summary), full = el("p", null, prose(text));
  if (text.length <= longSummary) return full;
  const start = text.slice(0, longSummary).replace(/[,;:]? \S*$/, "");
  return el("details", null, el("summary", null, `${start}\u2026`), full);
}

/** showRounds adds the rounds that are new. The list has the newest first. */
export function showRounds(rounds) {
  const list = byId("rounds");
  for (const round of rounds.slice(0, shownRounds).reverse()) {
    if (byId(`round-${round.id}`)) continue;
    const older = rounds.slice(rounds.indexOf(round) + 1).map(({ id }) => byId(`round-${id}`)).find(Boolean);
    const isLate = rounds.slice(0, rounds.indexOf(round)).some(({ id }) => byId(`round-${id}`)); // gossip can deliver out of order
    list.insertBefore(el("li", { id: `round-${round.id}` },
      el("time", { datetime: round.time, class: "muted" }, timeOrDay(round.time)),
      round.label ? tag(labels.length ? round.label : grouped(round.label)) : el("span", null, "no prediction"),
      el("div", null, roundSummary(round.summary), " ", el("small", { class: "muted" }, round.row ? Object.entries(round.row).slice(0, shownValues).map(([name, value]) => `${name} ${value}`).join(", ") : `Requested on ${round.asked}.`)),
      round.mine && el("div", { class: "inline small" }, `${truthName()}:`, picker(round.id))), isLate ? older ?? null : list.firstChild);
  }
  while (list.children.length > shownRounds) list.lastChild.remove();
}

/** truthName is the term for what a prediction should have been. */
export const truthName = () => (labels.length ? "True label" : "True value");

/** picker lets people give the true label to a round that was asked here, and change it. */
export function picker(round) {
  const told = el("span", { class: "muted", role: "status" });
  const give = async (label) => {
    try {
      const { leaves } = await call("/labels", [{ round, label }]);
      told.textContent = leaves ? `${leaves} You can undo that under Privacy.` : "";
      place.after(told);
      for (const button of document.querySelectorAll(`[data-round="${round}"]`)) {
        button.setAttribute("aria-pressed", button.textContent === label);
      }
      return true;
    } catch (problem) {
      place.append(el("span", { class: "bad-text", role: "alert" }, sentence(problem.message)));
    }
  };
  const chip = (label) => el("button", { type: "button", class: "chip", "data-round": round, "aria-pressed": "false", onclick: () => give(label) }, tag(label, label));
  const place = el("div", { class: "picker", role: "group", "aria-label": truthName() },
    labels.length === 0 && askNumber(give), labels.length > mostChips ? askLabel(give) : labels.map(chip));
  return place;
}

/**
 * askLabel lets people choose the right label from a list.
 * @param {(label: string) => Promise<boolean | undefined>} give
 */
function askLabel(give) {
  const list = el("select", { required: true, "aria-label": truthName() },
    el("option", { value: "" }, "Choose\u2026"), labels.toSorted().map((label) => el("option", { value: label }, label)));
  const button = el("button", { class: "chip", "aria-live": "polite" }, "Save");
  list.onchange = () => { button.textContent = "Save"; };
  return el("form", { class: "copy", onsubmit: async (event) => {
    event.preventDefault();
    if (await give(list.value)) button.textContent = "Saved";
  } }, list, button);
}

const ownPart = (part) => el("div", { class: "likely" },
  el("h3", null, "Weights for a row from the same place as your table"),
  bar([[part, "grey"], [1 - part, "accent"]]),
  el("ul", { class: "legend" },
    el("li", { class: "label" }, swatch("grey"), `self weight: your model alone (${percent(part)})`),
    el("li", { class: "label" }, swatch("accent"), `the ensemble (${percent(1 - part)})`)));

/** showWeights shows the reply of GET /weights, and who gave labels. */
export async function showWeights(reply) {
  const { labels: used, reason, members, worth } = reply;
  byId("worth").hidden = !worth || members.length < 2;
  if (worth) showWorth(worth);
  const { given, note } = await call("/labels");
  const givers = Object.entries(given).map(([name, n]) => `${name} ${n}`);
  fill("learning",
    members.length > 1 && el("p", null, prose(sentence(reason))),
    worth?.choice && ownPart(worth.own_part),
    notesOf(reply).map(({ text, isHint }) => !isHint && el("p", null, prose(sentence(text)))),
    hintsIn(notesOf(reply)),
    used === 0 && el("p", null, "Enter the true label below a prediction, and your node scores the models on it.", members.length > 1 && " It also learns each member\u2019s weight."),
    note && el("p", null, `${note} (an option of caucus serve)`),
    givers.length > 0 && el("p", { class: "muted small" }, `Labels given: ${givers.join(", ")}.`));
}

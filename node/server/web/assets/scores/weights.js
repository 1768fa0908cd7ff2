// How the weights came about.
import { el } from "../ui/dom.js";
import { percent, sentence } from "../ui/format.js";
import { hintsIn, notesOf } from "../ui/notes.js";
import { bar, prose, swatch } from "../ui/widgets.js";

/** @param {number} part */
const selfWeight = (part) => el("div", { class: "likely" },
  el("h3", null, "Weights for a row from the same place as your table"),
  bar([[part, "grey"], [1 - part, "accent"]]),
  el("ul", { class: "legend" },
    el("li", { class: "label" }, swatch("grey"), `self weight: your model alone (${percent(part)})`),
    el("li", { class: "label" }, swatch("accent"), `the ensemble (${percent(1 - part)})`)));

/**
 * @param {import("../store/types.js").Weights} weights
 * @param {import("../store/types.js").Labels} labels
 */
export function weightsView(weights, { given, note }) {
  const { labels: used, reason, members, worth } = weights, isTeam = members.length > 1;
  const givers = Object.entries(given).map(([name, n]) => `${name} ${n}`);
  return el("section", { id: "weights" }, el("details", null,
    el("summary", null, el("h2", null, isTeam ? "Vote weights" : "Labelled rows")),
    el("div", { id: "learning", class: "stack" },
      isTeam && el("p", null, prose(sentence(reason))),
      worth?.choice && selfWeight(worth.own_part),
      notesOf(weights).map(({ text, isHint }) => !isHint && el("p", null, prose(sentence(text)))),
      hintsIn(notesOf(weights)),
      used === 0 && el("p", null, "Enter the true label below a prediction, and your node scores the models on it.",
        isTeam && " It also learns each member\u2019s weight."),
      note && el("p", null, prose(sentence(note))),
      givers.length > 0 && el("p", { class: "muted small" }, `Labels given: ${givers.join(", ")}.`))));
}

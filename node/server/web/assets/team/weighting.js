// The settings weights, trust and for.
import { change } from "../store/settings.js";
import { redraw, savedSettings } from "../store/store.js";
import { el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { numberField, readings } from "../ui/numberfield.js";
import { outcome } from "../ui/outcome.js";
import { fieldOf, onEdit, onSubmit } from "../ui/render.js";
import { whole } from "../ui/widgets.js";

/**
 * @typedef {import("../store/types.js").Member} Member
 * @typedef {{entry?: string, isEdited: boolean, item: string}} Edit entry is the name that covers a member; item is what it needs now, or ""
 */

const choices = Object.entries({ "": "Decide for each row", me: "Rows like mine: my model may count more", anyone: "Anyone\u2019s rows" });

/** @type {() => {weights: Map<string, string>, trust: Map<string, boolean>, for?: string}} the maps are by member id */
const noEdits = () => ({ weights: new Map(), trust: new Map() });
let edits = noEdits();

/** @param {string} pair such as ana=2 */
const nameIn = (pair) => pair.slice(0, pair.lastIndexOf("=")).trim();

/** @param {Member} m */
const savedWeight = (m) => savedSettings().weights?.find((pair) => nameIn(pair) === m.weight_entry)?.split("=").pop()?.trim() ?? "";

/** @param {Member} m */
const weightOf = (m) => edits.weights.get(m.id) ?? savedWeight(m);

/** @param {Member} m */
const isTrusted = (m) => edits.trust.get(m.id) ?? Boolean(m.trust_entry);

/** @param {Member[]} members */
export function weightingFold(members) {
  const trusted = el("abbr", { title: "Take its out-of-fold predictions at face value, and never mute it for disagreeing." }, "Trusted");
  const whose = edits.for ?? savedSettings().for ?? "";
  return fold("weighting", "Weights and trust", el("form", { class: "stack", ...onSubmit(() => save(members)) },
    el("p", { class: "muted small" }, "For this node\u2019s predictions only. Once one weight is fixed, the empty ones are 1. A weight of 0 excludes a member."),
    el("table", { "aria-labelledby": "weighting-title" },
      el("thead", null, el("tr", null, ["Member", "Fixed weight", trusted].map((head) => el("th", { scope: "col" }, head)))),
      el("tbody", null, members.map(rowView))),
    el("label", { class: "above" }, "Whose rows do you predict?",
      el("select", { id: "weighting-for", ...onEdit((value) => { edits.for = value; }) },
        choices.map(([value, text]) => el("option", { value, selected: value === whose }, text)))),
    el("div", { class: "actions" }, el("button", { id: "weighting-save" }, "Save")),
    outcome("weighting-outcome")));
}

/** @param {Member} m */
function rowView(m) {
  const placeholder = savedSettings().weights?.length ? "1" : "learned";
  const onchange = (/** @type {Event} */ event) => {
    edits.trust.set(m.id, fieldOf(event).checked);
    redraw();
  };
  return el("tr", { id: `weighting-${m.id}` },
    el("th", { scope: "row" }, whole(m.name)),
    el("td", null, numberField({ inputmode: "decimal", "aria-label": `Weight of ${m.name}`, placeholder, value: weightOf(m) }, (text) => edits.weights.set(m.id, text))),
    el("td", null, el("input", { type: "checkbox", "aria-label": `Trust ${m.name}`, checked: isTrusted(m), onchange })));
}

/**
 * edited returns a list with the user's edits, or undefined if there are none. An entry that covers several members is split.
 * @param {string[]} list
 * @param {(item: string) => string} nameOf
 * @param {Edit[]} rows
 */
function edited(list, nameOf, rows) {
  const outdated = rows.filter(({ isEdited }) => isEdited).map(({ entry }) => entry);
  if (!outdated.length) return undefined;
  const renewed = rows.filter(({ entry, isEdited }) => isEdited || (entry && outdated.includes(entry)));
  return [...list.filter((item) => !outdated.includes(nameOf(item))), ...renewed.map(({ item }) => item).filter(Boolean)];
}

/** @param {Member[]} members */
function save(members) {
  const saved = savedSettings();
  const weights = edited(saved.weights ?? [], nameIn, members.map((m) =>
    ({ entry: m.weight_entry, isEdited: weightOf(m) !== savedWeight(m), item: weightOf(m) && `${m.ref}=${readings(weightOf(m))[0]}` })));
  const trust = edited(saved.trust ?? [], String, members.map((m) =>
    ({ entry: m.trust_entry, isEdited: isTrusted(m) !== Boolean(m.trust_entry), item: isTrusted(m) ? String(m.ref) : "" })));
  const settings = { weights, trust, for: edits.for === saved.for ? undefined : edits.for };
  if (Object.values(settings).every((value) => value === undefined)) return;
  change(settings, "weighting-outcome", {
    done() {
      edits = noEdits();
      return { text: "Saved." };
    },
  });
}

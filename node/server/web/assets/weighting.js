// The settings weights, trust and for, in the tab "Team". They are apart from the members' table, which is redrawn while one types.
import { outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { fold } from "./steps.js";
import { el } from "./ui/dom.js";
import { numberField, typedNumber } from "./ui/numberfield.js";
import { whole } from "./ui/widgets.js";

/**
 * @typedef {import("./members.js").Member} Member
 * @typedef {{member: Member, weight: HTMLInputElement, trust: HTMLInputElement}} Row
 * @typedef {{entry?: string, isEdited: boolean, item: string}} Edit entry is the name that covers a member; item is what it needs now, or ""
 */

const body = el("tbody", null);
const whose = el("select", { id: "weighting-for" },
  el("option", { value: "" }, "Decide for each row"),
  el("option", { value: "me" }, "Rows like mine: my model may count more"),
  el("option", { value: "anyone" }, "Anyone\u2019s rows"));

/** @type {import("./settings.js").Settings} */
let saved = {};
/** @type {Row[]} */
let rows = [];

export function weightingPart() {
  watchSetup(({ settings }) => {
    if (settings.for !== saved.for) whose.value = settings.for ?? "";
    saved = settings;
    rows.forEach(showSaved);
  });
  const trusted = el("abbr", { title: "Take its out-of-fold predictions at face value, and never mute it for disagreeing." }, "Trusted");
  return fold("weighting", "Weights and trust", el("form", { class: "stack", onsubmit: save },
    el("p", { class: "muted small" }, "For this node\u2019s predictions only. Once one weight is fixed, the empty ones are 1. A weight of 0 excludes a member."),
    el("table", { "aria-labelledby": "weighting-title" },
      el("thead", null, el("tr", null, ["Member", "Fixed weight", trusted].map((head) => el("th", { scope: "col" }, head)))), body),
    el("label", { class: "above" }, "Whose rows do you predict?", whose),
    el("div", { class: "actions" }, el("button", { id: "weighting-save" }, "Save")),
    outcome("weighting-outcome")));
}

/**
 * showWeighting gives each member a row, and keeps what the user has entered.
 * @param {Member[]} members
 */
export function showWeighting(members) {
  const before = rows;
  rows = members.map((member) => {
    const old = before.find((row) => row.member.id === member.id && row.member.name === member.name);
    return old ? Object.assign(old, { member }) : newRow(member);
  });
  rows.forEach(showSaved);
  if (rows.length === before.length && rows.every((row) => before.includes(row))) return;
  body.replaceChildren(...rows.map(({ member, weight, trust }) =>
    el("tr", null, el("th", { scope: "row" }, whole(member.name)), el("td", null, weight), el("td", null, trust))));
}

/**
 * @param {Member} member
 * @returns {Row}
 */
const newRow = (member) => ({
  member,
  weight: numberField({ inputmode: "decimal", "aria-label": `Weight of ${member.name}` }),
  trust: el("input", { type: "checkbox", "aria-label": `Trust ${member.name}` }),
});

/** @param {string} pair such as ana=2 */
const nameIn = (pair) => pair.slice(0, pair.lastIndexOf("=")).trim();

/**
 * showSaved makes the saved values the defaults of a row, and shows those that have changed.
 * @param {Row} row
 */
function showSaved({ member, weight, trust }) {
  const fixed = saved.weights?.find((pair) => nameIn(pair) === member.weight_entry)?.split("=").pop()?.trim() ?? "";
  const isTrusted = Boolean(member.trust_entry);
  weight.placeholder = saved.weights?.length ? "1" : "learned";
  if (fixed !== weight.defaultValue) Object.assign(weight, { defaultValue: fixed, value: fixed });
  if (isTrusted !== trust.defaultChecked) Object.assign(trust, { defaultChecked: isTrusted, checked: isTrusted });
}

/**
 * edited returns a list with the user's edits, or undefined if there are none. An entry that covers several members is split.
 * @param {string[]} list
 * @param {(item: string) => string} nameOf
 * @param {Edit[]} edits
 */
function edited(list, nameOf, edits) {
  const outdated = edits.filter(({ isEdited }) => isEdited).map(({ entry }) => entry);
  if (!outdated.length) return undefined;
  const renewed = edits.filter(({ entry, isEdited }) => isEdited || (entry && outdated.includes(entry)));
  return [...list.filter((item) => !outdated.includes(nameOf(item))), ...renewed.map(({ item }) => item).filter(Boolean)];
}

/** @param {Event} event */
function save(event) {
  event.preventDefault();
  const weights = edited(saved.weights ?? [], nameIn, rows.map(({ member, weight }) =>
    ({ entry: member.weight_entry, isEdited: weight.value !== weight.defaultValue, item: weight.value && `${member.ref}=${typedNumber(weight)}` })));
  const trust = edited(saved.trust ?? [], String, rows.map((row) =>
    ({ entry: row.member.trust_entry, isEdited: row.trust.checked !== row.trust.defaultChecked, item: row.trust.checked ? String(row.member.ref) : "" })));
  const settings = { weights, trust, for: whose.value === saved.for ? undefined : whose.value };
  if (Object.values(settings).every((value) => value === undefined)) return;
  change(settings, "weighting-outcome", () => ({ outcome: "weighting-outcome", text: "Saved." }));
}

// The form: one field for each column of the node's model, and for those that only the models of others use.
import { tidy } from "./axis.js";
import { byId, el, keepNames, number, task } from "./dom.js";
import { numberField, typedNumber } from "./numberfield.js";

const day = 86_400_000; // ms; the node counts dates in days since 1970
const mostBytes = 800_000; // in one question; without the password a node takes a megabyte
const resultHeight = 220; // px, of the prediction without its votes
const few = 12; // words; of more, the most common one is no good guess

/** columns are those of the form. The first ones are those of the node's model. */
export const columns = [];
const inputs = [];
let own; // columns
let relies = []; // the most important features of the node's model
let showsAll = false; // fields, also if there are many
let ask; // asks about the row in the form

/** makeForm shows the fields, filled with typical values. */
export function makeForm(card, onAsk) {
  ask = onAsk;
  offerWhose(card.for ?? "");
  know(card);
  const submit = (value) => {
    if (value) inputs.forEach((field, i) => { field.value = value(columns[i]) ?? field.value; });
    const { top } = byId("answer").getBoundingClientRect();
    if (top < 0 || top + resultHeight > innerHeight) byId("answer").closest("section").scrollIntoView(); // on a phone, it is below the form
    ask();
  };
  byId("typical").onclick = () => submit(typical);
  byId("random").onclick = () => submit((column) => random(column, Math.random()));
  byId("all-fields").onclick = () => {
    const next = inputs.find((field) => !field.offsetParent);
    showsAll = true;
    foldFields();
    next?.focus();
  };
  byId("clear").onclick = () => inputs.forEach((field) => { field.value = ""; });
  byId("for").onchange = () => submit();
  byId("form").onsubmit = (event) => {
    event.preventDefault();
    submit();
  };
}

/** offerWhose lets people say whose rows they ask about. If they say nothing, the setting of the node counts. */
function offerWhose(setting) {
  const choices = Object.entries({ "": "Not sure: automatic", me: "Yes, from the same place", anyone: "No, from anywhere" }).slice(setting ? 1 : 0);
  for (const select of document.querySelectorAll(".whose")) {
    select.append(...choices.map(([value, text]) => el("option", { value, selected: value === setting }, text)));
  }
}

/** offerChoice shows that question only where the answer matters, or somebody has given one. */
export function offerChoice(matters) {
  for (const select of document.querySelectorAll(".whose")) {
    select.parentElement.hidden = !matters && select.selectedOptions[0].defaultSelected;
  }
}

/** know takes the card of the node again: who comes may know other values, and use more columns. What is typed stays. */
export function know({ columns: known, others = [], choice = false, facts }) {
  relies = facts?.relies ?? [];
  offerChoice(choice);
  own = known.length;
  columns.splice(0, own, ...known);
  for (const column of others) {
    const i = columns.findIndex(({ name }) => name === column.name);
    columns[i < 0 ? columns.length : i] = { ...column, others: true };
  }
  keepNames(columns);
  const longest = Math.max(...columns.flatMap(({ name }) => name.split(" ")).map((word) => word.length));
  const roomy = columns.length <= 6 || longest > 14;
  byId("fields").classList.toggle("roomy", roomy);
  byId("fields").classList.toggle("short-names", longest <= 14);
  columns.forEach((column, i) => {
    if (!inputs[i]) addField(column, i);
    byId(`hint-${i}`).textContent = hint(column);
    const list = inputs[i].list ?? inputs[i], listed = Array.from(list.options ?? [], ({ value }) => value);
    if (column.values) list.append(...column.values.filter((word) => !listed.includes(word)).map((word) => option(word)));
  });
  foldFields();
}

/** foldFields keeps a long form as short as the screen, with the most important features, until people ask for all. */
function foldFields() {
  const fit = byId("fields").classList.contains("roomy") ? 6 : 8;
  const isFolded = !showsAll && columns.length > fit + 4;
  const shown = byImportance().slice(0, fit);
  inputs.forEach((field, i) => { field.parentElement.hidden = isFolded && !shown.includes(i); });
  Object.assign(byId("all-fields"), { hidden: !isFolded, textContent: `Show all ${columns.length} features` });
}

/**
 * byImportance returns the indexes of the columns, the most important first.
 * @returns {number[]}
 */
function byImportance() {
  const loss = (i) => relies.find(({ column }) => column === columns[i].name)?.loss ?? 0;
  return [...columns.keys()].sort((a, b) => loss(b) - loss(a) || (columns[b].tells ?? 0) - (columns[a].tells ?? 0));
}

/**
 * namingOrder returns the indexes of the columns for a sentence that names only the first few.
 * @returns {number[]}
 */
export const namingOrder = () => (byId("all-fields").hidden ? [...columns.keys()] : byImportance());

function addField(column, i) {
  inputs[i] = input(column, { id: `value-${i}`, "aria-describedby": `hint-${i}` });
  byId("fields").append(el("div", { class: "field" },
    el("label", { for: `value-${i}`, title: column.name }, column.name),
    el("small", { id: `hint-${i}`, class: "muted whole" }),
    inputs[i]));
}

const hasRange = (column) => column.min !== undefined || column.max !== undefined;
const hasTime = (column) => column.date.includes(":");
const write = (column, x = 0) => (column.date ? new Date(Math.round(x * day)).toISOString().slice(0, hasTime(column) ? 16 : 10) : number(x));

/** typical is the value with which a field begins: none if most rows have none. */
function typical(column) {
  if (column.empty) return "";
  if (column.values) return column.others || column.values.length <= few ? column.values[0] : "";
  return hasRange(column) ? write(column, column.typical) : "";
}

function input(column, attributes) {
  if (column.picture) return el("input", { ...attributes, type: "hidden" });
  if (column.text && column.hidden) { // a word that is not listed can be typed
    document.body.append(el("datalist", { id: `words-${attributes.id}` }, (column.values ?? []).map((word) => option(word))));
    attributes = { ...attributes, list: `words-${attributes.id}` };
  } else if (column.values) return el("select", attributes, el("option", { value: "" }, "unknown"), column.values.map((word) => option(word, typical(column))));
  attributes = { ...attributes, placeholder: "unknown", value: typical(column) };
  const hasNoMinus = hasRange(column) && (column.min ?? 0) >= 0; // like a phone's keypad for decimals
  if (!column.text && !column.date) return numberField({ ...attributes, inputmode: hasNoMinus ? "decimal" : "text" });
  return el("input", { ...attributes, type: column.text ? "text" : hasTime(column) ? "datetime-local" : "date", step: "any" });
}

const option = (word, chosen) => el("option", { value: word, selected: word === chosen }, word);

const hint = (column) => (hasRange(column) ? `${write(column, column.min)} to ${write(column, column.max)}`.replaceAll("T", " ") : "");

/** random returns a value like those that the model has learnt from, if it knows any. chance is from 0 to 1. */
export function random(column, chance) {
  if (column.values) return column.values[Math.floor(chance * column.values.length)];
  if (!hasRange(column)) return null;
  // Half are below the typical value, so rare large ones stay rare. But that of a few labels is not the team's.
  const { min = 0, max = 0, typical = 0 } = column;
  const skew = task.partly ? 1 : Math.min(Math.max(Math.log2((max - min) / (typical - min)) || 1, 1), 6);
  const x = min + chance ** skew * (max - min);
  return column.date ? write(column, x) : tidy(column, x);
}

/** row returns the values in the order of the columns, null for unknown ones. */
export const row = () => inputs.map((field, i) => {
  if (field.value === "") return null;
  const losesDigits = /^0\d{2,}$|^\d{16,}$/.test(field.value); // a postcode or a long id
  return field.matches(".numeric:valid") && !losesDigits ? Number(typedNumber(field)) : field.value;
});

/** question returns a row as the node takes it. A list is shorter than names, but has only the node's own columns. */
export const question = (values) => (values.slice(own).every((value) => value === null) ? values.slice(0, own)
  : Object.fromEntries(values.map((value, i) => [columns[i].name, value]).filter(([, value]) => value !== null)));

/** rowsThatFit says how many rows like this one a question may have. */
export const rowsThatFit = (values) => Math.floor(mostBytes / (new Blob([JSON.stringify(question(values))]).size + 12));

/** setRow fills in the form, and asks. */
export function setRow(values) {
  inputs.forEach((field, i) => { field.value = values[i] ?? ""; });
  ask();
}

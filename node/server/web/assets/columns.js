// The table that was handed out to this node: its first rows, and the columns that the model uses.
import { showProblem } from "./outcome.js";
import { watchSetup } from "./settings.js";
import { call } from "./store/api.js";
import { byId, el, fill } from "./ui/dom.js";
import { rowCount } from "./ui/format.js";
import { whole } from "./ui/widgets.js";

/** @typedef {{columns: string[], label: string, usable: string[], rows: string[][], count: number}} TakenTable the reply of GET /table */

/** @type {TakenTable | undefined} */
let table;
let shown = ""; // the table and the ignored columns, as JSON
let requests = 0;

/** rowsPart makes the place for the rows. */
export function rowsPart() {
  watchSetup((setup) => load(setup).catch((problem) => showProblem("data-outcome", problem)));
  return el("div", { id: "taken", hidden: true },
    el("div", { id: "taken-rows", class: "small", tabindex: "0", role: "group", "aria-labelledby": "taken-count" }),
    el("p", { id: "taken-count", class: "muted small" }));
}

/** columnsPart makes the ticks for the form of the model. */
export const columnsPart = () => el("fieldset", { id: "columns", hidden: true, oninput: markColumns },
  el("legend", null, el("strong", null, "Features"), " ", el("span", { id: "columns-count", class: "muted small" })),
  el("div", { id: "column-ticks", class: "actions" }));

const ticks = () => Array.from(byId("column-ticks").querySelectorAll("input"));

/** hasNoTick reports whether all columns are unticked. */
export const hasNoTick = () => Boolean(table) && !ticks().some(({ checked }) => checked);

/** untickedColumns returns the value for the setting "ignore", or undefined if there are no ticks. */
export const untickedColumns = () => table && ticks().filter(({ checked }) => !checked).map(({ value }) => value);

/** @param {import("./settings.js").Setup} setup */
async function load({ taken, settings: { ignore = [], model, params } }) {
  const mine = ++requests;
  byId("taken").hidden = !taken;
  byId("columns").hidden = !taken;
  /** @type {TakenTable | undefined} */
  const reply = taken ? await call("/table") : undefined;
  const now = JSON.stringify([reply, ignore, model, params]);
  if (mine !== requests || now === shown) return; // what was ticked stays
  [table, shown] = [reply, now];
  if (table) draw(table, ignore);
}

/**
 * @param {TakenTable} taken
 * @param {string[]} ignored
 */
function draw({ columns, usable, rows, count: total }, ignored) {
  fill("taken-count", rows.length < total && `First ${rowCount(rows.length)}. `, "Grey columns are unused.");
  fill("taken-rows", el("table", null,
    el("thead", null, el("tr", null, columns.map((name) => el("th", { scope: "col" }, whole(name))))),
    el("tbody", null, rows.map((row) => el("tr", null, row.map((cell) => el("td", null, whole(cell))))))));
  fill("column-ticks",
    columns.map((name, i) => usable.includes(name) && el("label", { class: "chip" },
      el("input", { id: `use-${i}`, type: "checkbox", value: name, checked: !ignored.includes(name) }), whole(name))),
    el("button", { id: "columns-all", type: "button", class: "chip", onclick: tickAllOrNone }));
  markColumns();
}

function tickAllOrNone() {
  const wasAll = ticks().every(({ checked }) => checked);
  for (const tick of ticks()) tick.checked = !wasAll;
  byId("columns").dispatchEvent(new Event("input", { bubbles: true }));
}

/** markColumns shows the ticks in the table. */
function markColumns() {
  if (!table) return;
  const { columns, label, usable } = table;
  const used = new Set(ticks().filter(({ checked }) => checked).map(({ value }) => value));
  fill("columns-count", `${used.size} of ${usable.length} used`);
  fill("columns-all", used.size === usable.length ? "Tick none" : "Tick all");
  for (const { cells } of byId("taken-rows").querySelectorAll("tr")) {
    for (const cell of cells) {
      const name = columns[cell.cellIndex];
      cell.classList.toggle("predicted", name === label);
      cell.classList.toggle("unused", name !== label && !used.has(name));
    }
  }
}

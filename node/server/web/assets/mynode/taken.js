// The table that was handed out to this node: its first rows, and the columns that the model uses.
import { Fetched } from "../store/fetched.js";
import { redraw } from "../store/store.js";
import { el } from "../ui/dom.js";
import { rowCount } from "../ui/format.js";
import { fieldOf } from "../ui/render.js";
import { message, whole } from "../ui/widgets.js";
import { recipeOf } from "./recipe.js";

/** @typedef {import("../store/types.js").Setup} Setup */

/** @type {Fetched<{columns: string[], label: string, usable: string[], rows: string[][], count: number}>} */
const table = new Fetched("/table");

/**
 * usableColumns returns the columns that can be features, if the table was handed out.
 * @param {Setup} setup
 */
export const usableColumns = (setup) => (setup.taken ? table.get(setup.revision)?.usable : undefined);

/** @param {Setup} setup */
export function takenRows(setup) {
  if (!table.get(setup.revision) || !table.value) return table.problem && message("bad", table.problem);
  const { columns, label, usable, rows, count: total } = table.value;
  const { ignore } = recipeOf(setup);
  const uses = columns.map((name) => (name === label ? "predicted" : usable.includes(name) && !ignore.includes(name) ? "used" : "unused"));
  return el("div", { id: "taken" },
    el("div", { id: "taken-rows", class: "small", tabindex: "0", role: "group", "aria-labelledby": "taken-count" }, el("table", null,
      el("thead", null, el("tr", null, columns.map((name, i) => el("th", { scope: "col", class: `cell ${uses[i]}` }, whole(name))))),
      el("tbody", null, rows.map((row) => el("tr", null, row.map((cell, i) => el("td", { class: `cell ${uses[i]}` }, whole(cell)))))))),
    el("p", { id: "taken-count", class: "muted small" }, rows.length < total && `First ${rowCount(rows.length)}. `, "Grey columns are unused."));
}

/**
 * featureTicks is part of the model's form.
 * @param {Setup} setup
 */
export function featureTicks(setup) {
  const usable = usableColumns(setup), recipe = recipeOf(setup);
  if (!usable || !table.value) return undefined;
  const ignore = (/** @type {string[]} */ names) => {
    recipe.ignore = names;
    redraw();
  };
  const ignored = new Set(recipe.ignore), used = usable.filter((name) => !ignored.has(name)).length;
  const ticks = table.value.columns.map((name, i) => {
    const onchange = (/** @type {Event} */ event) => ignore(usable.filter((other) => (other === name ? !fieldOf(event).checked : ignored.has(other))));
    return usable.includes(name) && el("label", { class: "chip" }, el("input", { id: `use-${i}`, type: "checkbox", value: name, checked: !ignored.has(name), onchange }), whole(name));
  });
  const isAll = used === usable.length;
  return el("fieldset", { id: "columns" },
    el("legend", null, el("strong", null, "Features"), " ", el("span", { id: "columns-count", class: "muted small" }, `${used} of ${usable.length} used`)),
    el("div", { id: "column-ticks", class: "actions" }, ticks,
      el("button", { id: "columns-all", type: "button", class: "chip", onclick: () => ignore(isAll ? usable : []) }, isAll ? "Tick none" : "Tick all")));
}

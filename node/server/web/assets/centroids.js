// The settings groups and person, in the tab "Privacy".
import { outcome } from "./outcome.js";
import { change, watchCard, watchSetup } from "./settings.js";
import { fold } from "./steps.js";
import { call } from "./store/api.js";
import { el } from "./ui/dom.js";
import { pathOf } from "./upload.js";

export function centroidsPart() {
  const groups = el("input", { id: "groups", type: "number", min: "0", step: "1", required: true });
  const person = el("input", { id: "person", list: "person-columns", placeholder: "Detect", autocomplete: "off", spellcheck: "false", onfocus: offerColumns });
  const columns = el("datalist", { id: "person-columns" });
  /** @type {import("./settings.js").Settings} */
  let saved = {};

  /** @param {string[]} names */
  const offer = (names) => columns.replaceChildren(...names.map((value) => el("option", { value })));

  /** offerColumns adds the columns that are no features, as ids usually are. That reads the table, so it waits for the focus. */
  async function offerColumns() {
    const preview = saved.data && await call(`${pathOf(saved.data)}?${new URLSearchParams({ sheet: saved.sheet ?? "" })}`).catch(console.error);
    if (preview?.columns) offer(preview.columns);
  }

  /** @param {Event} event */
  function save(event) {
    event.preventDefault();
    const settings = {
      groups: groups.valueAsNumber === saved.groups ? undefined : groups.valueAsNumber,
      person: person.value === saved.person ? undefined : person.value.trim(),
    };
    change(settings, "centroids-outcome", () => ({ outcome: "centroids-outcome", text: "Saved." }));
  }

  watchCard((card) => offer(card.columns.map(({ name }) => name)));
  watchSetup(({ settings }) => {
    if (settings.groups !== saved.groups) groups.value = String(settings.groups);
    if (settings.person !== saved.person) person.value = settings.person ?? "";
    saved = settings;
  });
  return fold("centroids", "Centroids and persons", el("form", { class: "stack", onsubmit: save },
    el("label", { class: "above" }, "Fewest rows or persons in a centroid (0 shares none)", groups),
    el("label", { class: "above" }, "Person column, if one person has several rows, or “none”", person), columns,
    el("div", { class: "actions" }, el("button", { id: "centroids-save" }, "Save")),
    outcome("centroids-outcome")));
}

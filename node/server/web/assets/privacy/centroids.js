// The settings groups and person.
import { call } from "../store/api.js";
import { change } from "../store/settings.js";
import { privacySentence, redraw, savedSettings } from "../store/store.js";
import { el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { outcome } from "../ui/outcome.js";
import { onEdit, onSubmit } from "../ui/render.js";
import { pathOf } from "../ui/upload.js";

/** @type {{groups?: string, person?: string}} the fields that she has changed */
let edits = {};
let read = { revision: "", columns: /** @type {string[]} */ ([]) };

/** @param {import("../store/types.js").Setup} setup */
export function centroidsFold(setup) {
  const { groups, person = "" } = setup.settings;
  const columns = read.revision === setup.revision ? read.columns : setup.model.features ?? [];
  return fold("centroids", "Centroids and persons", el("form", { class: "stack", ...onSubmit(save) },
    el("label", { class: "above" }, "Fewest rows or persons in a centroid (at least 5; 0 shares none)",
      el("input", { id: "groups", type: "number", min: "0", step: "1", required: true, value: edits.groups ?? groups, ...onEdit((text) => { edits.groups = text; }) })),
    el("label", { class: "above" }, "Person column, if one person has several rows, or \u201cnone\u201d",
      el("input", { id: "person", list: "person-columns", placeholder: "Detect", autocomplete: "off", spellcheck: "false", value: edits.person ?? person,
        onfocus: () => readColumns(setup), ...onEdit((text) => { edits.person = text; }) })),
    el("datalist", { id: "person-columns" }, columns.map((value) => el("option", { value }))),
    el("div", { class: "actions" }, el("button", { id: "centroids-save" }, "Save")),
    outcome("centroids-outcome")));
}

/**
 * readColumns adds the columns that are no features, as ids usually are. That reads the table, so it waits for the focus.
 * @param {import("../store/types.js").Setup} setup
 */
async function readColumns({ revision, settings: { data, sheet = "" } }) {
  const preview = data && read.revision !== revision && await call(`${pathOf(data)}?${new URLSearchParams({ sheet })}`).catch(console.error);
  if (preview?.columns) read = { revision, columns: preview.columns };
  redraw();
}

function save() {
  const { groups, person } = edits;
  if (groups === undefined && person === undefined) return;
  const saved = savedSettings(), settings = { groups: groups ? Number(groups) : undefined, person: person?.trim() };
  const endsPersons = person !== undefined && settings.person !== saved.person && (saved.person || settings.person === "none");
  const isLooser = endsPersons || (settings.groups ?? Infinity) < (saved.groups ?? 0);
  change(settings, "centroids-outcome", {
    question: isLooser ? { text: privacySentence("looser centroids") } : undefined,
    done() {
      edits = {};
      return { text: "Saved." };
    },
  });
}

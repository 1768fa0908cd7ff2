// The form of the preview: how an upload is to be read. It holds only her own choices, so it follows the node's settings.
import { call } from "../store/api.js";
import { redraw, savedSettings, store } from "../store/store.js";
import { pathOf } from "../ui/upload.js";

/**
 * A Preview is the reply of GET /files/NAME.
 * @typedef {object} PreviewFields
 * @property {string[] | null} columns
 * @property {string[][] | null} rows
 * @property {number} count
 * @property {string} label
 * @property {{name: string, rows: number}[] | null} labels
 * @property {boolean} pictures
 * @property {string[] | null} unused
 * @property {string[]} [not_dropped]
 * @property {string} problem
 * @typedef {PreviewFields & import("../ui/notes.js").Noted} Preview
 */

export class Reading {
  /** @type {Preview | undefined} */
  preview;
  /** @type {Map<string, boolean>} the boxes that she has changed, by column */
  ticks = new Map();
  handsOut = false; // in place of the table that is handed out now
  requests = 0;
  isBusy = false;

  /** @param {string} name of an upload. If the node is trained on it already, its settings are the start */
  constructor(name) {
    const saved = savedSettings();
    const { label = "", as = "", sheet = "" } = name === saved.data ? saved : {};
    this.name = name;
    this.choices = { label, as, sheet };
    this.dropped = saved.drop ?? []; // as the form has last seen them
  }

  get columns() {
    return this.preview?.columns ?? [];
  }

  get isTable() {
    return !this.preview?.pictures && this.columns.length > 0;
  }

  get replacesHandOut() {
    return Boolean(savedSettings()["hand-out"]) && this.name !== savedSettings().data;
  }

  /** @param {string} column */
  isKept(column) {
    return this.ticks.get(column) ?? !this.isAmong(this.dropped, column);
  }

  /** @param {string} column */
  isTicked(column) {
    return column === this.choices.label || this.isKept(column);
  }

  /** drop has the unticked columns, and the dropped ones that this table lacks: a later one may have them again. */
  get drop() {
    return [...this.columns.filter((column) => !this.isTicked(column)), ...this.dropped.filter((name) => !this.isAmong(this.columns, name))];
  }

  /**
   * isAmong compares names as the node does: without case and punctuation, unless they are two columns of this table.
   * @param {string[]} names
   * @param {string} name
   */
  isAmong(names, name) {
    const key = (/** @type {string} */ text) => text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "") || text;
    const isOtherColumn = (/** @type {string} */ other) => other !== name && this.columns.includes(other) && this.columns.includes(name);
    return names.some((other) => key(other) === key(name) && !isOtherColumn(other));
  }

  /** open reads a file or a sheet whose columns are not known yet, and chooses a target if she has not. */
  async open() {
    const { label } = this.choices;
    if (!await this.read([])) return;
    if (!label) this.preselectTarget();
    if (this.choices.label !== label || this.drop.length > 0) await this.read(); // the notes of a guess tell how to name a column in a terminal
  }

  /** isCorrection reports whether the file has most of the model's features. */
  get isCorrection() {
    const features = store.setup?.model.features ?? [];
    return 2 * features.filter((name) => this.columns.includes(name)).length > features.length;
  }

  /**
   * preselectTarget replaces the guessed target by the team's, or else the node's own, if the table has that column.
   * It never leaves a dropped column as the target, because that would lift the drop.
   */
  preselectTarget() {
    const find = (name = "") => name && this.columns.find((column) => this.isAmong([name], column) && this.isKept(column));
    const saved = savedSettings(), { choices } = this;
    const own = saved.data && find(saved.label); // not that of the Iris example
    const guess = this.isKept(choices.label) ? choices.label : ""; // the node then guesses again, without that column
    choices.label = find(store.team?.team_task?.target) || own || guess;
    if (own && choices.label === own) choices.as = saved.as ?? "";
  }

  /** followSettings takes over the columns that were dropped from elsewhere, and reports whether there is news. */
  followSettings() {
    const { drop = [] } = savedSettings();
    if (JSON.stringify(drop) === JSON.stringify(this.dropped)) return false;
    const added = drop.filter((name) => !this.isAmong(this.dropped, name));
    this.dropped = drop;
    for (const column of this.columns.filter((name) => this.isAmong(added, name))) this.ticks.delete(column);
    if (this.isAmong(added, this.choices.label)) this.preselectTarget();
    return true;
  }

  /** read asks the node how it reads the upload. It reports whether the reply is still the newest. */
  async read(drop = this.drop) {
    const mine = ++this.requests;
    const query = new URLSearchParams({ ...this.choices, drop: drop.map(quoted).join(",") });
    this.isBusy = true;
    redraw();
    try {
      const preview = await call(`${pathOf(this.name)}?${query}`);
      if (mine !== this.requests) return false;
      this.preview = preview;
      if (this.isTable) this.choices.label ||= preview.label;
      return true;
    } finally {
      if (mine === this.requests) this.isBusy = false;
      redraw();
    }
  }

  /** settings train the node as the form shows. The hyperparameters stay, although the node ends them with their table. */
  get settings() {
    const { params = {} } = savedSettings();
    return {
      ...this.choices, data: this.name, drop: this.drop,
      params: Object.keys(params).length ? params : undefined,
      "hand-out": this.replacesHandOut ? this.handsOut : undefined,
    };
  }
}

/**
 * quoted writes a name as in a line of CSV.
 * @param {string} name
 */
const quoted = (name) => (/[",\n]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name);

// The prediction of one file. The node reads it, and streams the lines of the output back.
import { learnAdvice } from "../advice.js";
import { messageOf, stream } from "../store/api.js";
import { press } from "../store/press.js";
import { redraw } from "../store/store.js";

/**
 * As in node/api/upload_prediction.go.
 * @typedef {{lines: string[], confidence: string[], rows: number, done: number}} PredictedRows
 *
 * @typedef {object} FileFields
 * @property {string[]} columns
 * @property {number} rows
 * @property {import("./predictions.js").PreviewRow[]} [first]
 * @property {import("./predictions.js").PreviewRow[]} [least_confident]
 * @property {boolean} [number]
 * @property {string} [summary]
 * @property {number} to_check
 * @property {number} [differ]
 * @property {string[]} [silent]
 * @property {string} [revision]
 * @property {{error: string}} [problem]
 * @typedef {FileFields & import("../ui/notes.js").Noted} PredictedFile
 */

export class Job {
  rows = 0;
  done = 0; // from 0 to 1
  isRunning = true;
  problem = "";
  /** @type {PredictedFile | undefined} */
  result;
  /** The URLs of the output, with and without the columns on its confidence. */
  urls = { full: "", plain: "" };
  stop = new AbortController();

  /** @param {string} whose the option "for" */
  constructor(whose) {
    this.press = press(whose);
  }

  /** @param {import("../ui/filechoice.js").FileChoice} file */
  async run(file) {
    /** @type {Blob[]} the browser may keep them on the disk */
    const full = [];
    /** @type {Blob[]} */
    const plain = [];
    try {
      for await (const [name, data] of stream(...await file.request("/batch", this.press.options), this.stop.signal)) {
        if (name === "result") this.result = data;
        else this.add(data, full, plain);
        redraw();
      }
      this.problem = this.result ? learnAdvice(this.result.problem)?.error ?? "" : "the node has stopped";
    } catch (problem) {
      if (!this.result) this.problem = messageOf(problem);
    }
    this.press.revision = this.result?.revision;
    this.isRunning = false;
    if (!this.stop.signal.aborted) this.urls = { full: csvURL(full), plain: csvURL(plain) };
    redraw();
  }

  /**
   * @param {PredictedRows} chunk
   * @param {Blob[]} full
   * @param {Blob[]} plain
   */
  add({ lines, confidence, rows, done }, full, plain) {
    full.push(new Blob([lines.map((line, i) => `${line}${confidence[i]}\n`).join("")]));
    plain.push(new Blob([lines.join("\n"), "\n"]));
    Object.assign(this, { rows, done });
  }

  /** discard ends the request, and frees the output. */
  discard() {
    this.stop.abort();
    Object.values(this.urls).forEach((url) => URL.revokeObjectURL(url));
  }
}

/** @param {Blob[]} parts */
const csvURL = (parts) => URL.createObjectURL(new Blob(parts, { type: "text/csv" }));

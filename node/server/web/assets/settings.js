// Changes the settings of the node.
import { capitalised, clearOutcome, showDone, showProblem, showProgress } from "./outcome.js";
import { call, patch } from "./store/api.js";
import { loadSettings } from "./store/connection.js";
import { store, watchParts } from "./store/store.js";
import { el } from "./ui/dom.js";
import { sentence } from "./ui/format.js";

/**
 * These types are those of node/api/settings.go.
 * @typedef {"lend" | "send-rows" | "here" | "members-only" | "hand-out" | "tunnel"} Switch
 * @typedef {Record<"data" | "label" | "as" | "sheet" | "model" | "test" | "join" | "name" | "person" | "for", string>} Texts
 * @typedef {Partial<Texts & Record<Switch, boolean> & {"new-contest": boolean, admin: boolean, groups: number, weights: string[], trust: string[], drop: string[], ignore: string[], with: string[], params: Record<string, string>}>} Settings
 * @typedef {{name: string, about: string, params: {name: string, default: string, about: string}[] | null}} Kind
 * @typedef {{name: string, bytes: number, in_use: boolean}} Upload
 *
 * @typedef {import("./store/types.js").Card} Card
 *
 * @typedef {object} Setup
 * @property {Settings} settings
 * @property {string} fixed why the table and model cannot be changed from here
 * @property {unknown[]} [values] absent if nothing can be changed; then there is nothing else
 * @property {string[]} [not_dropped] the names in drop that the table lacks
 * @property {boolean} flowers
 * @property {boolean} [lends_answers] the switch "lend" is about answers, and not the model
 * @property {string} [table_edits] what the last change did to the handed-out table and its hidden test
 * @property {boolean} unnamed Caucus has made up its name
 * @property {string} taken the member whose handed-out table it uses
 * @property {string} command
 * @property {string[] | null} about
 * @property {string[] | null} notes
 * @property {Kind[]} kinds
 * @property {Record<Switch, string>} switches
 * @property {{what: string, part: number}} [progress]
 */

/** @typedef {(setup: Setup, uploads: Upload[]) => void} Watcher */

const pause = 300; // ms between two looks at the progress

/** @type {{outcome: string, ended: Promise<boolean>} | undefined} */
let running;

/**
 * watchSetup calls back whenever the settings or the uploads are other ones.
 * @param {Watcher} callback
 */
export const watchSetup = (callback) => watchParts(["setup", "uploads", "ownCard"], ({ setup, uploads }) => setup.values && callback(setup, uploads));

/**
 * watchCard calls back with the model card at the same times.
 * @param {(card: Card) => void} callback
 */
export const watchCard = (callback) => watchSetup(() => store.ownCard && callback(store.ownCard));

/**
 * watchOthersChanges calls back when another window or a terminal has changed the node's table, target or columns.
 * @param {() => void} callback
 */
export function watchOthersChanges(callback) {
  let last = "";
  watchSetup(({ settings: { data, label, drop } }) => {
    const now = JSON.stringify([data, label, drop]);
    if (last && now !== last && !running) callback();
    last = now;
  });
}

/**
 * followChange shows the progress of a change that began before this page was loaded.
 * @param {string} outcome
 */
export async function followChange(outcome) {
  for (let isShown = false; !running; isShown = true) {
    /** @type {Setup} */
    const { progress } = await call("/settings");
    if (running || !progress && !isShown) return;
    if (!progress) return clearOutcome(outcome);
    showProgress(outcome, capitalised(progress.what), progress.part);
    await new Promise((done) => setTimeout(done, pause));
  }
}

/**
 * change gives the node new settings, and shows how that goes. It reports whether they hold now.
 * @param {Settings} settings
 * @param {string} outcome the id of the element for the progress, or for a problem
 * @param {(setup: Setup) => import("./outcome.js").Done} describe what to say when it has worked
 * @returns {Promise<boolean>}
 */
export async function change(settings, outcome, describe) {
  if (running) {
    if (running.outcome !== outcome) showProblem(outcome, new Error("Your node is busy with another change. Try again when it is done."));
    return false;
  }
  const ended = apply(settings, outcome, describe);
  running = { outcome, ended };
  return ended.finally(() => { running = undefined; });
}

/**
 * mustLast reports whether a change is refused if a variable or a config file would undo it, as by "caucus set".
 * @param {Settings} settings
 */
const mustLast = (settings) => "groups" in settings || "weights" in settings;

/** @type {typeof change} */
async function apply(settings, outcome, describe) {
  try {
    const setup = await sendAndAsk(mustLast(settings) ? "/settings?lasting=true" : "/settings", settings, outcome);
    if (!setup) return false;
    await loadSettings();
    showDone(describe(setup), setup.command);
    return true;
  } catch (problem) {
    showProblem(outcome, problem);
    return false;
  }
}

/**
 * sendAndAsk sends a change, and again after each question of the node that gets a yes. After a no, it returns false.
 * @param {string} path
 * @param {Settings} settings
 * @param {string} outcome
 * @returns {Promise<Setup | false>}
 */
function sendAndAsk(path, settings, outcome) {
  return send(path, settings, outcome).catch(async (problem) => {
    if (problem.status !== 409) throw problem;
    clearOutcome(outcome);
    return await agrees(problem.message) && sendAndAsk("/settings?confirm=true", settings, outcome);
  });
}

/**
 * send is one PATCH, with a progress bar until its reply comes.
 * @param {string} path
 * @param {Settings} settings
 * @param {string} outcome
 * @returns {Promise<Setup>}
 */
async function send(path, settings, outcome) {
  const waiting = settings.join ? "Joining" : "Applying";
  let isWaiting = true;
  const look = async () => {
    /** @type {Partial<Setup>} */
    const { progress } = await call("/settings").catch(() => ({})); // the node is away for a moment when it starts again
    if (!isWaiting) return;
    showProgress(outcome, progress ? capitalised(progress.what) : waiting, progress?.part);
    timer = setTimeout(look, pause);
  };
  let timer = setTimeout(look, pause);
  showProgress(outcome, waiting);
  try {
    return await patch(path, settings);
  } finally {
    isWaiting = false;
    clearTimeout(timer);
  }
}

/**
 * agrees asks the person a question of the node. Escape means no.
 * @param {string} question
 * @returns {Promise<boolean>}
 */
export function agrees(question) {
  const dialog = el("dialog", { id: "confirm", class: "stack narrow", role: "alertdialog", "aria-labelledby": "confirm-title", "aria-describedby": "confirm-text" },
    el("h2", { id: "confirm-title" }, "Are you sure?"),
    el("p", { id: "confirm-text" }, sentence(question)),
    el("form", { method: "dialog", class: "actions" },
      el("button", { class: "primary", value: "yes" }, "Yes, continue"),
      el("button", { autofocus: true }, "Cancel")));
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((answer) => {
    dialog.onclose = () => {
      dialog.remove();
      answer(dialog.returnValue === "yes");
    };
  });
}

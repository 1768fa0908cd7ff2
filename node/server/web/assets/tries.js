// The models that a student has tried, with their figures, and the way back to each.
import { call } from "./api.js";
import { watchBoard } from "./board.js";
import { bar, el, fill, percent, sentence, task } from "./dom.js";
import { pageShown } from "./drop.js";
import { rounded } from "./number.js";
import { outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";

/**
 * A Try is an item of GET /tries, as in node/api/student.go.
 * @typedef {object} Try
 * @property {number} number
 * @property {{model: string, params: Record<string, string>, ignore: string[], drop: string[]}} settings
 * @property {string[]} [only] the model's columns, if it ignores most
 * @property {number} figure on the student's own rows
 * @property {{figure: number, text: string, reason?: string}} [mark] on the hidden test
 * @property {boolean} is_current
 * @property {boolean} is_on_board
 * @property {boolean} is_outdated
 * @property {boolean} is_best
 */

const mostNames = 6; // of columns in one line

let requests = 0;
let shown = ""; // the tries, as JSON

export function triesPart() {
  const section = el("section", { id: "my-tries", class: "stack", hidden: true },
    el("h2", null, "Your tries"),
    el("p", { id: "tries-hint", role: "status" }),
    el("div", { id: "tries" }),
    el("p", { class: "muted small" }, "The board has the model that was measured last. If you go back to an earlier one, you get its figure again, unless the table or test has changed."),
    outcome("tries-outcome"));
  const update = () => section.hidden || load().catch(console.error);
  watchSetup(({ taken }) => {
    section.hidden = !taken;
    update();
  });
  watchBoard(update);
  addEventListener("restarted", update);
  return section;
}

async function load() {
  const mine = ++requests;
  await pageShown; // only then is the task known
  /** @type {Try[]} */
  const tries = await call("/tries");
  if (mine !== requests || JSON.stringify(tries) === shown) return;
  shown = JSON.stringify(tries);
  const fullBar = task.isNumber ? Math.max(...tries.map(({ mark }) => mark?.figure ?? 0)) || 1 : 1;
  const figure = task.isNumber ? "Error" : "Right";
  const heads = ["Try", "Model", `${figure} on your\u00a0rows`, `${figure} on the\u00a0test`, el("span", { class: "visually-hidden" }, "Use")];
  fill("tries-hint", hint(tries));
  fill("tries", el("table", { "aria-label": "Your tries" },
    el("thead", null, el("tr", null, heads.map((head) => el("th", { scope: "col" }, head)))),
    el("tbody", null, tries.reverse().map((one) => drawTry(one, fullBar)))));
}

/**
 * hint compares the current try with the best one.
 * @param {Try[]} tries
 */
function hint(tries) {
  const now = tries.find((one) => one.is_current), best = tries.find((one) => one.is_best);
  if (tries.length === 1) return "This is your start. Can another kind beat it? How few columns are enough? You can always come back.";
  const onBoard = tries.find((one) => one.is_on_board);
  if (onBoard && onBoard !== now) return `The board still has try ${onBoard.number}. It gets this model when your node and your teacher\u2019s both run.`;
  if (now?.mark && (!best || now === best) && tries.some((one) => one.is_outdated)) return "The table or test has changed. Go back to an older try to measure it again.";
  if (!now?.mark || !best?.mark) return "The test has given no figure for this model yet.";
  if (now === best) return "You use your best model so far.";
  if (now.mark.text === best.mark.text) return `On the test, this model is about as good as try ${best.number}.`;
  return `Try ${best.number} was better. Try something else, or go back to it before you leave.`;
}

/**
 * @param {Try} one
 * @param {number} fullBar the figure that fills a bar
 */
function drawTry(one, fullBar) {
  const { number, settings: { model, params, ignore, drop }, only, figure, mark } = one;
  const columns = only ?? [...ignore, ...drop];
  const details = [
    ...Object.entries(params).map(([name, value]) => `${name}=${value}`),
    columns.length > 0 && `${only ? "only" : "without"} ${columns.length > mostNames ? `${columns.length} columns` : columns.join(", ")}`,
    one.is_outdated && "before the table or test changed",
    mark?.reason && sentence(mark.reason),
  ];
  return el("tr", { id: `try-${number}`, "aria-current": one.is_current && "true", class: one.is_outdated && "muted" },
    el("th", { scope: "row" }, String(number)),
    el("td", null, el("strong", null, model), one.is_best && el("span", { class: "pill good" }, "best"),
      el("small", { class: "muted", title: columns.join(", ") }, details.filter(Boolean).join(" \u00b7 "))),
    el("td", null, task.isNumber ? rounded(figure, figure) : percent(figure)),
    el("td", null, mark?.text ? [el("strong", null, mark.text), bar([[mark.figure / fullBar, one.is_outdated ? "grey" : "accent"]])] : "\u2013"),
    el("td", null, one.is_current ? el("small", null, "In use")
      : el("button", { id: `back-${number}`, class: "chip", "aria-label": `Go back to try ${number}`, onclick: () => goBack(one) }, "Go back")));
}

/** @param {Try} one */
const goBack = ({ number, settings, is_outdated: isOutdated }) => change(settings, "tries-outcome", () =>
  ({ outcome: "tries-outcome", focus: "tries-outcome", text: isOutdated
    ? `Your model has the settings of try ${number}, as far as the table still has its columns.` : `You are back at try ${number}.` }));

// Changes the settings of the node. A change applies only to the settings that the page showed when it was asked for.
import { agrees } from "../ui/confirm.js";
import { clearOutcomes, showDone, showProblem, showProgress } from "../ui/outcome.js";
import { messageOf, patch, statusOf } from "./api.js";
import { store, until } from "./store.js";

/**
 * @typedef {import("./types.js").Settings} Settings
 * @typedef {import("./types.js").Setup} Setup
 *
 * @typedef {object} Options
 * @property {import("../ui/confirm.js").Question} [question] is asked first
 * @property {(setup: Setup) => Partial<import("../ui/outcome.js").Done> | void} [done] runs when the store has the change
 */

let runningAt = "";

/** isChanging reports whether a change of this page is under way. */
export const isChanging = () => runningAt !== "";

/**
 * change gives the node new settings, and shows how that goes. It reports whether they hold now.
 * @param {Settings} settings
 * @param {string} place of its outcome
 * @param {Options} options
 */
export async function change(settings, place, { question, done } = {}) {
  if (runningAt) {
    if (runningAt !== place) showProblem(place, "Your node is busy with another change. Try again when it is done.");
    return false;
  }
  const seen = store.setup?.revision ?? "";
  if (question && !await agrees(question)) return false;
  runningAt = place;
  try {
    const setup = await send(settings, place, seen);
    if (!setup) return false;
    await until(() => store.connection !== "online" || !store.setup?.progress && (setup.revision === seen || store.setup?.revision !== seen));
    const holds = () => store.setup?.revision === setup.revision;
    const news = done?.(setup) ?? {};
    showDone({ place, command: setup.command, ...news, holds: () => holds() && (news.holds?.() ?? true) });
    return true;
  } catch (problem) {
    showProblem(place, problem);
    return false;
  } finally {
    runningAt = "";
  }
}

/**
 * send sends a change, and again after each question of the node that gets a yes. After a no, it returns nothing.
 * @param {Settings} settings
 * @param {string} place
 * @param {string} seen
 * @returns {Promise<Setup | undefined>}
 */
async function send(settings, place, seen) {
  const lasting = "groups" in settings || "weights" in settings; // refuse it if a variable or a config file would undo it
  for (let confirm = false; ; confirm = true) {
    clearOutcomes();
    showProgress(place, settings.join ? "Joining" : "Applying");
    try {
      return await patch(`/settings?seen=${seen}&lasting=${lasting}&confirm=${confirm}`, settings);
    } catch (problem) {
      if (statusOf(problem) !== 409) throw problem;
      clearOutcomes();
      if (!await agrees({ text: messageOf(problem) })) return undefined;
    }
  }
}

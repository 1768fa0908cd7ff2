// Saving the leaderboard, or the scoreboard, as a file.
import { save } from "./store/api.js";
import { byId, el, fill } from "./ui/dom.js";
import { sentence } from "./ui/format.js";

/**
 * saveOnClick lets a button save a file, and returns it.
 * @param {HTMLElement} button
 * @param {string} path of the route
 * @param {string} name of the file
 */
export function saveOnClick(button, path, name) {
  const text = button.textContent;
  button.onclick = async () => {
    if (button.textContent !== text) return; // it is at work
    button.textContent = "Saving\u2026";
    fill("not-saved");
    try {
      await save(path, name);
    } catch (problem) {
      fill("not-saved", el("p", { class: "banner bad" }, `Nothing was saved. ${sentence(/** @type {Error} */ (problem).message)}`));
    }
    button.textContent = text;
  };
  return button;
}

/** offerReports prepares the buttons that save. */
export function offerReports() {
  saveOnClick(byId("save-board"), "/report", "board.html");
  saveOnClick(byId("save-marks"), "/report.csv", "board.csv");
  saveOnClick(byId("save-report"), "/report", "report.html");
}

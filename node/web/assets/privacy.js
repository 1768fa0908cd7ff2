// What leaves this node: its sheet, and the switch that keeps questions on its machine.
import { call, hasPassword, keepHere, staysHere } from "./api.js";
import { byId, el, fill, rowCount, sentence, table } from "./dom.js";
import { whenShown } from "./tabs.js";

/** makePrivacy prepares the tab and the switch. */
export function makePrivacy(card, ask) {
  byId("here").onchange = () => {
    keepHere(byId("here").checked);
    ask();
  };
  if (hasPassword() && card.columns.some((column) => column.hidden)) offerRareWords().catch(console.error);
  whenShown("privacy-tab", showSheet);
  byId("undo-labels").onclick = () => change("/labels/undo");
  byId("clear-labels").onclick = () => confirm("Delete all labelled rows of this node? This cannot be taken back.") && change("/labels/clear");
}

/**
 * showPrivacy takes the card of a node that may have new settings. With --here, its questions always stay.
 * @param {{here?: boolean}} card
 */
export function showPrivacy(card) {
  Object.assign(byId("here"), { checked: Boolean(card.here) || staysHere(), disabled: Boolean(card.here) });
  if (!byId("privacy-tab").hidden) showSheet();
}

/** offerRareWords lets the owner choose them in the form. The rows that the page makes up never have them. */
async function offerRareWords() {
  const { columns } = await call("/card");
  columns.forEach(({ values = [] }, i) => {
    const list = byId(`value-${i}`).list, listed = Array.from(list?.options ?? [], ({ value }) => value);
    list?.append(...values.filter((word) => !listed.includes(word)).map((word) => el("option", { value: word }, word)));
  });
}

/** showLocked is all that a guest sees of a node with --members-only. */
export function showLocked() {
  document.body.classList.replace("loading", "locked");
  byId("node").textContent = "For members only";
  byId("login-why").textContent = "This node answers nobody without its password.";
  if (byId("join").hidden) byId("login").showModal();
}

async function change(path) {
  try {
    const { node, given } = await call(path, {});
    byId("labels-changed").textContent = `Done. This node has ${rowCount(given[node] ?? 0)} with a right answer now.`;
  } catch (problem) {
    byId("labels-changed").textContent = sentence(problem.message);
  }
  showSheet();
}

async function showSheet() {
  try {
    const { sections } = await call("/privacy");
    fill("sheet", sections.map(({ title, lines }) => el("section", { class: "stack" }, el("h2", null, title), lines.map(showLine))));
  } catch (problem) {
    fill("sheet", el("section", { class: "bad-text", role: "alert" }, sentence(problem.message)));
  }
}

function showLine({ text, stop, table: rows, long }) {
  const values = rows && el("div", { class: "list small" }, table(text, rows[0], rows.slice(1)));
  return el("div", null,
    el("p", null, text),
    long ? el("details", null, el("summary", null, "Show all"), values) : values,
    stop && el("p", { class: "muted small" }, "To stop it: ", el("code", null, stop)));
}

// What needs the password: the members, recent rounds, and what the labels teach.
import { call } from "./api.js";
import { bar, byId, el, fill, keepNames, labels, percent, prose, sentence, swatch, table, tag, task, time, whole } from "./dom.js";
import { factLines, offBy } from "./facts.js";
import { askNumber, grouped } from "./number.js";

/** showMembers shows the reply of GET /members. */
export function showMembers({ self, teacher, members }) {
  keepNames(members);
  fill("members", table("Members", ["Member", "Model", "State", task.isNumber ? "Error" : "Accuracy", el("span", { class: "visually-hidden" }, "Remove")], members.map((m) => [
    [whole(m.name), m.id === self && el("span", { class: "pill" }, "this node")],
    whole(m.model),
    [el("span", { class: `state ${(m.state === "online" && !m.down) || m.from_file ? "is-on" : ""}` }, m.from_file ? "from a file" : m.down ? "down" : m.state), about(m).map((text) => el("small", { class: "muted" }, sentence(text)))],
    [accuracy(m), limits(m).map((text) => el("small", { class: "muted" }, text))],
    m.id !== self && m.id !== teacher && !(m.from_file && !m.url) && el("button", { id: `remove-${m.id}`, type: "button", class: "chip", "aria-label": `Remove ${m.name}`, onclick: () => remove(m) }, "Remove"),
  ])));
}

function accuracy(m) {
  if (m.error) return offBy(m.error);
  if (!m.accuracy) return "unknown";
  const balanced = m.balanced_accuracy < m.accuracy - 0.05 ? ` (balanced ${percent(m.balanced_accuracy, 1)})` : "";
  return percent(m.accuracy, m.accuracy_range ? 0 : 1) + balanced;
}

/** limits says where the accuracy of a member does not hold. */
const limits = ({ accuracy_range: range, later, facts }) => [
  range && `Likely ${Math.round(100 * range[0])} to ${percent(range[1])}`,
  later && `Later dates: ${later.error ? offBy(later.error) : percent(later.accuracy ?? 0)}`,
  ...factLines(facts),
].filter(Boolean);

const about = (m) => [
  m.lent_answers && `has lent ${m.lent_answers.toLocaleString("en")} of its answers`,
  m.state === "offline" && !m.from_file && !m.lent_answers && (m.copy ? "its copy votes" : new Date(m.since) > 0 && `since ${time(m.since)}`),
  m.reason,
  m.via && `reached through ${m.via}`,
  m.asks && `sends the rows to ${m.asks}`,
  ...(m.notes ?? []),
].filter(Boolean);

async function remove(member) {
  if (!confirm(`Remove ${member.name}? It can come back only with a new join link.`)) return;
  let text;
  try {
    const { name, unconfirmed, note } = await call(`/members/${encodeURIComponent(member.id)}/remove`, {});
    text = `${name} is removed.`;
    if (note) text += ` ${note}`;
    if (unconfirmed?.length) text += ` Send the new join link to ${unconfirmed.join(", ")}: they did not get it.`;
  } catch (problem) {
    text = sentence(problem.message);
  }
  byId("removed").textContent = text;
}

const shownRounds = 10;
const shownValues = 6; // of a question
const mostChips = 10; // labels; of more, people choose from a list

/**
 * timeOrDay shows the time of today's rounds, and the date of earlier ones.
 * @param {string} date
 */
function timeOrDay(date) {
  const isToday = new Date(date).toDateString() === new Date().toDateString();
  return isToday ? time(date) : new Date(date).toLocaleDateString("en", { month: "short", day: "numeric" });
}

/** showRounds adds the rounds that are new. The list has the newest first. */
export function showRounds(rounds) {
  const list = byId("rounds");
  for (const round of rounds.slice(0, shownRounds).reverse()) {
    if (byId(`round-${round.id}`)) continue;
    const older = rounds.slice(rounds.indexOf(round) + 1).map(({ id }) => byId(`round-${id}`)).find(Boolean);
    const isLate = rounds.slice(0, rounds.indexOf(round)).some(({ id }) => byId(`round-${id}`)); // gossip can deliver out of order
    list.insertBefore(el("li", { id: `round-${round.id}` },
      el("time", { datetime: round.time, class: "muted" }, timeOrDay(round.time)),
      round.label ? tag(labels.length ? round.label : grouped(round.label)) : el("span", null, "no answer"),
      el("span", null, prose(sentence(round.summary)), " ", el("small", { class: "muted" }, round.row ? Object.entries(round.row).slice(0, shownValues).map(([name, value]) => `${name} ${value}`).join(", ") : `Asked at ${round.asked}.`)),
      round.mine && el("div", { class: "inline small" }, "Right answer:", picker(round.id))), isLate ? older ?? null : list.firstChild);
  }
  while (list.children.length > shownRounds) list.lastChild.remove();
}

/** picker lets people give the right answer to a round that was asked here, and change it. */
export function picker(round) {
  const told = el("span", { class: "muted", role: "status" });
  const give = async (label) => {
    try {
      const { leaves } = await call("/labels", [{ round, label }]);
      told.textContent = leaves ? `${leaves} To take them back, go to Privacy.` : "";
      place.after(told);
      for (const button of document.querySelectorAll(`[data-round="${round}"]`)) {
        button.setAttribute("aria-pressed", button.textContent === label);
      }
      return true;
    } catch (problem) {
      place.append(el("span", { class: "bad-text", role: "alert" }, sentence(problem.message)));
    }
  };
  const chip = (label) => el("button", { type: "button", class: "chip", "data-round": round, "aria-pressed": "false", onclick: () => give(label) }, tag(label, label));
  const place = el("div", { class: "picker", role: "group", "aria-label": "Right answer" },
    labels.length === 0 && askNumber(give), labels.length > mostChips ? askLabel(give) : labels.map(chip));
  return place;
}

/**
 * askLabel lets people choose the right label from a list.
 * @param {(label: string) => Promise<boolean | undefined>} give
 */
function askLabel(give) {
  const list = el("select", { required: true, "aria-label": "Right answer" },
    el("option", { value: "" }, "Choose\u2026"), labels.toSorted().map((label) => el("option", { value: label }, label)));
  const button = el("button", { class: "chip", "aria-live": "polite" }, "Save");
  list.onchange = () => { button.textContent = "Save"; };
  return el("form", { class: "copy", onsubmit: async (event) => {
    event.preventDefault();
    if (await give(list.value)) button.textContent = "Saved";
  } }, list, button);
}

/** showWorth shows what the team is worth on the own rows, if that says more than the scoreboard. */
function showWorth(worth, isTeam) {
  byId("worth").parentElement.hidden = !isTeam || (worth.rows > 0 && worth.verdict === "unknown" && !worth.choice);
  fill("worth", el("p", null, prose(sentence(worth.text))), worth.choice && ownPart(worth.own_part));
}

const ownPart = (part) => el("div", { class: "likely" },
  el("h3", null, "Who decides a row from the same place as your table"),
  bar([[part, "grey"], [1 - part, "accent"]]),
  el("ul", { class: "legend" },
    el("li", { class: "label" }, swatch("grey"), `your model alone (${percent(part)})`),
    el("li", { class: "label" }, swatch("accent"), `all of you together (${percent(1 - part)})`)));

/** showWeights shows the reply of GET /weights, and who gave labels. */
export async function showWeights({ labels: used, reason, members, worth }) {
  if (worth) showWorth(worth, members.length > 1);
  const { given, note } = await call("/labels");
  const givers = Object.entries(given).map(([name, n]) => `${name} ${n}`);
  fill("learning",
    members.length > 1 && el("p", null, prose(sentence(reason))),
    used === 0 && el("p", null, "When you know the right answer to a question, give it below that question. Your node then checks how often the models are right.", members.length > 1 && " It also learns the weight of each vote."),
    note && el("p", null, `${note} (an option of caucus serve)`),
    givers.length > 0 && el("p", { class: "muted small" }, `Labels given: ${givers.join(", ")}.`));
}

// The map: two columns vary, and one question of many rows asks all members about every point.
import { agreed } from "./answer.js";
import { call } from "./api.js";
import { canBeAxis, makeAxis } from "./axis.js";
import { addLabels, byId, colour, el, fill, groupBy, inFull, labels, member, memberColour, percent, place, swatch, task } from "./dom.js";
import { columns, question, rowsThatFit, setRow } from "./form.js";
import { grouped, inSteps } from "./number.js";
import { explore, mark, names, plot } from "./plot.js";
import { whenShown } from "./tabs.js";
import { telling } from "./telling.js";

const finest = 48; // points in each direction
const coarse = 12; // the same, to try two columns
const budgeted = 10; // the same, with an external model: a remote one takes at most 100 rows at once
const mostMembers = 12; // with a map of their own
const selects = [byId("map-x"), byId("map-y")], rest = byId("map-rest");

let asked; // the row of the last question
let chosen = false; // people have chosen what the map shows, or have clicked on it
let chosenFor = ""; // the team for which the page has chosen
let drawn = {}; // the map that is shown, and what it was asked for
let isDrawing = false;
let isOutdated = false; // a question or news have come since the last drawing began
let isSlow = false; // a member has missed the timeout of a map
let isPutOff = false; // news have come while the tab "Team" was shown
const known = {}; // what else the answers depend on

for (const field of [...selects, rest]) {
  field.onchange = () => {
    const other = selects.find((select) => select !== field && select.value === field.value);
    if (other) other.value = drawn.axes?.[selects.indexOf(field)].column ?? other.value; // they change places
    chosen = true;
    drawMap();
  };
}
byId("map-draw").onclick = drawMap;
whenShown("ask-tab", () => isPutOff && showMap());

/**
 * showMap marks a row on the map. It draws a new one if the row, or news of the team, make that necessary.
 * In a class it does not: all pages would ask all students about thousands of rows, whenever one of them tries a model.
 * Nor does it with an external or slow model, or while the network diagram would show the map's rounds.
 */
export function showMap(news = {}, row = asked) {
  Object.assign(known, news);
  asked = row && columns.map((_, i) => row[i] ?? null); // who comes may use more columns
  if (!asked || !offer()) return;
  showCost();
  isPutOff = !byId("team-tab").hidden;
  if (isPutOff) return;
  if (!cost()) drawMap();
  else if (drawn.axes) mark(...drawn.axes.map((axis) => axis.place(asked[axis.column])));
}

/**
 * cost says why the map is drawn only on request.
 * @returns {string} empty if it is drawn automatically
 */
function cost() {
  if (task.external) return `Each map sends ${budgeted ** 2} rows to the external models, so it is drawn only on request.`;
  if (task.role) return "It queries the whole class, so it is drawn only on request.";
  return isSlow ? "A member is slow, so the map is drawn only on request." : "";
}

/** @returns {void} */
function showCost() {
  byId("map-offer").hidden = !cost();
  fill("map-cost", cost());
}

/** drawMap asks for only one map at a time: on a busy machine, news come faster than maps. */
async function drawMap() {
  if (!asked) return;
  isOutdated = true;
  if (isDrawing) return;
  isDrawing = true;
  byId("map-area").ariaBusy = true;
  const budget = Boolean(task.external); // a map that began automatically must not reach an external model that joins
  while (isOutdated) {
    isOutdated = false;
    await update(budget).catch((problem) => {
      if (problem.status === 409) task.external = true;
      if (isOutdated || problem.status === 409) return;
      drawn = {};
      fill("map-area");
      fill("map-line", `There is no map: ${problem.message}`);
    });
  }
  showCost();
  isDrawing = false;
  byId("map-area").ariaBusy = false;
}

/** update chooses the columns if nobody has, asks for their map, and draws it. */
async function update(budget) {
  const team = JSON.stringify([known.online, columns]);
  if (!chosen && team !== chosenFor) {
    const { best, keep } = budget ? chooseFromCard() : await choose();
    if (!chosen) { // people may have chosen meanwhile
      selects.forEach((select, k) => { select.value = best[k]; });
      [rest.checked, chosenFor] = [keep, team];
    }
  }
  const choice = () => [selects.map((select) => Number(select.value)), rest.checked];
  const before = choice(), map = await askAll(...before, budget ? budgeted : finest, budget);
  isSlow = isLate(map.reply);
  if (String(before) !== String(choice())) return;
  if (map !== drawn) draw(drawn = map);
  mark(...map.axes.map((axis) => axis.place(asked[axis.column])));
}

/** offer lets people choose among the columns, and reports whether there are two. */
export function offer() {
  const usable = [...columns.keys()].filter((i) => canBeAxis(columns[i]));
  selects.forEach((select, k) => {
    if (select.length === usable.length) return;
    const before = select.value || usable[k];
    select.replaceChildren(...usable.map((i) => el("option", { value: i }, columns[i].name)));
    select.value = before;
  });
  byId("map").hidden = usable.length < 2;
  return usable.length >= 2;
}

/**
 * choose returns the best two columns whose map is not nearly all one label, and whether to keep the other values.
 * These can hide the labels that only teammates know.
 */
async function choose() {
  const order = await telling(asked);
  const pairs = order.flatMap((y, k) => order.slice(0, k).map((x) => [x, y]));
  if (labels.length === 0) return { best: pairs[0], keep: true };
  const add = (sum, result) => sum + (result.agreement >= agreed ? 1 : 1 / 3); // a faint region shows less
  const sketch = async (best, keep) => {
    const { reply } = await askAll(best, keep, coarse);
    const said = reply.results.filter((result) => result.label);
    const sizes = [...groupBy(said, (result) => result.label).values()].map((same) => same.reduce(add, 0));
    return { best, keep, late: isLate(reply), found: sizes.length, variety: (said.reduce(add, 0) - Math.max(0, ...sizes)) / coarse ** 2 };
  };
  const tried = [];
  for (const pair of pairs) {
    for (const keep of task.partly ? [true, false] : [true]) {
      const map = await sketch(pair, keep);
      if (map.variety > 0.1 && (!task.partly || map.found === labels.length)) return map;
      if (map.late) return map; // each further try would wait again
      tried.push(map);
    }
  }
  if (!task.partly && tried.every(({ variety }) => variety <= 0.1)) tried.push(await sketch(pairs[0], false)); // many others outweigh two
  return tried.sort((a, b) => (task.partly && b.found - a.found) || b.variety - a.variety)[0];
}

/**
 * chooseFromCard is like choose, but sends no request.
 * @returns {{best: number[], keep: boolean}}
 */
function chooseFromCard() {
  const usable = [...columns.keys()].filter((i) => canBeAxis(columns[i]));
  return { best: usable.sort((a, b) => (columns[b].tells ?? 0) - (columns[a].tells ?? 0)), keep: true };
}

const isLate = ({ votes }) => votes.some((vote) => vote.outcome === "timeout" || vote.outcome === "busy");

async function askAll([x, y], keep, most, budget = false) {
  const axes = [x, y].map((i) => ({ column: i, ...makeAxis(columns[i], asked[i]) }));
  const at = (across, up) => asked.map((value) => (keep ? value : null)).with(x, axes[0].at(across)).with(y, axes[1].at(up));
  const n = Math.min(most, Math.floor(Math.sqrt(rowsThatFit(at(1, 1)))));
  const key = JSON.stringify([known, byId("for").value, n, axes, at(0, 0)]);
  if (key === drawn.key && !isLate(drawn.reply) && !drawn.reply.votes.some((vote) => vote.down)) return drawn;
  const rows = Array.from({ length: n * n }, (_, i) => at((i % n) / (n - 1), 1 - Math.floor(i / n) / (n - 1)));
  const limits = budget ? { timeout: "60s" } : { no_external: true };
  return { key, n, axes, rows, reply: await call("/consensus", { instances: rows.map(question), show: true, for: byId("for").value, ...limits }) };
}

/** inLabels returns the kinds of a map of labels, the layer of the ensemble prediction, and a function for that of a vote. */
function inLabels({ classes, results }) {
  addLabels(classes);
  return {
    kinds: classes.map((label) => ({ text: inFull(label), colour: colour(label) })),
    joint: { points: results.map((result) => result.prediction ?? -1), score: (i, k) => results[i].shares?.[k] },
    layerOf: (vote) => ({ points: vote.labels, score: () => 0 }),
  };
}

function draw(map) {
  const { results, votes, classes } = map.reply;
  const voters = votes.filter((vote) => vote.outcome === "ok").sort((a, b) => a.name.localeCompare(b.name));
  const { kinds, joint, layerOf } = classes?.length ? inLabels(map.reply) : inSteps(map.reply);
  const split = (i) => (classes?.length && results[i].counted > 1 ? agreed - results[i].agreement : -1); // a faint number would look like another one
  const team = voters.map(({ name }) => ({ text: name, colour: memberColour(name) }));
  const weights = results.map((_, i) => voters.map((vote) => vote.weights[i]));
  const heaviest = { points: weights.map((all) => (all.some(Boolean) ? all.indexOf(Math.max(...all)) : -1)), score: (i, k) => weights[i][k] };
  const even = (i) => 1.3 / voters.length - Math.max(...weights[i]); // above 0: hardly more than the others
  const leaders = heaviest.points.map((k, i) => (even(i) > 0 ? -1 : k)), leaderNames = names(leaders, team);
  const tell = (i) => [
    results[i].label ? [task.target, classes?.length ? results[i].label : grouped(results[i].label)].filter(Boolean).join(": ") : "No prediction",
    map.axes.map(({ column }) => `${columns[column].name} ${map.rows[i][column]}`).join(", "),
    leaders[i] >= 0 && `${team[leaders[i]].text} has ${percent(weights[i][leaders[i]])} of the weight`,
  ].filter(Boolean);
  const little = 0.5 / voters.length;
  const varies = leaderNames.length > 0 && new Set(leaders).size > 1; // else a map of the leaders would have one colour
  const note = weights.flat().some((weight) => weight < little) ? "Faded: its vote has little weight there" : leaders.every((k) => k < 0) && "All have about the same weight";
  const each = voters.length > 1 && el("figure", null, caption("Each member", note),
    el("div", { class: voters.length > 6 ? "smalls many" : "smalls" }, voters.slice(0, mostMembers).map((vote) => el("div", null, member(vote.name),
      plot(vote.name, layerOf(vote), kinds, (i) => little - vote.weights[i])))));
  const title = votes.length > 1 ? "Ensemble prediction" : "Prediction";

  fill("map-area",
    el("figure", null, caption(rest.checked ? title : `${title} from two features`, results.some((_, i) => split(i) > 0) && "Faded: members disagree"),
      large("say", plot(title, joint, kinds, split), names(joint.points, kinds), map, tell),
      legend(kinds.filter((_, k) => joint.points.includes(k)), !classes?.length)),
    !varies ? each : el("figure", null, caption("Who has most weight", leaders.includes(-1) && "Faded: all the same"),
      large("who", plot("Who has most weight", heaviest, team, even), leaderNames, map, tell)));
  byId("each").hidden = !varies;
  fill("each-area", varies && each);
  const missing = votes.filter((vote) => vote.outcome !== "ok").map((vote) => `${vote.name} (${vote.down ? "down" : vote.outcome})`);
  fill("map-line", missing.length > 0 && `Not on the map: ${missing.length > 3 ? `${missing.length} members` : missing.join(", ")}.`,
    joint.points.includes(-1) && " In empty regions, no member votes.");
}

const caption = (title, note) => el("figcaption", null, el("strong", null, title), el("small", { class: "muted" }, note));

const legend = (kinds, isScale) => el("ul", { class: "legend" },
  isScale && kinds.length > 0
    ? el("li", { class: "label" }, `${task.target ?? ""} ${kinds[0].text}`, el("span", { class: "scale" }, kinds.map((kind) => swatch(kind.colour))), kinds.at(-1).text)
    : kinds.map((kind) => el("li", { class: "label" }, swatch(kind.colour), kind.text)),
  el("li", { class: "label" }, el("span", { class: "marker" }), "your input"));

/** large adds names and axes to a plot. A click on it asks there. */
function large(id, drawing, texts, { n, rows, axes: [across, up] }, tell) {
  Object.assign(drawing, { id: `map-${id}`, tabIndex: 0, role: "application", ariaLabel: `${drawing.firstChild.ariaLabel}. Arrow keys move, Enter predicts there.` });
  drawing.append(
    ...texts,
    ...across.ticks.map((tick) => place(el("span", { class: "tick across whole" }, tick.text), tick.place, 1)),
    ...up.ticks.map((tick) => place(el("span", { class: `tick up whole ${columns[up.column].text ? "word" : ""}` }, tick.text), 0, 1 - tick.place)),
    el("span", { class: "axis across whole" }, columns[across.column].name), el("span", { class: "axis up whole" }, columns[up.column].name));
  drawing.style.setProperty("--across", across.ticks.length);
  drawing.style.setProperty("--up", up.ticks.length);
  explore(drawing, n, tell, (i) => {
    chosen = true;
    setRow(rows[i]);
  });
  return el("div", { class: "big" }, drawing);
}

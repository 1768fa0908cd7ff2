// What the node last said. Each view is a function of this store and of its own form:
//
//   node -> events -> store -> views        a press -> request -> node

/**
 * @typedef {object} Store
 * @property {boolean} isOwner the page has the node's password
 * @property {"loading" | "online" | "offline" | "locked"} connection locked: the node is for members only
 * @property {string} [lastHeard] when the connection was lost
 * @property {boolean} keepsHere "Predict locally" is ticked in this browser
 * @property {string} wantedTab the one in the URL
 * @property {import("./types.js").Card} card as teammates get it. Until the first reply, it has no columns
 * @property {import("./types.js").Board | null} [board] null if the team has no hidden test
 *
 * Only the owner gets these:
 * @property {number} [connections] counts the event streams. Each change of settings begins a new one
 * @property {import("./types.js").Team} [team]
 * @property {import("./types.js").Board | null} [test] the exact scores on its own hidden test
 * @property {{models: string, results: number}} [scores] changes when GET /evaluate has another reply
 * @property {import("./types.js").Weights} [weights]
 * @property {import("./types.js").Round[]} [rounds]
 * @property {import("./types.js").Labels} [labels]
 * @property {import("./types.js").Setup} [setup]
 * @property {import("./types.js").Sharing} [sharing]
 * @property {import("./types.js").Try[]} [tries]
 * @property {import("./types.js").Upload[]} [uploads] only on the node's own machine
 */

/** @type {Store} */
const state = {
  isOwner: false,
  connection: "loading",
  keepsHere: false,
  wantedTab: "",
  card: { name: "", kind: "", columns: [], classes: [], voters: 0, revision: "", number: undefined, facts: undefined },
};

/** @type {Readonly<Store>} */
export const store = state;

/** @type {Set<() => void>} */
const views = new Set();
/** @type {Set<() => void>} */
const due = new Set();
let changes = 0;

/** changeCount grows with each change of the store. */
export const changeCount = () => changes;

/**
 * update changes the store. A part with equal content keeps its identity, so === tells whether it has changed.
 * @param {Partial<Store>} news
 */
export function update(news) {
  const keys = /** @type {(keyof Store)[]} */ (Object.keys(news));
  for (const key of keys.filter((part) => JSON.stringify(news[part]) !== JSON.stringify(state[part]))) {
    Object.assign(state, { [key]: news[key] });
    changes++;
    redraw();
  }
}

/** redraw runs all views, as soon as the calling code is done. A tab calls it when its form has changed. */
export const redraw = () => views.forEach(schedule);

/**
 * afterDrawing runs all views, and then calls back. That is the time to move the focus.
 * @param {() => void} callback
 */
export function afterDrawing(callback) {
  redraw();
  queueMicrotask(callback);
}

/** @param {() => void} view */
function schedule(view) {
  if (due.has(view)) return;
  due.add(view);
  queueMicrotask(() => {
    due.delete(view);
    view();
  });
}

/**
 * watch runs a view now, and after each change.
 * @param {() => void} view
 */
export function watch(view) {
  views.add(view);
  schedule(view);
}

/**
 * until waits for a condition on the store.
 * @param {() => unknown} condition
 * @returns {Promise<void>}
 */
export const until = (condition) => new Promise((done) => {
  watch(function check() {
    if (!condition()) return;
    views.delete(check);
    done();
  });
});

/**
 * watchParts calls back once all of some parts are known, and whenever one of them changes.
 * @param {(keyof Store)[]} keys
 * @param {(parts: Required<Store>) => void} callback it may use only those parts
 */
export function watchParts(keys, callback) {
  /** @type {unknown[]} */
  let shown = [];
  watch(() => {
    const parts = keys.map((key) => state[key]);
    if (parts.includes(undefined) || parts.every((part, i) => part === shown[i])) return;
    shown = parts;
    callback(/** @type {Required<Store>} */ (state));
  });
}

/** hasCard reports whether the node has answered. Until then, the tabs have nothing to show. */
export const hasCard = () => store.card.revision !== "";

/** predictsImages reports whether the team's input is an image. */
export const predictsImages = () => Boolean(store.card.columns[0]?.picture);

/** isAlone reports whether the node has no teammate, as far as this page may know. */
export const isAlone = () => (store.team ? store.team.members.length : store.card.voters) <= 1;

/** canChange reports whether this page may give the node another table, model or team. */
export const canChange = () => Boolean(store.setup && !store.setup.fixed);

/** savedSettings returns the node's settings. There are none if this page may change nothing. */
export const savedSettings = () => store.setup?.settings ?? {};

/**
 * privacySentence returns what the node says about leaving data, in lines.
 * @param {string} key a heading in node/privacy/web.txt
 */
export const privacySentence = (key) => store.sharing?.sentences[key] ?? "";

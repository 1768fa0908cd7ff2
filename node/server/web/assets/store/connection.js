// Fills the store from the node, and connects again whenever that fails.
import { call, forgetPassword, hasPassword, keepPassword, listen, statusOf, untilVisible } from "./api.js";
import { hasCard, store, update } from "./store.js";

/** @type {Record<string, keyof typeof store>} the part of the store that each event has */
const parts = {
  card: "card", board: "board", members: "team", weights: "weights", rounds: "rounds", labels: "labels",
  settings: "setup", sharing: "sharing", tries: "tries", uploads: "uploads", test: "test", scores: "scores",
};

const grace = 5000; // ms; a node with new settings is back sooner

// A tunnel counts each request, so a guest tries ever more rarely.
const ownerPauses = { first: 250, longest: 2000 }; // ms
const guestPauses = { first: 1000, longest: 120_000 };

/** connect starts to follow the node. */
export function connect() {
  const [, password] = location.hash.match(/^#password=(.+)/) ?? []; // browsers send nothing behind # to anybody
  if (password) {
    keepPassword(password);
    history.replaceState(null, "", location.pathname);
  }
  const readHere = () => update({ keepsHere: localStorage.getItem("here") === "true" });
  addEventListener("storage", readHere); // all tabs of the browser share the choice
  readHere();
  update({ isOwner: hasPassword() });
  follow();
}

/**
 * keepHere stores the choice of "Predict locally" for this browser.
 * @param {boolean} keepsHere
 */
export function keepHere(keepsHere) {
  localStorage.setItem("here", String(keepsHere));
  update({ keepsHere });
}

async function follow() {
  const { first, longest } = store.isOwner ? ownerPauses : guestPauses;
  let pause = first;
  /** @type {number | undefined} */
  let offlineTimer;
  const onEvent = () => {
    clearTimeout(offlineTimer);
    offlineTimer = undefined;
    pause = first;
    update({ connection: "online" });
  };
  for (;;) {
    let isSnapshot = false;
    try {
      if (!hasCard()) update({ card: await call("/card?told"), connection: "online" }); // a proxy may hold the stream back
      isSnapshot = await (store.isOwner ? followAsOwner(onEvent) : followAsGuest(onEvent));
    } catch (problem) {
      if (statusOf(problem) === 401) lock();
    }
    if (document.hidden) {
      await untilVisible();
      continue;
    }
    if (!isSnapshot && store.connection !== "locked") offlineTimer ??= setTimeout(markOffline, grace);
    await new Promise((done) => setTimeout(done, isSnapshot ? longest : pause));
    pause = Math.min(2 * pause, longest);
  }
}

function markOffline() {
  if (store.connection !== "locked") update({ connection: "offline", lastHeard: new Date(Date.now() - grace).toISOString() });
}

function lock() {
  if (!store.isOwner) return update({ connection: "locked" });
  forgetPassword(); // it is of another node
  location.reload();
}

/**
 * readEvents puts the events of one stream into the store, and returns their names.
 * @param {string} path
 * @param {(isFirst: boolean) => void} onEvent
 */
async function readEvents(path, onEvent) {
  const names = new Set();
  for await (const [name, data] of listen(path)) {
    if (parts[name]) update({ [parts[name]]: data });
    onEvent(names.size === 0);
    names.add(name);
  }
  return names;
}

/** @param {() => void} onEvent */
async function followAsOwner(onEvent) {
  await readEvents("/events", (isFirst) => {
    if (isFirst) update({ connections: (store.connections ?? 0) + 1 });
    onEvent();
  });
  return false;
}

/**
 * followAsGuest reports whether it has got only a snapshot, as it does if too many guests have a stream.
 * @param {() => void} onEvent
 */
async function followAsGuest(onEvent) {
  let names = await readEvents("/events/public", onEvent);
  if (names.size === 0) names = await readEvents("/events/public?follow=false", onEvent); // a proxy holds the stream back
  return names.has("end");
}

// Requests to the node.
import { learnAdvice } from "../advice.js";
import { store } from "./store.js";

const noAnswer = "This node is not responding. Is it still running?";
const silence = 40_000; // ms; the node sends something every 15 s

/** A Refusal is a reply with an error status. */
class Refusal extends Error {
  /**
   * @param {number} status
   * @param {{error?: string} | null} problem
   */
  constructor(status, problem) {
    super(learnAdvice(problem)?.error ?? `The node answered with status ${status}.`);
    this.status = status;
  }
}

/** @type {(problem: unknown) => number | undefined} */
export const statusOf = (problem) => (problem instanceof Refusal ? problem.status : undefined);

/** @type {(problem: unknown) => string} */
export const messageOf = (problem) => (problem instanceof Error ? problem.message : String(problem));

export const hasPassword = () => sessionStorage.getItem("password") !== null;
export const keepPassword = (/** @type {string} */ password) => sessionStorage.setItem("password", password);
export const forgetPassword = () => sessionStorage.removeItem("password");

/** @returns {Record<string, string>} */
const authorization = () => (hasPassword() ? { Authorization: `Bearer ${sessionStorage.getItem("password")}` } : {});

/**
 * @param {string} method
 * @param {string} path
 * @param {object | undefined} body a form, a file, or what becomes JSON
 * @param {string} accept
 * @param {AbortSignal} [signal]
 */
async function request(method, path, body, accept, signal) {
  const headers = new Headers({ Accept: accept, ...authorization() });
  if (body && !(body instanceof FormData)) headers.set("Content-Type", body instanceof Blob ? "application/octet-stream" : "application/json");
  const content = body instanceof FormData || body instanceof Blob ? body : body && JSON.stringify(body);
  const reply = await fetch(path, { headers, method, signal, body: content }).catch(() => Promise.reject(new Error(noAnswer)));
  if (reply.ok) return reply;
  throw new Refusal(reply.status, await reply.json().catch(() => null));
}

/**
 * ask is a GET, or with a body a POST. While "Predict locally" is ticked, no POST lets its rows leave the node.
 * @param {string} path
 * @param {object | undefined} body
 * @param {string} accept
 * @param {AbortSignal} [signal]
 */
function ask(path, body, accept, signal) {
  if (!body) return request("GET", path, undefined, accept, signal);
  const here = store.keepsHere ? `${path.includes("?") ? "&" : "?"}here=true` : "";
  return request("POST", path + here, body, accept, signal);
}

/**
 * call asks for JSON. With a body it is a POST.
 * @param {string} path
 * @param {object} [body]
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const call = async (path, body, signal) => learnAdvice(await (await ask(path, body, "application/json", signal)).json());

/**
 * save downloads a file. A link could not send the password.
 * @param {string} path
 * @param {string} name
 */
export const save = async (path, name) => download(await (await ask(path, undefined, "*/*")).blob(), name);

/** @type {(file: Blob, name: string) => void} */
export const download = (file, name) => Object.assign(document.createElement("a"), { download: name, href: URL.createObjectURL(file) }).click();

/**
 * patch changes something, and returns the JSON of the reply.
 * @param {string} path
 * @param {object} body
 * @returns {Promise<any>}
 */
export const patch = async (path, body) => learnAdvice(await (await request("PATCH", path, body, "application/json")).json());

/**
 * remove deletes something.
 * @param {string} path
 */
export const remove = (path) => request("DELETE", path, undefined, "application/json");

/**
 * put sends a file or a form, and returns the JSON of the reply. Unlike fetch, it can tell how much is sent.
 * @param {string} path
 * @param {Blob | FormData} body
 * @param {(part: number) => void} onProgress gets 0 to 1
 * @returns {Promise<any>}
 */
export function put(path, body, onProgress) {
  return new Promise((resolve, reject) => {
    const sending = new XMLHttpRequest();
    sending.open("PUT", path);
    sending.responseType = "json";
    for (const [name, value] of Object.entries(authorization())) sending.setRequestHeader(name, value);
    if (body instanceof Blob) sending.setRequestHeader("Content-Type", "application/octet-stream");
    sending.upload.onprogress = ({ loaded, total }) => total && onProgress(loaded / total);
    sending.onerror = () => reject(new Error(noAnswer));
    sending.onload = () => (sending.status < 300 ? resolve(sending.response) : reject(new Refusal(sending.status, sending.response)));
    sending.send(body);
  });
}

/**
 * stream posts a body, and yields the server-sent events of the reply. EventSource can send neither a body nor a password.
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} [signal]
 */
export async function* stream(path, body, signal) {
  yield* eventsOf(await ask(path, body, "text/event-stream", signal));
}

/**
 * listen yields the events of a lasting stream. It ends when the tab is hidden: a browser has only six connections to a node.
 * @param {string} path
 * @param {AbortSignal} [signal] ends it, too
 */
export async function* listen(path, signal) {
  if (document.hidden) return;
  const stop = new AbortController();
  document.addEventListener("visibilitychange", () => stop.abort(), { signal: stop.signal });
  signal?.addEventListener("abort", () => stop.abort(), { signal: stop.signal });
  const timer = setTimeout(() => stop.abort(), silence); // a proxy may hold back even the headers
  try {
    const reply = await request("POST", path, undefined, "text/event-stream", stop.signal);
    clearTimeout(timer);
    yield* eventsOf(reply);
  } catch (problem) {
    if (!stop.signal.aborted) throw problem;
  } finally {
    stop.abort();
  }
}

/** untilVisible waits while the tab is hidden. */
export async function untilVisible() {
  while (document.hidden) await new Promise((done) => document.addEventListener("visibilitychange", done, { once: true }));
}

/**
 * @param {Response} reply
 * @returns {AsyncGenerator<[name: string, data: any]>}
 */
async function* eventsOf(reply) {
  const reader = reply.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  while (reader) {
    const timer = setTimeout(() => reader.cancel(), silence);
    const { value, done } = await reader.read().catch(() => Promise.reject(new Error(noAnswer))).finally(() => clearTimeout(timer));
    if (done) return;
    const events = (rest + value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) {
      const [, name, data] = event.match(/^event: ?(.*)\ndata: ?(.*)/s) ?? [];
      if (name) yield [name, learnAdvice(JSON.parse(data))];
    }
  }
}

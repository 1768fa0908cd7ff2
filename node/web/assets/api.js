// Asking the node.

// The link that the node prints has the password behind #, which browsers send to nobody.
const given = location.hash.match(/^#password=(.+)/);
if (given) {
  sessionStorage.setItem("password", given[1]);
  history.replaceState(null, "", location.pathname);
}

export const hasPassword = () => sessionStorage.getItem("password") !== null;
export const keepPassword = (password) => sessionStorage.setItem("password", password);
export const forgetPassword = () => sessionStorage.removeItem("password");

/** staysHere says whether this browser asks the node to keep all rows on its machine. */
export const staysHere = () => localStorage.getItem("here") === "true";
export const keepHere = (on) => localStorage.setItem("here", on);

async function request(path, body, accept) {
  if (body && staysHere()) path += "?here=true";
  const headers = { Accept: accept };
  if (hasPassword()) headers.Authorization = `Bearer ${sessionStorage.getItem("password")}`;
  const isForm = body instanceof FormData;
  if (body && !isForm) headers["Content-Type"] = "application/json";
  let reply;
  try {
    reply = await fetch(path, { headers, method: body ? "POST" : "GET", body: isForm || body instanceof Blob ? body : body && JSON.stringify(body) });
  } catch {
    throw new Error("This node does not answer. Is it still running?");
  }
  if (reply.ok) return reply;
  const problem = await reply.json().catch(() => ({}));
  throw Object.assign(new Error(problem.error ?? `The node answered with status ${reply.status}.`), { status: reply.status });
}

/** call asks for JSON: with a body it is a POST. */
export const call = async (path, body) => (await request(path, body, "application/json")).json();

const silence = 40_000; // ms; the node sends something every 15 s

/** stream yields server-sent events as [name, data]. EventSource can send neither a body nor a password. */
export async function* stream(path, body) {
  const reply = await request(path, body, "text/event-stream");
  const reader = reply.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (;;) {
    const timer = setTimeout(() => reader.cancel(), silence);
    const { value, done } = await reader.read().finally(() => clearTimeout(timer));
    if (done) return;
    const events = (text + value).split("\n\n");
    text = events.pop();
    for (const event of events) {
      const [, name, data] = event.match(/^event: ?(.*)\ndata: ?(.*)/) ?? [];
      if (name) yield [name, JSON.parse(data)];
    }
  }
}

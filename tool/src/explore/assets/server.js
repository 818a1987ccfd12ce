// The Explorer's server. On the static site, web/boot.js supplies one that runs in the browser.

/**
 * @typedef {{request: (method: string, address: string) => Promise<{status: number, body: string}>,
 *   link: (address: string) => string, query: () => string}} Server
 */

/** @type {Server} */
const server = Reflect.get(globalThis, "synodServer") ?? {
  async request(/** @type {string} */ method, /** @type {string} */ address) {
    const response = await fetch(address, { method }).catch(() => null);
    if (!response) throw new Error("The Explorer's server does not respond. Start it again to continue.");
    return { status: response.status, body: await response.text() };
  },
  link: (/** @type {string} */ address) => address,
  query: () => location.search,
};

/** Returns the body of a response, or throws the reason for a refusal. @param {string} address */
async function request(address, method = "GET") {
  const { status, body } = await server.request(method, address);
  if (status < 400) return body;
  const refusal = new DOMParser().parseFromString(body, "text/html");
  throw new Error((refusal.getElementById("why") ?? refusal.body).textContent ?? "");
}

/** Returns a path in the form that `Move::parse` reads. @param {Move[]} path */
const pathText = (path) => `/${path.join("/")}`.replace(/(?:\/n){2,}/g, (events) => `/n${events.length / 2}`);

/** @param {number} id @param {string} line */
function typedMove(id, line) {
  /** @type {(text: string) => string} */
  const escape = (text) =>
    [...new TextEncoder().encode(text)].map((it) => `~${it.toString(16).padStart(2, "0")}`).join("");
  return `t${id} ${line}`.replace(/[^a-zA-Z0-9 ]+/g, escape).replaceAll(" ", "_");
}

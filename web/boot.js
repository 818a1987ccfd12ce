// Stands in for the Explorer's server: `explorer.html?/raft/play` shows the page at `/raft/play`.

/** @typedef {{status: number, location: string | null, body: string}} Reply */

/** An instance of a module in a worker. A panic leaves it unusable, so the next request starts another. */
class Instance {
  /** @param {WebAssembly.Module} module */
  constructor(module) {
    this.module = module;
    /** @type {Worker | null} */
    this.worker = null;
    /** @type {Promise<unknown>} */
    this.queue = Promise.resolve();
  }

  /** @param {string} text */
  request(text) {
    const reply = this.queue.then(() => this.send(text));
    this.queue = reply.catch(() => {});
    return reply;
  }

  /** No other request may be pending. @param {string} text @param {(reply: Reply) => void} [onProgress] */
  send(text, onProgress) {
    const worker = this.worker ??= new Worker("worker.js");
    return new Promise((resolve, reject) => {
      const fail = (/** @type {string} */ why) => {
        this.stop();
        reject(new Error(`The WebAssembly module failed: ${why}`));
      };
      worker.onerror = () => fail("its worker did not start");
      worker.onmessage = ({ data }) => {
        if (worker !== this.worker) return;
        if (data.kind === "panic") return fail(data.text);
        (data.kind === "progress" ? onProgress : resolve)?.(JSON.parse(data.text));
      };
      worker.postMessage({ module: this.module, text });
    });
  }

  stop() {
    this.worker?.terminate();
    this.worker = null;
  }
}

/** Implements `Server` of the Explorer's script. Each search has a new instance, because memory never shrinks. */
class LocalServer {
  /** @param {WebAssembly.Module} module */
  constructor(module) {
    this.pages = new Instance(module);
    this.searches = new Instance(module);
    this.status = { searching: false, detail: "" };
  }

  /** @param {string} method @param {string} address @returns {Promise<Reply>} */
  async request(method, address) {
    const route = address.split("?")[0].split("/").pop();
    if (method === "POST" && route === "search") await this.search(address);
    else if (method === "POST") this.endSearch(this.status.detail.replace("checking", "stopped"));
    else if (route !== ".check") return this.pages.request(`${method} ${address}`);
    return { status: 200, location: null, body: JSON.stringify(this.status) };
  }

  /** @param {string} address */
  async search(address) {
    const check = `GET ${address.replace(/\/search(?=\?|$)/, "/.check")}`;
    const update = (/** @type {Reply} */ { body }) => this.status = JSON.parse(body);
    this.status = { ...update(await this.pages.request(check)), searching: true, detail: "checking" };
    this.searches.send(`POST ${address}`, update)
      .then(() => this.searches.send(check))
      .then((reply) => this.endSearch(update(reply).detail), (error) => this.endSearch(error.message));
  }

  /** @param {string} detail */
  endSearch(detail) {
    this.searches.stop();
    this.status = { ...this.status, searching: false, detail };
  }

  /** @param {string} address */
  link(address) {
    if (address.startsWith("/.source/")) return `${address.slice(2)}.txt`;
    if (/^\/algorithms($|#)/.test(address)) return address.replace("/algorithms", "index.html");
    return address.startsWith("/") ? `explorer.html?${address}` : address;
  }

  query() {
    return currentAddress().split("?")[1] ?? "";
  }
}

/** Some sites escape the query of a shared link, or append parameters to it. */
const currentAddress = () => decodeURIComponent(location.search.slice(1)).replace(/^([^?&=]*)=?(&.*)?$/, "$1");

/** @param {string} file */
async function download(file) {
  const response = await fetch(file).catch(() => null);
  if (!response?.ok) throw new Error(`Cannot load ${file}. The site must be served over HTTP.`);
  return response;
}

/** Many static hosts do not compress WebAssembly, and some unpack `.gz` files. @param {string} family */
async function compile(family) {
  const { body } = await download(`modules/${family}.gzip`);
  return WebAssembly.compile(await new Response(body?.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer());
}

/** Returns the file that `web/build` has written for a script or a style sheet. @param {string | null} address */
const assetFile = (address) => address?.replace(/^\/\.?/, "") ?? "";

/** Shows a page of the module, with the addresses of this site. @param {Document} page @param {LocalServer} server */
function show(page, server) {
  for (const link of page.querySelectorAll("a[href]")) {
    link.setAttribute("href", server.link(link.getAttribute("href") ?? ""));
  }
  for (const sheet of page.body.querySelectorAll("link")) sheet.href = assetFile(sheet.getAttribute("href"));
  // A parsed script never runs, so each is replaced. The new ones run in the order that they would have had.
  const parsed = [...page.querySelectorAll("script[src]:not([defer])"), ...page.querySelectorAll("script[defer]")];
  const scripts = parsed.map((script) => {
    script.remove();
    return Object.assign(document.createElement("script"), {
      src: assetFile(script.getAttribute("src")),
      async: false,
    });
  });
  document.title = page.title;
  document.body.replaceChildren(...page.body.childNodes, ...scripts);
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
}

async function boot() {
  const [, first, second] = currentAddress().split(/[/?]/);
  if (!first) return location.replace("index.html");
  const isList = first === "algorithms" || first === "puzzles";
  if (isList && !second) return location.replace(`index.html#${first}`);
  const name = isList || first === "lessons" ? `${first}/${second}` : first;
  const family = new Map(Object.entries(await (await download("families.json")).json())).get(name);
  if (!family) throw new Error(`There is no algorithm, lesson or puzzle named “${name}”.`);
  const server = new LocalServer(await compile(family));
  let reply = await server.request("GET", currentAddress());
  if (reply.location) reply = await server.request("GET", reply.location);
  const page = new DOMParser().parseFromString(reply.body, "text/html");
  if (reply.status !== 200) throw new Error(page.getElementById("why")?.textContent ?? reply.body);
  Reflect.set(globalThis, "synodServer", server);
  show(page, server);
}

boot().catch((error) => document.getElementById("why")?.replaceChildren(error.message));

// Shows the code that handles the current step of a lesson. It finds that code by the name of the step's input.

/**
 * @typedef {{address: string, lines: string[]}} Source
 * @typedef {{source: Source, first: number, last: number}} Excerpt the indices of its first and last line
 */

/** For each kind of step, the functions that may receive its input, the most specific first. */
const ENTRIES = new Map([
  ["deliver", ["on_indication", "on_msg"]],
  ["duplicate", ["on_indication", "on_msg"]],
  ["lie", ["on_indication", "on_msg"]],
  ["request", ["on_request", "on_msg"]],
  ["timeout", ["on_timeout"]],
  ["choose", ["on_random"]],
  ["recover", ["on_start"]],
]);

/** Names that wrap an input, and do not identify it. */
const WRAPPERS = ["Some", "None", "Ok", "Err", "Message", "First", "Second", "Layer", "Below"];

/** The files of the lesson's handlers, once they are loaded. @type {Source[]} */
const sources = [];

/** @param {Page} page */
const handlerAddresses = ({ links }) =>
  links.flatMap(([text, address]) => text === "Handler" && address.startsWith("/.source/") ? [address] : []);

/** @param {Page} page */
async function loadSources(page) {
  if (sources.length) return;
  const load = async (/** @type {string} */ address) => {
    // The static site has the sources as files, and not in its modules.
    const response = await fetch(server.link(address)).catch(() => null);
    if (!response?.ok) throw new Error(`Cannot load ${address}. Check that the server is running.`);
    const code = (await response.text()).split("\n#[cfg(test)]\nmod tests {")[0];
    return { address, lines: code.split("\n") };
  };
  sources.push(...await Promise.all(handlerAddresses(page).map(load)));
}

/** @param {Player} player */
function drawHandler({ frame: { step }, page }) {
  if (!sources.length) return;
  const excerpts = step ? findHandler(step) : findFunction("on_start");
  const bug = page.links.find(([text]) => text === "Bug");
  fill(byId("handler"), [
    bug &&
    html("p", { class: "bad" }, "This is the correct code. The lesson runs it with ", link(bug[1], "a bug"), "."),
    ...excerpts.map(drawExcerpt),
    !excerpts.length && html("p", {}, "This step runs none of the algorithm's handlers."),
  ]).scrollTop = 0;
}

/** @type {(address: string, text: string) => HTMLElement} */
const link = (address, text) => html("a", { href: server.link(address) }, text);

/** @param {Excerpt} excerpt */
function drawExcerpt({ source, first, last }) {
  const margin = indentation(source.lines[first]);
  const lines = source.lines.slice(first, last + 1).map((line) => {
    const element = html("code", { class: isComment(line) ? "quiet" : "" }, line.trim());
    // A line that wraps continues further right than it starts.
    element.style.paddingLeft = `${Math.max(0, indentation(line) - margin) / 2 + 3}ch`;
    return element;
  });
  const place = link(source.address, `${source.address.replace("/.source/", "")}, line ${first + 1}`);
  return html("figure", {}, html("figcaption", {}, place), ...lines);
}

/**
 * Returns the match arm that names the input of a step, and the functions that it calls. Without such an arm, it
 * returns the function that receives all inputs of that kind.
 * @param {Step} step @returns {Excerpt[]}
 */
function findHandler(step) {
  const entries = ENTRIES.get(step.kind);
  if (!entries) return [];
  const words = [...step.text.match(/\b[A-Z][a-z]\w*/g) ?? []].filter((word) => !WRAPPERS.includes(word));
  const names = [...words.filter((word) => word === step.label.split("(")[0]), ...words.slice(0, 2)];
  const arm = names.flatMap((name) => findArms(name, step.kind))[0];
  if (!arm) return entries.flatMap(findFunction).slice(0, 1);
  const code = arm.source.lines.slice(arm.first, arm.last + 1).join("\n");
  const callees = new Set([...code.matchAll(/\b(\w+)\(/g)].map(([, name]) => name));
  return [arm, ...[...callees].filter((name) => name !== "new").flatMap((name) => findFunction(name).slice(0, 1))];
}

/**
 * Returns the arms whose pattern has this name, and that are meant for this kind of step.
 * @type {(name: string, kind: string) => Excerpt[]}
 */
const findArms = (name, kind) =>
  findLines(new RegExp(`^[^=]*\\b${name}\\b[^=]* =>`)).filter(({ source, first }) => {
    const owner = source.lines.findLast((line, at) => at < first && /\bfn \w+/.test(line)) ?? "";
    const isRequest = /Request(::|\()/.test(source.lines[first].split("=>")[0]) || /fn \w*request/.test(owner);
    const isTimeout = /fn \w*time/.test(owner) || /Timer::/.test(source.lines[first].split("=>")[0]);
    return isRequest === (kind === "request") && isTimeout === (kind === "timeout");
  });

/** @param {string} name */
const findFunction = (name) => findLines(new RegExp(`\\bfn ${name}\\b`));

/** Returns each item or statement whose first line matches. @param {RegExp} pattern @returns {Excerpt[]} */
function findLines(pattern) {
  return sources.flatMap((source) =>
    source.lines.flatMap((line, first) => {
      if (isComment(line) || !pattern.test(line)) return [];
      // In formatted code, it ends at the first line with the same indentation that opens nothing.
      const last = source.lines.findIndex((it, at) =>
        at >= first && indentation(it) === indentation(line) && /[},;]$/.test(it)
      );
      return [{ source, first, last: Math.max(first, last) }];
    })
  );
}

/** @param {string} line */
const indentation = (line) => line.search(/\S/);

/** @param {string} line */
const isComment = (line) => line.trimStart().startsWith("//");

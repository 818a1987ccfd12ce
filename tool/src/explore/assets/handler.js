// Shows the code that handles the current step of a lesson. It finds that code by the name of the step's input.

/**
 * @typedef {{address: string, lines: string[]}} Source
 * @typedef {{source: Source, first: number, last: number, marked?: Excerpt[]}} Excerpt the indices of its first and
 *   last line, and the parts of it that are highlighted
 */

const DELIVERY = { entries: ["on_indication", "on_msg"], prefix: "(Message::|Body::|Wire\\()" };

/**
 * For each kind of step, the functions that may receive its input, the most specific first, and the regular
 * expression for what precedes the input's name in a pattern.
 */
const INPUTS = new Map([
  ["deliver", DELIVERY],
  ["duplicate", DELIVERY],
  ["lie", DELIVERY],
  ["request", { entries: ["on_request", "on_msg"], prefix: "Request(::|\\((Either::\\w+\\()?)" }],
  ["timeout", { entries: ["on_timeout"], prefix: "Timer::" }],
  ["choose", { entries: ["on_random"], prefix: "Random::" }],
  ["recover", { entries: ["on_start"], prefix: "Storage::" }],
]);

/** Names that wrap an input, and do not identify it. */
const WRAPPERS = ["Some", "None", "Ok", "Err", "Message", "First", "Second", "Layer", "Below"];

/** The number of lines up to which a function counts as a dispatcher, and is shown with those that it calls. */
const DISPATCHER_LINES_MAX = 15;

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
function drawHandler({ frame: { step, processes }, page }) {
  if (!sources.length) return;
  const excerpts = step ? findHandler(step, processes) : [];
  const bug = page.links.find(([text]) => text === "Bug");
  const note = bug && ["This is the correct code. The lesson runs it with ", link(bug[1], "a bug"), "."];
  const none = step
    ? "None of the algorithm's handlers is named after this step."
    : "Each step shows its handler here.";
  fill(byId("handler"), [
    note && html("p", { class: "bad" }, ...note),
    ...excerpts.map(drawExcerpt),
    !excerpts.length && html("p", {}, none),
  ]).scrollTop = 0;
  byId("handler").querySelector(".changed")?.scrollIntoView({ block: "nearest" });
}

/** @type {(address: string, text: string) => HTMLElement} */
const link = (address, text) => html("a", { href: server.link(address) }, text);

/** @param {Excerpt} excerpt */
function drawExcerpt({ source, first, last, marked = [] }) {
  const margin = indentation(source.lines[first]);
  const lines = source.lines.slice(first, last + 1).map((line, offset) => {
    const element = html("code", { class: isComment(line) ? "quiet" : "" }, line.trim());
    element.classList.toggle("changed", marked.some((it) => it.first <= first + offset && first + offset <= it.last));
    // A line that wraps continues further right than it starts.
    element.style.paddingLeft = `${Math.max(0, indentation(line) - margin) / 2 + 3}ch`;
    return element;
  });
  const place = link(source.address, `${source.address.replace("/.source/", "")}, line ${first + 1}`);
  return html("figure", {}, html("figcaption", {}, place), ...lines);
}

/**
 * Returns the match arms that name the input of a step, and the functions that they call. If they call none, it returns
 * the function around them. Without such arms, it returns the function that receives all inputs of that kind.
 * @param {Step} step @param {Process[]} processes @returns {Excerpt[]}
 */
function findHandler(step, processes) {
  const input = INPUTS.get(step.kind);
  if (!input || step.process === null) return [];
  const files = sourcesOf(processes[step.process], processes);
  const words = [...step.text.match(/\b[A-Z][a-z]\w*/g) ?? []].filter((word) => !WRAPPERS.includes(word));
  const names = [...words.filter((word) => word === step.label.split("(")[0]), ...words.slice(0, 2)];
  const found = names.map((name) =>
    findLines(files, new RegExp(`^[^=]*\\b${input.prefix}${name}\\b[^=]* =>`)).filter(isInHandler)
  );
  const candidates = found.find((arms) => arms.length) ?? [];
  const around = candidates.length ? enclosingFunction(candidates[0]) : null;
  if (!around) {
    const [entry] = input.entries.flatMap((name) => findFunction(files, name));
    if (!entry) return [];
    return [entry, ...entry.last - entry.first < DISPATCHER_LINES_MAX ? callees([entry]) : []];
  }
  const arms = candidates.filter(({ source, first }) => source === around.source && first <= around.last);
  const called = callees(arms);
  return called.length ? [...arms, ...called] : [{ ...around, marked: arms }];
}

/**
 * Returns the sources without those that are named after the role of another process, as `client.rs` is.
 * @param {Process} process @param {Process[]} processes
 */
function sourcesOf(process, processes) {
  /** @type {(source: Source, process: Process) => boolean} */
  const isNamedAfter = ({ address }, { picture }) =>
    address.split(/[/.]/).some((part) => part && picture?.role.endsWith(part.replaceAll("_", " ")));
  const own = sources.filter((it) => isNamedAfter(it, process) || !processes.some((other) => isNamedAfter(it, other)));
  return own.length ? own : sources;
}

/** Returns the methods that some code calls on a process or on its state. @param {Excerpt[]} excerpts */
function callees(excerpts) {
  const code = excerpts.flatMap(({ source, first, last }) => source.lines.slice(first, last + 1)).join("\n");
  const calls = code.matchAll(/\b(?:self|Self|state|server|replica|process)(?:\.|::)(\w+)\(/g);
  const files = [excerpts[0].source, ...sources];
  return [...new Set([...calls].map(([, name]) => name))].flatMap((name) =>
    findFunction(files, name).filter((it) => it.source !== files[0] || it.first !== excerpts[0].first).slice(0, 1)
  );
}

/** @param {Excerpt} excerpt */
const enclosingFunction = ({ source, first }) => findFunction([source], "\\w+").findLast((it) => it.first < first);

/** Other functions match on inputs too, for example to validate them. @param {Excerpt} arm */
const isInHandler = (arm) => /fn (on_\w+|handle|receive)\b/.test(arm.source.lines[enclosingFunction(arm)?.first ?? 0]);

/** @type {(files: Source[], name: string) => Excerpt[]} */
const findFunction = (files, name) => findLines(files, new RegExp(`\\bfn ${name}\\b`));

/**
 * Returns each item or statement whose first line matches.
 * @param {Source[]} files @param {RegExp} pattern @returns {Excerpt[]}
 */
function findLines(files, pattern) {
  return files.flatMap((source) =>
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

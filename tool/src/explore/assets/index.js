// The search of the index page, and its links to systems.

/** Shows the entries for which every word of the query begins one of their words. @param {string} query */
function filterIndex(query) {
  /** @type {(text: string) => string[]} */
  const words = (text) => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  // A plural finds its singular too.
  const wanted = words(query).map((word) => word.replace(/(?<=....)s$/, ""));
  for (const entry of document.querySelectorAll("[data-names]")) {
    const names = words(entry.getAttribute("data-names") ?? "");
    entry.toggleAttribute("hidden", !wanted.every((word) => names.some((name) => name.startsWith(word))));
  }
  for (const section of document.querySelectorAll("section")) {
    section.hidden = !section.querySelector("[data-names]:not([hidden])");
  }
  byId("matches").textContent = ["lesson", "puzzle", "playground", "algorithm", "counterexample", "topic"]
    .filter((kind) => document.querySelector(`.${kind}`))
    .map((kind) => counted(document.querySelectorAll(`.${kind}:not([hidden])`).length, kind))
    .join(", ");
}

/** Sends a link to `/algorithms#NAME/SYSTEM` on to the algorithm's page, which lists that system. */
function followSystemLink() {
  const name = location.hash.slice(1);
  if (!name.includes("/") || document.getElementById(name)) return;
  const link = document.getElementById(name.split("/")[0])?.querySelector("a.name");
  if (link) location.replace(`${link.getAttribute("href")}#${name}`);
}

if (byId("search")) followSystemLink();

// Updates the progress of a check, binds the arrow keys to the steps of a run, and filters the index page.
// The pages work without it.

async function follow() {
  const shown = document.querySelector("#progress");
  if (!shown) return;
  const answer = await fetch(location.href);
  // The run is found.
  if (answer.redirected) return location.replace(answer.url);
  const now = new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("#progress");
  if (!now) return location.reload();
  shown.textContent = now.textContent;
  setTimeout(follow, 1000);
}

document.addEventListener("keydown", (event) => {
  const way = { ArrowLeft: "prev", ArrowRight: "next" }[event.key];
  const isFree = event.target === document.body || event.target.tagName === "A";
  if (!way || !isFree || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
  document.querySelector(`a[rel=${way}]`)?.click();
});

// Shows the algorithms for which every word of the query begins a word of a name, an alias or the family.
function filter(query) {
  const words = (text) => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  const wanted = words(query);
  for (const algorithm of document.querySelectorAll(".algorithm")) {
    const names = words(algorithm.dataset.names);
    algorithm.hidden = !wanted.every((word) => names.some((name) => name.startsWith(word)));
  }
  const shown = ".algorithm:not([hidden])";
  for (const family of document.querySelectorAll("section")) family.hidden = !family.querySelector(shown);
  const count = document.querySelectorAll(shown).length;
  document.querySelector("#matches").textContent = `${count} ${count === 1 ? "algorithm" : "algorithms"}`;
}

const search = document.querySelector("#search");
if (search) {
  search.parentElement.hidden = false;
  search.addEventListener("input", () => filter(search.value));
  // Going back restores the query without an input event.
  window.addEventListener("pageshow", () => filter(search.value));
}

follow();

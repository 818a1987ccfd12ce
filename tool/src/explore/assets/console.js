// The requests that a user types in a playground, and their results.

/** @param {Player} player */
function startConsole(player) {
  const { examples } = player.page.playback;
  const use = (/** @type {string} */ line) => Object.assign(input("line"), { value: line }).focus();
  fill(byId("examples"), examples.map(([line, title]) => button({ title, type: "button" }, () => use(line), line)));
  input("line").placeholder = examples[0][0];
  byId("request").onsubmit = (event) => {
    event.preventDefault();
    const line = input("line").value.trim().replace(/\s+/g, " ") || examples[0][0];
    input("line").value = "";
    player.intervene(() => submit(player, line));
  };
}

/** A line may start with its process, as in `p2 get x`. @param {Player} player @param {string} text */
async function submit(player, text) {
  const [, named, line] = text.match(/^(?:p(\d+):? )?(.*)$/) ?? [];
  const id = Number(named ?? (input("target").value || defaultTarget(player)));
  try {
    if (id >= player.processes.length) throw new Error(`There is no p${id}.`);
    await player.take(typedMove(id, line));
    byId("hint").textContent = "";
    if (!player.playback) play(player);
  } catch (error) {
    byId("hint").textContent = /** @type {Error} */ (error).message;
    input("line").value ||= text;
  }
}

/** Returns a client, or else the leader that reaches most processes, or else any process. @param {Player} player */
function defaultTarget(player) {
  const ranks = player.processes.map(({ status, picture }, id, all) => {
    const reach = all.filter((_, other) => !player.separates(id, other)).length;
    return status === "up" ? 100 * (1 + ["leader", "coordinator", "client"].indexOf(picture?.role ?? "")) + reach : -1;
  });
  return ranks.indexOf(Math.max(...ranks));
}

/** @param {Player} player */
function drawConsole(player) {
  if (!player.isPlayground) return;
  const [target, { processes }] = [input("target"), player];
  const names = [`automatic: p${defaultTarget(player)}`, ...processes.map((it, id) => `p${id} ${it.picture?.role}`)];
  if (target.textContent !== names.join("")) {
    const chosen = Number(target.value) < processes.length ? target.value : "";
    fill(target, names.map((name, index) => html("option", { value: index ? index - 1 : "" }, name))).value = chosen;
  }
  const results = processes.flatMap((it, id) => it.results.map(([step, text]) => ({ step, text, id })));
  const lines = results.sort((a, b) => a.step - b.step).reverse().map(({ id, text }) =>
    html("p", {}, html("b", {}, `p${id} `), text)
  );
  if (byId("results").textContent !== lines.map((line) => line.textContent).join("")) fill(byId("results"), lines);
}

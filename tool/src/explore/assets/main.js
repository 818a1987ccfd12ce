// Connects the controls and the keys.

/** @param {Page} page */
function startPlayer(page) {
  const player = new Player(page);
  byId("title").textContent = page.title;
  fill(byId("about"), [page.about], { title: page.about });
  Object.assign(byId("home"), { href: page.home ?? "", hidden: !page.home });
  for (const control of document.querySelectorAll(".live")) control.toggleAttribute("hidden", !page.live);
  if (!player.frame.processes.length) {
    byId("explorer").classList.add("no-processes");
    for (const [id, name] of [["processes-panel", "State"], ["diagram-panel", "Actions"]]) {
      byId(id).ariaLabel = byId(id).children[0].textContent = name;
    }
  }
  const actions = {
    first: () => player.seek(0),
    back: () => player.act(() => player.show(player.at - 1)),
    forward: () => player.act(() => player.show(player.at + 1)),
    play: () => player.playback ? player.pause() : player.play(),
    random: () => page.live && player.act(() => player.take(randomChoice(player))),
    check: () => player.enqueue(() => player.toggleCheck()),
    partition: () => partitionMenu(player),
    heal: () => {
      player.side.clear();
      player.draw();
    },
    "show-state": () => showState(player, input("filter").value),
    "show-system": () => systemMenu(player),
    "show-messages": () => messagesMenu(player),
  };
  for (const [id, action] of Object.entries(actions)) byId(id).addEventListener("click", action);
  byId("position").oninput = () => player.seek(input("position").valueAsNumber);
  byId("filter").oninput = () => drawState(player);
  byId("all-steps").onchange = () => drawNext(player);
  bindKeys({
    Home: actions.first,
    End: () => player.seek(Infinity),
    ArrowLeft: actions.back,
    ArrowRight: actions.forward,
    p: actions.play,
    r: actions.random,
    s: actions["show-state"],
  });
  addEventListener("resize", () => player.draw());
  player.draw();
  player.enqueue(() => player.show(player.at)).then(() => player.followCheck());
}

/** @param {Record<string, () => unknown>} keys */
function bindKeys(keys) {
  addEventListener("keydown", (event) => {
    const isTaken = document.querySelector("dialog[open]") || document.activeElement?.matches("select");
    if (isTaken || event.altKey || event.ctrlKey || event.metaKey || !keys[event.key]) return;
    event.preventDefault();
    keys[event.key]();
  });
}

if (document.querySelector("script#data")) {
  startPlayer(JSON.parse(byId("data").textContent ?? ""));
} else if (byId("search")) {
  // Going back restores the query without an input event.
  for (const event of ["input", "pageshow"]) addEventListener(event, () => filterIndex(input("search").value));
}

// Connects the controls and the keys.

/** @param {Page} page */
function startPlayer(page) {
  const player = new Player(page);
  byId("title").textContent = page.title;
  fill(byId("about"), [page.about], { title: page.about });
  Object.assign(byId("home"), { href: server.link(page.home ?? ""), hidden: !page.home });
  // The handlers may be in several files, of which the first is the main one.
  const links = page.links.filter(([, address]) => !handlerAddresses(page).slice(1).includes(address));
  fill(byId("links"), links.map(([text, address]) => link(address, text)));
  byId("show-handler").hidden = !handlerAddresses(page).length;
  for (const control of document.querySelectorAll(".live")) control.toggleAttribute("hidden", !page.live);
  if (!player.frame.processes.length) {
    byId("explorer").classList.add("no-processes");
    for (const [id, name] of [["processes-panel", "State"], ["diagram-panel", "Actions"]]) {
      byId(id).ariaLabel = byId(id).children[0].textContent = name;
    }
  }
  const layout = byId("explorer").classList;
  const hasConsole = player.isPlayground && !!page.live;
  layout.toggle("is-lesson", !!page.lesson);
  layout.toggle("has-console", hasConsole);
  byId("show-details").hidden = !layout.toggle("is-simple", !!page.lesson || hasConsole);
  if (hasConsole) startConsole(player);
  const actions = {
    first: () => player.seek(0),
    back: () => player.act(() => skip(player, -1)),
    forward: () => player.act(() => skip(player, 1)),
    play: () => player.playback ? player.pause() : play(player),
    random: () => page.live && player.act(() => player.isPlayground ? skip(player, 1) : takeRandomStep(player)),
    check: () => player.enqueue(() => player.check.toggle()),
    partition: () => partitionMenu(player),
    heal: () => player.intervene(() => player.partition([])),
    "show-details": () => {
      byId("show-details").ariaPressed = String(!layout.toggle("is-simple"));
      player.draw();
    },
    "show-diagram": () => player.enqueue(() => toggleSide(player, "diagram")),
    "show-handler": () => player.enqueue(() => toggleSide(player, "handler")),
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
    PageUp: actions.back,
    PageDown: actions.forward,
    " ": actions.forward,
    d: actions["show-diagram"],
    h: actions["show-handler"],
    p: actions.play,
    r: actions.random,
    s: actions["show-state"],
  });
  addEventListener("resize", () => player.draw());
  addEventListener(
    "pointerdown",
    ({ target }) => player.isPressed = target instanceof Element && !!target.closest("main button, rect"),
  );
  for (const event of ["pointerup", "pointercancel", "contextmenu"]) {
    addEventListener(event, () => player.isPressed = false);
  }
  const at = parseInt(player.query.get("at") ?? "") || page.at;
  if (player.frames[at]) player.at = at;
  player.draw();
  player.enqueue(() => player.show(at)).then(() => player.check.follow());
  const side = player.query.get("partition")?.split(",").map(Number);
  if (side) player.enqueue(() => player.partition(player.sides.map((_, id) => +side.includes(id))));
}

/** Shows a panel beside the stage, or hides it. @param {Player} player @param {"diagram" | "handler"} side */
async function toggleSide(player, side) {
  if (!byId(`show-${side}`).offsetParent) return;
  if (side === "handler") await loadSources(player.page);
  const { dataset } = byId("explorer");
  dataset.side = dataset.side === side ? "none" : side;
  for (const name of ["diagram", "handler"]) byId(`show-${name}`).ariaPressed = String(dataset.side === name);
  player.draw();
}

/** @param {Record<string, () => unknown>} keys */
function bindKeys(keys) {
  // Space must still press a control that was reached with the keyboard.
  let usesTab = false;
  addEventListener("pointerdown", () => usesTab = false);
  addEventListener("keydown", (event) => {
    usesTab ||= event.key === "Tab";
    const controls = `select, #line${usesTab && event.key === " " ? ", button, input" : ""}`;
    const isTaken = document.querySelector("dialog[open]") || document.activeElement?.matches(controls);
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

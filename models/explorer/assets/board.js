// Draws a puzzle's position: a column for each process, with its state, the messages to it, and the player's moves.

/** The text of a move's button, by the kind of its step. @type {Record<string, string>} */
const MOVE_NAMES = {
  deliver: "Deliver",
  duplicate: "Deliver a copy",
  lose: "Drop",
  crash: "Crash",
  stop: "Crash permanently",
  recover: "Restart",
  cut: "Partition the network",
  heal: "Heal the network",
};

const FAULT_KINDS = ["lose", "crash", "stop", "cut"];

/** @param {Game} game */
function drawBoard(game) {
  fill(byId("board"), game.frame.processes.map((_, id) => processColumn(game, id)));
  const shared = game.choices.filter((choice) => choice.process === null);
  fill(byId("network-moves"), shared.map((choice) => moveButton(game, choice)));
}

/** @param {Game} game @param {number} id */
function processColumn(game, id) {
  const process = game.frame.processes[id];
  const own = game.choices.filter((choice) => choice.process === id && choice.from === null);
  const status = process.status !== "up" && html("span", { class: "bad" }, " crashed");
  return html(
    "section",
    { class: `column ${process.status}`, "aria-label": `p${id}` },
    html("h2", { class: roleColor(process) }, html("b", {}, `p${id} `), process.picture?.role, status),
    html("div", { class: "blocks" }, ...processFacts(game, id)),
    html("div", { class: "actions" }, ...own.map((choice) => moveButton(game, choice))),
    html("div", { class: "inbox" }, ...inbox(game, id)),
  );
}

/** Returns the picture of a process, and what it has told its application. @param {Game} game @param {number} id */
function processFacts(game, id) {
  const { picture, lines, results } = game.frame.processes[id];
  const before = (game.frames.at(-2) ?? game.frame).processes[id];
  const old = before.picture?.blocks.map((block) => JSON.stringify(block)) ?? [];
  const blocks = picture?.blocks.map((block) => {
    const element = drawBlock(block, [0, 1], logIndices(game.frame));
    element.classList.toggle("changed", !old.includes(JSON.stringify(block)));
    return element;
  });
  const indications = results.map(([, text]) => html("span", { class: "result" }, `⇒ ${text}`));
  return [...blocks ?? stateLines(lines, before.lines), ...indications];
}

/** Returns the indices of the entries in any process's log. @param {Frame} frame */
function logIndices({ processes }) {
  const logs = processes.flatMap(({ picture }) => picture?.blocks.flatMap(({ log }) => log ? [log] : []) ?? []);
  const first = Math.min(...logs.map((log) => log[3] ?? 1));
  const length = Math.max(1, ...logs.map((log) => log[1].length));
  return Array.from({ length }, (_, offset) => first + offset);
}

/** Returns the messages to a process. Those without a move share one line. @param {Game} game @param {number} id */
function inbox(game, id) {
  const rows = [];
  const idle = new Set();
  for (const [index, message] of game.frame.messages.entries()) {
    const moves = game.choices.filter((choice) => choice.messages.includes(index));
    // Equal messages share their moves, which the first of them shows.
    if (message.to !== id || moves.some((choice) => choice.messages[0] !== index)) continue;
    const obstacle = obstacleOf(game.frame, message);
    if (moves.length || obstacle && !message.duplicate) rows.push(messageRow(game, message, moves, obstacle));
    else idle.add(`${message.label} from p${message.from}`);
  }
  if (idle.size) rows.push(html("p", { class: "idle" }, `In flight, but no move now: ${[...idle].join("; ")}`));
  return rows.length ? [html("h3", {}, `Messages to p${id}`), ...rows] : [];
}

/** @param {Game} game @param {Message} message @param {Choice[]} moves @param {string} obstacle */
function messageRow(game, message, moves, obstacle) {
  const origin = `from p${message.from}${message.duplicate ? ", delivered before" : ""}`;
  return html(
    "div",
    { class: "letter", title: message.text },
    html("span", {}, message.label, " ", html("small", {}, origin)),
    ...moves.map((choice) => moveButton(game, choice)),
    obstacle && html("small", { class: "bad" }, obstacle),
  );
}

/** @param {Frame} frame @param {Message} message */
function obstacleOf(frame, { from, to }) {
  if (isBlocked(frame, from, to)) return "blocked by the partition";
  return frame.processes[to].status === "down" ? `waits until p${to} restarts` : "";
}

/** @param {Game} game @param {Choice} choice */
function moveText(game, choice) {
  const text = game.caption(choice) ?? MOVE_NAMES[choice.kind];
  if (text) return text;
  return choice.kind === "timeout" ? `Time out: ${choice.label}` : choice.label;
}

/** @param {Game} game @param {Choice} choice */
function moveButton(game, choice) {
  const isHinted = game.showsHint && choice.index === game.position.hint;
  const style = `move ${FAULT_KINDS.includes(choice.kind) ? "fault" : ""} ${isHinted ? "hinted" : ""}`;
  const moves = [...game.moves, Number(choice.index)];
  return button({ class: style, title: choice.text }, () => game.goTo(moves), moveText(game, choice));
}

/** Draws the run with the Explorer's sequence diagram, which expects a player. @param {Game} game */
function drawHistory(game) {
  const player = {
    at: game.frames.length - 1,
    frames: game.frames,
    frame: game.frame,
    processes: game.frame.processes,
    page: {},
    isRoutine: () => false,
    isBackground: () => false,
    separates: (/** @type {number} */ from, /** @type {number} */ to) => isBlocked(game.frame, from, to),
    // Clicking on a row must not discard the later moves.
    seek: () => {},
  };
  drawDiagram(/** @type {Player} */ (/** @type {unknown} */ (player)));
}

// Draws the sequence diagram up to the current step.

/** The number of steps that are drawn, so that a step of a long run costs no more than one of a short run. */
const ROWS_MAX = 80;
/** The number of steps that are searched for those that are not routine. */
const SEARCHED_MAX = 2000;

/** @typedef {(process: number, step: number) => Point} Grid */

/** @type {WeakMap<Frame, boolean>} */
const routine = new WeakMap();

/** Returns the numbers of the steps that have a row. @param {Player} player */
function diagramRows(player) {
  const numbers = [];
  for (let at = player.at; player.frames[at] && numbers.length < ROWS_MAX && at > player.at - SEARCHED_MAX; at--) {
    const frame = player.frames[at];
    if (!routine.has(frame)) routine.set(frame, player.isRoutine(at));
    if (!routine.get(frame) || at === player.at && !player.playback) numbers.unshift(at);
  }
  return numbers;
}

/** Returns the messages that have neither arrived nor been lost. @param {Player} player @param {number[]} numbers */
function undelivered(player, numbers) {
  const { frame, frames } = player;
  const drawn = new Set(frames.slice(numbers[0], player.at + 1).map(({ step }) => String(step?.arrow)));
  // A system forgets the messages to a process that will never receive them.
  const forgotten = numbers.flatMap((sent) => {
    const { process: from = null, receivers = [] } = frames[sent].step ?? {};
    const gone = receivers.filter((to) => ["stopped", "Byzantine"].includes(frame.processes[to]?.status));
    return gone.flatMap((to) => from === null || drawn.has(String([from, to, sent])) ? [] : { from, to, sent });
  });
  return [...forgotten, ...frame.messages.filter((it) => !it.duplicate && !player.isBackground(it.label))];
}

/** @param {Player} player */
function drawDiagram(player) {
  const { at, frames, processes } = player;
  const panel = byId("diagram");
  // The drawing scales with the panel's font.
  const scale = parseFloat(getComputedStyle(panel).fontSize) / 12;
  const [width, numbers] = [panel.clientWidth / scale, diagramRows(player)];
  const rowsToFit = (player.page.lesson?.[0].length ?? Infinity) + 1.5;
  const height = Math.max(32, Math.min(50, panel.clientHeight / scale / rowsToFit));
  const lane = (width - 24) / processes.length;
  /** @type {Grid} */
  const grid = (process, step) => {
    const row = numbers.findLastIndex((number) => number <= step);
    return { x: 24 + lane * (process + 0.5), y: height * (row + (numbers[row] === step ? 0.5 : 1)) };
  };
  const [rows, lines, labels] = [svg("g", {}), svg("g", { class: "marks" }), svg("g", { class: "marks" })];
  for (const number of numbers) {
    const [{ step }, { y }] = [frames[number], grid(0, number)];
    const band = { y: y - height / 2, width, height, class: number === at ? "current" : "" };
    rows.appendChild(svg("rect", band, svg("title", {}, step?.text))).onclick = () => player.seek(number);
    lines.append(svg("text", { x: 13, y: y + 4, class: "quiet" }, String(number)));
    for (const id of processes.keys()) {
      const { status } = frames[number].processes[id];
      lines.append(svg("path", { d: `M${grid(id, 0).x} ${y}v${height}`, class: `lifeline ${status}` }));
      if (isBlocked(frames[number], id, id - 1) || isBlocked(frames[number], id - 1, id)) {
        lines.append(svg("path", { d: `M${grid(id - 0.5, 0).x} ${y}v${height}`, class: "wall" }));
      }
    }
    if (step) drawEvent(step, number, grid, width, lines, labels);
  }
  for (const { from, to, sent } of undelivered(player, numbers)) {
    const end = { x: grid(to + 0.3 * Math.sign(from - to), 0).x, y: grid(0, sent).y + 0.7 * height };
    lines.prepend(arrow(grid(from, sent), end, player.separates(from, to) ? "pending blocked" : "pending"));
  }
  lines.append(...cuts(frames, numbers, grid));
  const heads = processes.map((process, id) => {
    const role = process.picture?.role ?? "";
    return html("span", { class: roleColor(process), title: role }, html("b", {}, `p${id}`), role);
  });
  const drawing = svg("svg", { viewBox: `0 0 ${width} ${height * (numbers.length + 0.5)}` }, rows, lines, labels);
  fill(panel, [html("div", { class: "heads" }, ...heads), drawing]).scrollTop = panel.scrollHeight;
}

/**
 * @param {Step} step @param {number} number @param {Grid} grid @param {number} width
 * @param {SVGElement} lines @param {SVGElement} labels
 */
function drawEvent(step, number, grid, width, lines, labels) {
  let point = grid(step.process ?? 0, number);
  let text = step.kind === "timeout" ? `timer ${step.label.replace("()", "")}` : step.label;
  if (step.arrow) {
    const [from, to, sent] = step.arrow;
    const isLost = step.process === null;
    point = grid(isLost ? (from + 3 * to) / 4 : to, number);
    lines.append(arrow(grid(from, sent), point, isLost ? "lost" : step.kind));
  } else if (step.process === null) {
    lines.append(svg("path", { d: `M24 ${point.y}H${width}`, class: "lifeline down" }));
    [point, text] = [{ ...point, x: width / 2 }, step.text];
  } else {
    lines.append(svg("circle", { cx: point.x, cy: point.y, r: 3.5, class: step.kind }));
  }
  /** @type {(text: string, shift: number, style: string) => void} */
  const write = (text, shift, style) => {
    const shown = shortened(text, Math.floor((width - 30) / 6.2));
    const x = Math.max(26 + 3.1 * shown.length, Math.min(point.x, width - 3.1 * shown.length - 2));
    labels.append(svg("text", { x, y: point.y + shift, class: style }, shown));
  };
  write(text, -6, step.kind);
  if (step.indications.length) write(`⇒ ${step.indications.join(", ")}`, 13, "indication");
}

/**
 * Returns a line for each cut, through the point just before each process first shows it.
 * @param {Frame[]} frames @param {number[]} numbers @param {Grid} grid
 */
function cuts(frames, numbers, grid) {
  /** @type {Map<string, Point[]>} */
  const all = new Map();
  for (const number of numbers) {
    for (const [id, { picture }] of frames[number].processes.entries()) {
      for (const name of picture?.blocks.flatMap((block) => block.cut ?? []) ?? []) {
        const points = all.get(name) ?? [];
        points[id] ??= { ...grid(id, number), y: grid(id, number).y - 3 };
        all.set(name, points);
      }
    }
  }
  return [...all.values()].map((points) =>
    svg("polyline", { class: "cut-line", points: points.flatMap(({ x, y }) => [x - 20, y, x + 20, y]).join(" ") })
  );
}

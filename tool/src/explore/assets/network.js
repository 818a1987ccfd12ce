// Draws the processes on a circle, with the messages in flight between them, and offers their steps.

/** @typedef {Point & {width: number, height: number}} Box */

/** @param {Player} player @param {boolean} isAnimated */
function drawNetwork(player, isAnimated) {
  const { processes, messages, step } = player.frame;
  const panel = byId("network");
  const { clientWidth: width, clientHeight: height } = panel;
  const center = { x: width / 2, y: height / 2 };
  const nodes = circle(processes.length, width, height);
  const links = svg("svg", { width, height, "aria-hidden": "true" });
  fill(panel, [links, ...nodes.map((node, id) => placed(processButton(player, id), node))]);
  const duration = isAnimated && !matchMedia("(prefers-reduced-motion)").matches ? 500 / player.speed : 0;
  const taken = [...nodes];
  /** @type {Record<string, number>} */
  const onChannel = {};
  // New messages get the room first.
  const order = [...messages.entries()].sort(([, a], [, b]) => +a.duplicate - +b.duplicate || b.sent - a.sent);
  for (const [index, message] of order.filter(([, { from, to }]) => Math.max(from, to) < nodes.length)) {
    const [from, to] = channel(nodes[message.from], nodes[message.to], center);
    const style = message.duplicate ? "duplicate" : player.separates(message.from, message.to) ? "blocked" : "";
    const key = `${message.from} ${message.to}`;
    const rank = onChannel[key] = (onChannel[key] ?? 0) + 1;
    if (rank === 1) links.append(arrow(from, to, style));
    else if (message.duplicate) continue;
    const label = `${message.duplicate ? "↻ " : ""}${shortened(message.label, 18)} → p${message.to}`;
    const box = freeBox(from, to, 6.2 * label.length + 10, center, taken);
    if (!box) continue;
    taken.push(box);
    const attributes = {
      class: `message ${style} ${message.sent === player.at ? "new" : ""}`,
      title: describeMessage(message),
    };
    const pill = panel.appendChild(placed(button(attributes, () => messageMenu(player, index), label), box));
    if (duration && message.sent === player.at) pill.animate([from, box].map(offsets), { duration, easing: "ease-in" });
  }
  if (duration && step?.arrow && step.process !== null) {
    const [from, to] = step.arrow.map((id) => nodes[id]);
    const arriving = panel.appendChild(html("span", { class: "message" }, step.label));
    arriving.animate([between(from, to, 0.5), to].map(offsets), duration / 2).onfinish = () => arriving.remove();
  }
  const hidden = messages.length + nodes.length - taken.length;
  byId("show-messages").textContent = `${messages.length} in flight${hidden ? `, ${hidden} unlabeled` : ""}`;
  byId("heal").hidden = !player.side.size;
}

/** Returns the boxes of the processes. @param {number} count @param {number} width @param {number} height */
function circle(count, width, height) {
  const angles = Array.from({ length: count }, (_, id) => 2 * Math.PI * id / count);
  const depth = 1 - Math.min(...angles.map(Math.cos)) || 1;
  return angles.map((angle) => ({
    x: width / 2 + (width / 2 - 48) * Math.sin(angle),
    y: 34 + (height - 68) * (1 - Math.cos(angle)) / depth,
    width: 78,
    height: 50,
  }));
}

/** @param {Point} point */
const offsets = ({ x, y }) => ({ left: `${x}px`, top: `${y}px` });

/** @param {HTMLElement} element @param {Point} point */
function placed(element, point) {
  Object.assign(element.style, offsets(point));
  return element;
}

/** Returns the ends of an arrow, beside the opposite one. @param {Point} from @param {Point} to @param {Point} center */
function channel(from, to, center) {
  const start = from === to ? center : from;
  const length = Math.hypot(to.x - start.x, to.y - start.y) || 1;
  const [dx, dy] = [(to.x - start.x) / length, (to.y - start.y) / length];
  return [40, length - 42].map((along) => ({ x: start.x + dx * along - dy * 6, y: start.y + dy * along + dx * 6 }));
}

/**
 * Finds room for a label on an arrow, or else nearer the center.
 * @param {Point} from @param {Point} to @param {number} width @param {Point} center @param {Box[]} taken
 */
function freeBox(from, to, width, center, taken) {
  /** @type {(a: Box, b: Box) => boolean} */
  const overlap = (a, b) =>
    2 * Math.abs(a.x - b.x) < a.width + b.width && 2 * Math.abs(a.y - b.y) < a.height + b.height;
  const points = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1].map((share) => between(from, to, share));
  return [0, 0.12, 0.24, 0.36, 0.48]
    .flatMap((shift) => points.map((point) => between(point, center, shift)))
    .map(({ x, y }) => ({ x: Math.max(width / 2, Math.min(x, 2 * center.x - width / 2)), y, width, height: 19 }))
    .find((box) => !taken.some((other) => overlap(box, other)));
}

/** @param {Player} player @param {number} id */
function processButton(player, id) {
  const process = player.frame.processes[id];
  const flags = `${player.frame.step?.process === id ? "current" : ""} ${player.side.has(id) ? "isolated" : ""}`;
  return button(
    { id: `process-${id}`, class: `node ${player.roleColor(process)} ${process.status} ${flags}` },
    () => processMenu(player, id),
    html("b", {}, `p${id}`),
    process.status === "up" ? process.picture?.role : process.status,
  );
}

/** @param {Message} message */
const describeMessage = ({ from, to, text, duplicate }) =>
  `p${from} → p${to} ${text}${duplicate ? " (already delivered; a possible duplicate)" : ""}`;

/** @param {Player} player @param {number} id */
function processMenu(player, id) {
  const own = player.choices.filter((it) => it.kind === "lie" ? it.from === id : it.process === id && it.from === null);
  const state = button({}, () => showState(player, `p${id} `), "Show its full state");
  showMenu(player, `p${id}`, [...own.filter((it) => !it.crashes).map((it) => choiceButton(player, it)), state]);
}

/** @param {Player} player @param {number} index */
function messageMenu(player, index) {
  const own = player.choices.filter((choice) => choice.messages.includes(index) && !choice.crashes);
  const why =
    "It cannot be delivered now: the receiver is unreachable or would ignore it, or another message is first.";
  showMenu(player, "Message", [
    html("p", {}, describeMessage(player.frame.messages[index])),
    player.page.live && !own.some((choice) => choice.kind === "deliver") && html("p", {}, why),
    ...own.map((choice) => choiceButton(player, choice)),
  ]);
}

/** @param {Player} player */
function messagesMenu(player) {
  const items = player.frame.messages.map((it, at) => button({}, () => messageMenu(player, at), describeMessage(it)));
  showMenu(player, "Messages in flight", items);
}

/** @param {Player} player */
function partitionMenu(player) {
  const boxes = player.frame.processes.map((process, id) => {
    const box = html("input", { type: "checkbox", ...player.side.has(id) && { checked: "" } });
    box.onchange = () => player.act(() => player.changeSide(id));
    return html("label", {}, box, ` p${id} `, process.picture?.role);
  });
  const help = "Select one side. Messages between the two sides are held until you heal the network.";
  showMenu(player, "Partition", [html("p", {}, help), ...boxes]);
}

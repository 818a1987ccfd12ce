// Draws the processes on a circle, with the messages in flight between them, and offers their steps.

/** @typedef {Point & {width: number, height: number}} Box */

/** @type {(frame: Frame, from: number, to: number) => boolean} */
const isBlocked = ({ world }, from, to) => !!world?.blocked.some((link) => link[0] === from && link[1] === to);

/** @type {(time: number, span: number[]) => number} */
const progress = (time, [start, end]) => end > start ? Math.max(0, Math.min(1, (time - start) / (end - start))) : 1;

/** @param {Player} player @param {boolean} isAnimated */
function drawNetwork(player, isAnimated) {
  const { processes, frame: { messages, step, world } } = player;
  const panel = byId("network");
  const { clientWidth: width, clientHeight: height } = panel;
  const center = { x: width / 2, y: height / 2 };
  const nodes = circle(processes.length, width, height);
  const links = svg("svg", { width, height, "aria-hidden": "true" }, ...cutLinks(player, nodes));
  const isMoving = !!player.playback?.isTimed;
  const hasClock = !!world && (isMoving || player.isPlayground);
  player.animations = [(time) => byId("clock").textContent = hasClock ? duration(time) : ""];
  fill(panel, [links, ...nodes.map((node, id) => placed(processButton(player, id, hasClock), node))]);
  const delay = isAnimated && !isMoving && !matchMedia("(prefers-reduced-motion)").matches ? 500 / player.speed : 0;
  const [taken, channels] = [[...nodes], new Set()];
  // New messages get the room first.
  const order = [...messages.entries()].sort(([, a], [, b]) => +a.duplicate - +b.duplicate || b.sent - a.sent);
  for (const [index, message] of order.filter(([, { from, to }]) => Math.max(from, to) < nodes.length)) {
    const [from, to] = channel(nodes[message.from], nodes[message.to], center);
    const style = message.duplicate ? "duplicate" : player.separates(message.from, message.to) ? "blocked" : "";
    const [key, isQuiet] = [`${message.from} ${message.to}`, player.isBackground(message.label)];
    if (message.duplicate && (isMoving || channels.has(key))) continue;
    if (!channels.has(key) && !isQuiet) links.append(arrow(from, to, style));
    if (!isQuiet) channels.add(key);
    const name = shortened(message.label.split("(")[0] || message.label, 18);
    const label = isMoving ? name : `${message.duplicate ? "↻ " : ""}${name} → p${message.to}`;
    const box = !isMoving && !isQuiet && freeBox(from, to, 6.2 * label.length + 10, center, taken);
    const isDot = isQuiet || !box && !isMoving;
    const attributes = {
      class: `message ${style} ${isDot ? "dot" : message.sent === player.at || isMoving ? "new" : ""}`,
      title: describeMessage(message),
    };
    const pill = panel.appendChild(button(attributes, () => messageMenu(player, index), !isDot && label));
    if (box) {
      taken.push(box);
      placed(pill, box);
      if (delay && message.sent === player.at) {
        pill.animate([from, box].map(offsets), { duration: delay, easing: "ease-in" });
      }
    } else {
      const share = (/** @type {number} */ time) => hasClock ? progress(time, world.flights[index]) : 0.5;
      player.animations.push((time) => placed(pill, between(from, to, Math.min(share(time), style ? 0.5 : 1))));
    }
  }
  const [from, to] = step?.arrow?.map((id) => nodes[id]) ?? [];
  if (delay && from && to && step?.process !== null) {
    const arriving = panel.appendChild(html("span", { class: "message" }, step?.label));
    arriving.animate([between(from, to, 0.5), to].map(offsets), delay / 2).onfinish = () => arriving.remove();
  }
  byId("show-messages").textContent = `${messages.length} in flight`;
  byId("heal").hidden = !player.sides.some(Boolean);
}

/** Crosses out the links that a partition blocks. @param {Player} player @param {Point[]} nodes */
function cutLinks(player, nodes) {
  return nodes.flatMap((from, id) =>
    nodes.filter((_, other) => player.separates(id, other)).map((to) =>
      arrow(from, between(from, to, 0.5), "lost partition")
    )
  );
}

/** Returns the boxes of the processes. @param {number} count @param {number} width @param {number} height */
function circle(count, width, height) {
  const angles = Array.from({ length: count }, (_, id) => 2 * Math.PI * id / count);
  const depth = 1 - Math.min(...angles.map(Math.cos)) || 1;
  return angles.map((angle) => ({
    x: width / 2 + (width / 2 - 56) * Math.sin(angle),
    y: 34 + (height - 96) * (1 - Math.cos(angle)) / depth,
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

/** @param {Player} player @param {number} id @param {boolean} hasClock */
function processButton(player, id, hasClock) {
  const process = player.frame.processes[id];
  const isCurrent = player.frame.step?.process === id && !player.playback?.isTimed;
  const flags = `${isCurrent ? "current" : ""} ${player.sides[id] ? `isolated side-${player.sides[id]}` : ""}`;
  return button(
    { id: `process-${id}`, class: `node ${roleColor(process)} ${process.status} ${flags}` },
    () => processMenu(player, id),
    html("b", {}, `p${id}`),
    process.status === "up" ? process.picture?.role : process.status,
    hasClock && html("span", { class: "timers" }, ...countdowns(player, id)),
  );
}

/** Returns bars for the two most interesting timers of a process. @param {Player} player @param {number} id */
function countdowns(player, id) {
  const timers = player.frame.world?.timers.filter(([process]) => process === id) ?? [];
  timers.sort((a, b) => +player.isBackground(a[1]) - +player.isBackground(b[1]) || a[1].localeCompare(b[1]));
  return timers.slice(0, 2).map(([, name, set, due]) => {
    const bar = html("span", { class: "timer" });
    player.animations.push((time) => {
      bar.textContent = `${shortened(name.split("(")[0] || "Timer", 10)} ${duration(Math.max(0, due - time))}`;
      bar.style.setProperty("--left", `${100 * (1 - progress(time, [set, due]))}%`);
    });
    return bar;
  });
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
  const sides = [...player.sides];
  const groups = [1, 2].map((side) => {
    const boxes = player.processes.map((process, id) => {
      const box = html("input", {
        id: `side-${side}-${id}`,
        type: "checkbox",
        ...sides[id] === side && { checked: "" },
      });
      box.onchange = () => {
        sides[id] = sides[id] === side ? 0 : side;
        input(`side-${3 - side}-${id}`).checked = false;
        player.intervene(() => player.partition(sides));
      };
      return html("label", {}, box, ` p${id} `, process.picture?.role);
    });
    return html("fieldset", { class: "list" }, html("legend", {}, side === 1 ? "Second side" : "Third side"), ...boxes);
  });
  const help = "The other processes form the first side. No message passes between sides until you heal the network.";
  showMenu(player, "Partition", [html("p", {}, help), html("div", { id: "sides" }, ...groups)]);
}

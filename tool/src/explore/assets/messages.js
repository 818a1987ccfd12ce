// Draws the messages between the processes: each is a label on an arrow from its sender to its receiver.

/**
 * @typedef {{panel: HTMLElement, links: SVGElement, plan: Plan, nodes: Box[], delay: number, hasClock: boolean}} Scene
 *   `delay` is the time that an arrival takes, and then the departures
 */

/** The number of labels above which a lesson draws the messages of earlier sentences as dots. */
const LABELS_MAX = 4;

/** The places that a label tries, in ems from its ideal one, the nearest first. */
const SHIFTS = Array.from({ length: 21 * 21 }, (_, at) => ({ x: at % 21 - 10, y: 0.7 * (Math.floor(at / 21) - 10) }))
  .sort((a, b) => Math.hypot(a.x, a.y) - Math.hypot(b.x, b.y));

/** @type {(from: number, to: number, sent: number, label: string) => string} */
const messageKey = (from, to, sent, label) => `${from} ${to} ${sent} ${label}`;

/** @param {Player} player @param {Scene} scene */
function drawMessages(player, scene) {
  const { panel, links, plan, nodes, delay, hasClock } = scene;
  const { messages, step, world } = player.frame;
  const isMoving = !!player.playback?.isTimed;
  const isStage = isOnStage();
  const since = player.since;
  const former = new Map(player.labelPlaces);
  const taken = nodes.map((node) => grown(node, (isStage ? 1.1 : 0.3) * plan.font));
  const channels = new Set();
  player.labelPlaces.clear();
  if (step?.arrow && !isMoving) drawArrival(step, step.arrow, former, taken, scene);
  if (step && isStage && !isMoving) drawUnreceived(player, step, scene);
  // New messages get the room first, and then those that the step's message has overtaken.
  const rank = (/** @type {Message} */ it) => it.duplicate ? 3 : it.sent > since ? 0 : it.to === step?.process ? 1 : 2;
  const order = [...messages.entries()].sort(([, a], [, b]) => rank(a) - rank(b) || b.sent - a.sent);
  for (const [index, message] of order.filter(([, { from, to }]) => Math.max(from, to) < nodes.length)) {
    const from = nodes[message.from];
    const to = nodes[message.to];
    const channel = `${message.from} ${message.to}`;
    if (message.duplicate && (isMoving || player.followsNarration || channels.has(channel))) continue;
    const style = message.duplicate ? "duplicate" : player.separates(message.from, message.to) ? "blocked" : "";
    const age = message.sent > since || isMoving ? "new" : "old";
    const isQuiet = player.isBackground(message.label);
    const isCrowded = player.followsNarration && player.labelPlaces.size >= (age === "new" ? 2 : 1) * LABELS_MAX;
    const pill = button(
      { class: `message ${style} ${age}`, title: describeMessage(message) },
      () => messageMenu(player, index),
      ...labelParts(`${message.duplicate ? "↻ " : ""}${message.label}`),
      !isMoving && html("span", { class: "receiver" }, ` → p${message.to}`),
    );
    panel.append(pill);
    const key = messageKey(message.from, message.to, message.sent, message.label);
    const middle = midway(from, to, plan);
    const box = !isMoving && !isQuiet && !isCrowded && freeBox(pill, former.get(key) ?? middle, taken, plan);
    const [start, via, end] = route(from, box || middle, to, plan);
    const hasLine = box || !isQuiet && !isCrowded && !channels.has(channel);
    const line = hasLine && bentArrow(start, via, end, `${style} ${age}`, plan);
    if (line) links.append(line);
    if (!isQuiet) channels.add(channel);
    if (!box) {
      if (isQuiet || !isMoving) fill(pill, [], { class: `message dot ${style}` });
      const share = (/** @type {number} */ time) => hasClock && world ? progress(time, world.flights[index]) : 0.5;
      player.animations.push((time) => placed(pill, along(start, via, end, Math.min(share(time), style ? 0.5 : 1))));
      continue;
    }
    taken.push(box);
    player.labelPlaces.set(key, box);
    placed(pill, box);
    if (delay && message.sent === player.at) {
      /** @type {KeyframeAnimationOptions} */
      const timing = { duration: delay, delay: step?.arrow ? delay : 0, easing: "ease-out", fill: "backwards" };
      pill.animate([{ ...offsets(start), opacity: 0 }, { opacity: 1, offset: 0.2 }, offsets(box)], timing);
      if (line) line.animate({ opacity: 0, offset: 0 }, timing);
    }
  }
}

/**
 * Draws the message that the step delivers or loses. On the stage it stays, so that the picture shows what happened.
 * @param {Step} step @param {number[]} ends @param {Map<string, Point>} former @param {Box[]} taken
 * @param {Scene} scene
 */
function drawArrival(step, [sender, receiver, sent], former, taken, { panel, links, plan, nodes, delay }) {
  const from = nodes[sender];
  const to = nodes[receiver];
  const isLost = step.process === null;
  const stays = isOnStage();
  if (!from || !to || !stays && (!delay || isLost)) return;
  const style = isLost ? "lost" : step.kind === "lie" ? "arrived lie" : "arrived";
  const pill = panel.appendChild(html("span", { class: `message ${style}` }, ...labelParts(step.label)));
  const middle = midway(from, to, plan);
  const origin = former.get(messageKey(sender, receiver, sent, step.label));
  if (!stays) {
    pill.animate([origin ?? middle, to].map(offsets), delay).onfinish = () => pill.remove();
    return;
  }
  const ideal = isLost ? origin ?? middle : between(middle, border(to, middle, 0), 0.25);
  const box = freeBox(pill, ideal, taken, plan) ?? { ...middle, width: 0, height: 0 };
  const [start, via, end] = route(from, box, to, plan);
  taken.push(box);
  placed(pill, box);
  links.append(bentArrow(start, via, isLost ? between(border(box, end, 0), end, 0.4) : end, style, plan));
  if (delay) pill.animate([origin ?? start, box].map(offsets), { duration: delay, easing: "ease-in-out" });
}

/**
 * Draws what the step sends to processes that will never receive it, which a system does not keep in flight.
 * @param {Player} player @param {Step} step @param {Scene} scene
 */
function drawUnreceived({ frame, at }, { process, receivers }, { links, plan, nodes }) {
  if (process === null) return;
  for (const id of new Set(receivers)) {
    const isGone = ["stopped", "Byzantine"].includes(frame.processes[id]?.status);
    if (!isGone || frame.messages.some(({ to, sent }) => to === id && sent === at)) continue;
    const [start, via, end] = route(nodes[process], midway(nodes[process], nodes[id], plan), nodes[id], plan);
    const style = frame.processes[id].status === "stopped" ? "lost" : "new";
    links.append(bentArrow(start, via, style === "lost" ? between(via, end, 0.6) : end, style, plan));
  }
}

/** Splits `NAME(FIELDS)`, because only the stage has room for the fields. @param {string} label */
function labelParts(label) {
  const [, name = label, fields] = label.match(/^([^(]+)\((.*)\)$/) ?? [];
  if (!isOnStage()) return [shortened(name, 18)];
  return [html("b", {}, shortened(name, 28)), fields && html("small", {}, shortened(fields, 44))];
}

/** @type {(box: Box, margin: number) => Box} */
const grown = (box, margin) => ({ ...box, width: box.width + 2 * margin, height: box.height + 2 * margin });

/** Returns the middle of a link, beside that of the opposite one. @param {Box} from @param {Box} to @param {Plan} plan */
function midway(from, to, { font, width, height }) {
  const center = { x: width / 2, y: height / 2 };
  if (from === to) return between(border(from, center, 0), center, 0.4);
  const middle = between(border(from, to, 0), border(to, from, 0), 0.5);
  const shift = (isOnStage() ? 1.6 : 0.6) * font / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: middle.x - shift * (to.y - from.y), y: middle.y + shift * (to.x - from.x) };
}

/** @type {(from: Box, via: Point, to: Box, plan: Plan) => Point[]} */
const route = (from, via, to, { font }) => [border(from, via, 0.2 * font), via, border(to, via, 0.3 * font)];

/** @type {(start: Point, via: Point, end: Point, share: number) => Point} */
const along = (start, via, end, share) =>
  share < 0.5 ? between(start, via, 2 * share) : between(via, end, 2 * share - 1);

/** @param {Point} start @param {Point} via @param {Point} end @param {string} style @param {Plan} plan */
function bentArrow(start, via, end, style, { font }) {
  const element = arrow(via, end, style, font / 11);
  element.append(svg("line", { x1: start.x, y1: start.y, x2: via.x, y2: via.y }));
  return element;
}

/** Finds room for a label. @param {HTMLElement} label @param {Point} ideal @param {Box[]} taken @param {Plan} plan */
function freeBox(label, ideal, taken, plan) {
  const width = label.offsetWidth + 2;
  const height = label.offsetHeight + 2;
  /** @type {(box: Box) => boolean} */
  const isFree = ({ x, y }) =>
    2 * Math.min(x, plan.width - x) >= width && 2 * Math.min(y, plan.height - y) >= height &&
    taken.every((it) => 2 * Math.abs(x - it.x) >= width + it.width || 2 * Math.abs(y - it.y) >= height + it.height);
  return SHIFTS.map(({ x, y }) => ({ x: ideal.x + x * plan.font, y: ideal.y + y * plan.font, width, height }))
    .find(isFree);
}

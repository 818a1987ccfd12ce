// Draws the processes on a circle, and offers their steps and those of the messages between them.

/**
 * @typedef {Point & {width: number, height: number}} Box
 * @typedef {{font: number, boxes: Box[], width: number, height: number, axis: number[]}} Plan the font size, the box of
 *   each process, the area for processes and messages, and the ends of the time axis
 */

/** @type {(frame: Frame, from: number, to: number) => boolean} */
const isBlocked = ({ world }, from, to) => !!world?.blocked.some((link) => link[0] === from && link[1] === to);

/** @type {(time: number, span: number[]) => number} */
const progress = (time, [start, end]) => end > start ? Math.max(0, Math.min(1, (time - start) / (end - start))) : 1;

/** The duration of a step's animation at normal speed, in milliseconds. */
const STEP_DURATION = 900;

const isMotionWanted = () => !matchMedia("(prefers-reduced-motion)").matches;

/** @param {Player} player @param {boolean} isAnimated @param {number} [milliseconds] */
function drawNetwork(player, isAnimated, milliseconds = STEP_DURATION / player.speed) {
  const { step, world, messages } = player.frame;
  const panel = byId("network");
  const receiver = step?.arrow && document.getElementById(`process-${step.process}`);
  const isMoving = !!player.playback?.isTimed;
  const hasClock = !!world && (isMoving || player.isPlayground);
  const links = svg("svg", { width: panel.clientWidth, height: panel.clientHeight, "aria-hidden": "true" });
  const isStage = panel.classList.toggle("stage", isOnStage());
  const plan = isStage ? planStage(player) : planCircle(player.processes.length, panel);
  const nodes = plan.boxes.slice(0, player.processes.length);
  panel.style.fontSize = `${plan.font}px`;
  panel.inert = false;
  player.animations = [(time) => byId("clock").textContent = hasClock ? duration(time) : ""];
  fill(panel, [links, isStage && drawTimeline(player, plan.axis), isStage && drawSharedRing(player)]);
  links.append(...cutLinks(player, nodes, plan.font));
  for (const [id, box] of nodes.entries()) {
    const node = panel.appendChild(placed(processButton(player, id, hasClock), box));
    if (isStage) extendToCard(player, id, node, box);
    if (isStage && hasClock) links.append(...timerRings(player, id, box, plan.font));
  }
  const delay = isAnimated && !isMoving && isMotionWanted() ? milliseconds / 2 : 0;
  drawMessages(player, { panel, links, plan, nodes, delay, hasClock });
  if (delay && receiver) {
    // The receiver keeps its former look until the message has reached it.
    receiver.removeAttribute("id");
    receiver.inert = true;
    panel.appendChild(receiver).animate({}, delay).onfinish = () => receiver.remove();
  }
  byId("show-messages").textContent = `${messages.length} in flight`;
  byId("heal").hidden = !player.sides.some(Boolean);
}

/** Crosses out the links that a partition blocks. @param {Player} player @param {Box[]} nodes @param {number} font */
function cutLinks(player, nodes, font) {
  return nodes.flatMap((from, id) =>
    nodes.filter((_, other) => player.separates(id, other)).map((to) => {
      const start = border(from, to, 0);
      return arrow(start, between(start, border(to, from, 0), 0.5), "lost partition", font / 11);
    })
  );
}

/** Arranges small processes on a circle. @param {number} count @param {HTMLElement} panel @returns {Plan} */
function planCircle(count, { clientWidth: width, clientHeight: height }) {
  const angles = Array.from({ length: count }, (_, id) => 2 * Math.PI * id / count);
  const depth = 1 - Math.min(...angles.map(Math.cos)) || 1;
  const boxes = angles.map((angle) => ({
    x: width / 2 + (width / 2 - 56) * Math.sin(angle),
    y: 34 + (height - 96) * (1 - Math.cos(angle)) / depth,
    width: 78,
    height: 50,
  }));
  return { font: 11, boxes, width, height, axis: [] };
}

/** @param {Point} point */
const offsets = ({ x, y }) => ({ left: `${x}px`, top: `${y}px` });

/** @param {HTMLElement} element @param {Point} point */
function placed(element, point) {
  Object.assign(element.style, offsets(point));
  return element;
}

/**
 * Returns the point at which the line from the center of a box to a target leaves the box and its margin.
 * @param {Box} box @param {Point} target @param {number} margin
 */
function border(box, target, margin) {
  const horizontal = (box.width / 2 + margin) / Math.abs(target.x - box.x);
  const vertical = (box.height / 2 + margin) / Math.abs(target.y - box.y);
  return between(box, target, Math.min(horizontal, vertical, 1));
}

/** @param {Player} player @param {number} id @param {boolean} hasClock */
function processButton(player, id, hasClock) {
  const process = player.frame.processes[id];
  const isCurrent = player.frame.step?.process === id && !player.playback?.isTimed;
  const flags = `${isCurrent ? "current" : ""} ${player.sides[id] ? `isolated side-${player.sides[id]}` : ""}`;
  const status = process.status !== "up" && process.status;
  const role = isOnStage()
    ? [process.picture?.role, status].filter(Boolean).join(", ")
    : status || process.picture?.role;
  return button(
    { id: `process-${id}`, class: `node ${roleColor(process)} ${process.status} ${flags}` },
    () => processMenu(player, id),
    html("span", { class: "name" }, html("b", {}, `p${id}`), role),
    (hasClock || isOnStage()) && html("span", { class: "timers" }, ...countdowns(player, id, hasClock)),
  );
}

/** Returns the two most interesting timers of a process. @param {Player} player @param {number} id */
function shownTimers(player, id) {
  const timers = player.frame.world?.timers.filter(([process]) => process === id) ?? [];
  timers.sort((a, b) => +player.isBackground(a[1]) - +player.isBackground(b[1]) || a[1].localeCompare(b[1]));
  // The stage has a periodic timer only for a process that has no other.
  const count = isOnStage() ? timers.filter(([, name]) => !player.isBackground(name)).length : 2;
  return timers.slice(0, Math.max(1, Math.min(count, 2)));
}

/** Returns a bar for each timer. @param {Player} player @param {number} id @param {boolean} hasClock */
function countdowns(player, id, hasClock) {
  return shownTimers(player, id).map(([, label, set, due], index) => {
    const name = label.split("(")[0];
    const bar = html("span", { class: `timer timer-${index}`, title: `The timer ${label} is set.` });
    // Without a clock, a timer may fire at any moment.
    if (!hasClock) return fill(bar, [`${shortened(name, 14)} timer`]);
    player.animations.push((time) => {
      bar.textContent = `${shortened(name || "Timer", isOnStage() ? 14 : 10)} ${duration(Math.max(0, due - time))}`;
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

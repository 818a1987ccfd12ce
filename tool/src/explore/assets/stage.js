// The stage: the network as one large picture, with the facts of each process inside it and its timers around it.

/** The widths that a process may have, in ems. */
const CARD_WIDTHS = [11, 14, 17, 20, 24, 28];
/** The room for labels between two processes that are side by side, or one above the other, in ems. */
const GAP = { x: 12, y: 6 };
/** The room for timers and events around a process, in ems. */
const MARGIN = 1.1;
/** The height of an interval on the time axis, in ems. */
const INTERVAL_HEIGHT = 1.35;
/** The width of the ring beside the processes, in ems. */
const RING_WIDTH = 11;
/** The smallest font size in pixels. Below it, the processes move closer together instead. */
const FONT_MIN = 9;
/** The number of entries of a numbered log that a process shows. */
const ENTRIES_MAX = 5;
/** Outside a lesson, the number of recent states that the arrangement must fit, so that it seldom changes. */
const PLANNED_MAX = 20;
/** The time in which the steps between two sentences are shown, in milliseconds. */
const REPLAY_DURATION = 4000;

/** The network shows the facts of the processes whenever their table is hidden. */
const isOnStage = () => getComputedStyle(byId("processes-panel")).display === "none";

/** Returns the arrangement that has the largest text, and fits every sentence of a lesson. @param {Player} player */
function planStage(player) {
  const { clientWidth: width, clientHeight: height } = byId("network");
  const key = `${width} ${height} ${player.isInLesson || player.page.path.slice(0, player.at + 1)}`;
  const known = player.plans.get(key);
  if (known) return known;
  const recent = Array.from({ length: PLANNED_MAX }, (_, age) => player.at - age);
  const steps = player.isInLesson ? [...player.narrated, player.at] : recent;
  const views = steps.filter((at) => player.frames[at]).map((at) => player.viewAt(at));
  const timelines = views.map(intervals);
  const times = timelines.flat().flatMap(({ interval }) => [interval[1], interval[2]]);
  const timelineHeight = INTERVAL_HEIGHT * Math.max(...timelines.map((it) => it.length));
  const reserved = { x: views.some((view) => sharedRing(view).length) ? RING_WIDTH : 0, y: timelineHeight };
  const plans = measureCards(views).map((sizes) => largestPlan(sizes, width, height, reserved));
  // Wider processes wrap fewer lines, which is worth a slightly smaller font.
  const merit = (/** @type {Plan} */ { font, boxes }) => font * (boxes[0].width / font) ** 0.2;
  const best = plans.reduce((best, plan) => merit(plan) > merit(best) ? plan : best);
  const plan = { ...best, axis: [Math.min(...times), Math.max(...times)] };
  player.plans.clear();
  player.plans.set(key, plan);
  return plan;
}

/** Returns the size of each process in ems, for each width that its facts fit. @param {Player[]} views */
function measureCards(views) {
  const font = 20;
  const cards = views.flatMap((view) =>
    view.processes.map((_, id) => {
      const node = processButton(view, id, false);
      node.querySelector(".timers")?.remove();
      node.append(drawFacts(view, id));
      return { id, node };
    })
  );
  const panel = fill(byId("network"), cards.map(({ node }) => node));
  panel.style.fontSize = `${font}px`;
  return CARD_WIDTHS.flatMap((width) => {
    for (const { node } of cards) node.style.width = `${width}em`;
    if (width !== CARD_WIDTHS.at(-1) && cards.some(({ node }) => node.scrollWidth > node.clientWidth)) return [];
    /** @type {{width: number, height: number}[]} */
    const sizes = [];
    for (const { id, node } of cards) {
      sizes[id] = { width, height: Math.max(sizes[id]?.height ?? 0, node.offsetHeight / font) };
    }
    return [sizes];
  });
}

/**
 * Arranges processes of these sizes along the edge of the stage, with the largest font that leaves room for messages.
 * @param {{width: number, height: number}[]} sizes @param {number} fullWidth @param {number} fullHeight
 * @param {Point} reserved the ems at the right and at the bottom that must stay free @returns {Plan}
 */
function largestPlan(sizes, fullWidth, fullHeight, reserved) {
  const anchors = ringAnchors(sizes.length);
  for (let font = Math.max(FONT_MIN, Math.floor(Math.min(fullWidth / 40, fullHeight / 20)));; font--) {
    const width = fullWidth - reserved.x * font;
    const height = fullHeight - reserved.y * font;
    const boxes = sizes.map((size, id) => {
      const box = { width: size.width * font, height: size.height * font };
      const first = { x: box.width / 2 + MARGIN * font, y: box.height / 2 + MARGIN * font };
      const x = first.x + anchors[id].x * (width - 2 * first.x);
      return { ...box, x, y: first.y + anchors[id].y * (height - 2 * first.y) };
    });
    /** @type {(a: Box, b: Box) => boolean} */
    const areApart = (a, b) => {
      const horizontal = Math.max(0, Math.abs(a.x - b.x) - (a.width + b.width) / 2);
      const vertical = Math.max(0, Math.abs(a.y - b.y) - (a.height + b.height) / 2);
      return a === b || horizontal / GAP.x + vertical / GAP.y >= font;
    };
    const fits = boxes.every((a) => a.height + 2 * MARGIN * font <= height && boxes.every((b) => areApart(a, b)));
    if (fits || font <= FONT_MIN) return { font, boxes, width, height, axis: [] };
  }
}

/** Returns points that run clockwise around the unit square, and touch all its sides. @param {number} count */
function ringAnchors(count) {
  const angles = Array.from({ length: count }, (_, id) => Math.PI * (2 * id - (count % 2 ? 0 : 1)) / count);
  /** @type {(values: number[]) => number[]} */
  const stretched = (values) => {
    const least = Math.min(...values);
    const range = Math.max(...values) - least;
    return values.map((value) => range < 0.01 ? 0.5 : (value - least) / range);
  };
  const xs = stretched(angles.map(Math.sin));
  return stretched(angles.map((angle) => -Math.cos(angle))).map((y, id) => ({ x: xs[id], y }));
}

/** Returns the picture of a process, without the shared blocks. @param {Player} player @param {number} id */
function drawFacts(player, id) {
  const indices = visibleIndices(player.processes.flatMap((it) => it.picture?.blocks ?? []), ENTRIES_MAX);
  return drawBlocks(player, id, (block) => block.interval || block.ring ? null : drawBlock(block, [], indices));
}

/** @param {Player} player @param {number} id @param {HTMLElement} node @param {Box} box */
function extendToCard(player, id, node, box) {
  const { step } = player.frame;
  Object.assign(node.style, { width: `${box.width}px`, minHeight: `${box.height}px` });
  node.append(drawFacts(player, id));
  if (step?.process !== id || step.arrow || player.playback?.isTimed) return;
  /** @type {Record<string, string>} */
  const events = {
    request: step.label,
    timeout: step.label === "()" ? "timeout" : `timeout: ${step.label}`,
    crash: "crashes",
    stop: "crashes",
    recover: "restarts",
    corrupt: "turns Byzantine",
  };
  const text = events[step.kind] ?? `${step.kind} ${step.label}`;
  node.append(html("span", { class: `event ${step.kind}`, title: text }, text));
}

/**
 * Returns an outline for each timer of a process, which shrinks until the timer fires.
 * @param {Player} player @param {number} id @param {Box} box @param {number} font
 */
function timerRings(player, id, box, font) {
  return shownTimers(player, id).map(([, , set, due], index) => {
    const margin = (0.3 + 0.28 * index) * font;
    const { x, y, width, height } = grown(box, margin);
    const area = { x: x - width / 2, y: y - height / 2, width, height, rx: 0.6 * font + margin };
    const ring = svg("rect", { ...area, class: `timer-ring timer-${index}`, pathLength: 1 });
    player.animations.push((time) => ring.style.strokeDasharray = `${1 - progress(time, [set, due])} 1`);
    return ring;
  });
}

/** @param {Player} player */
function intervals({ processes }) {
  return processes.flatMap((process, id) =>
    process.picture?.blocks.flatMap(({ interval }) => interval ? [{ id, interval }] : []) ?? []
  );
}

/** Draws the intervals of all processes on one axis, for comparison. @param {Player} player @param {number[]} axis */
function drawTimeline(player, axis) {
  const all = intervals(player);
  // A step between two sentences may have intervals that the plan does not.
  const times = [...axis.filter(Number.isFinite), ...all.flatMap(({ interval }) => [interval[1], interval[2]])];
  const ends = [Math.min(...times), Math.max(...times)];
  const rows = all.map(({ id, interval: [name, from, to] }) => drawInterval([`p${id}: ${name}`, from, to], ends));
  return html("div", { class: "timeline" }, ...rows);
}

/** Merges the rings of all processes: a new point follows its predecessor in its own ring. @param {Player} player */
function sharedRing({ processes }) {
  /** @type {[string, boolean][]} */
  const points = [];
  for (const { ring = [] } of processes.flatMap((process) => process.picture?.blocks ?? [])) {
    let place = -1;
    for (const [name, isHighlighted] of ring) {
      const known = points.findIndex(([other]) => other === name);
      place = known < 0 ? place + 1 : known;
      if (known < 0) points.splice(place, 0, [name, isHighlighted]);
      else points[known][1] ||= isHighlighted;
    }
  }
  return points;
}

/** @param {Player} player */
function drawSharedRing(player) {
  const points = sharedRing(player);
  return points.length > 0 && html("div", { class: "shared-ring" }, drawRing(points), html("small", {}, "clockwise ↻"));
}

/**
 * Shows the steps since `first` on the stage in quick succession. The rest of the page is already at the last one, so
 * the next press need not wait, and any redraw ends the replay.
 * @param {Player} player @param {number} first
 */
async function replay(player, first) {
  const steps = Array.from({ length: player.at - first - 1 }, (_, offset) => first + 1 + offset)
    .filter((at) => player.frames[at] && !player.isRoutine(at));
  const milliseconds = Math.min(STEP_DURATION, REPLAY_DURATION / steps.length) / player.speed;
  const drawing = player.drawings;
  for (const at of steps) {
    const view = player.viewAt(at);
    drawNetwork(view, true, milliseconds);
    view.animate();
    // The menus would offer the steps of another state.
    byId("network").inert = true;
    await sleep(milliseconds);
    if (player.drawings !== drawing) return;
  }
  drawNetwork(player, true);
  player.animate();
}

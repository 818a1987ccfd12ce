// Draws the picture of each process from its building blocks.

/** @param {Player} player */
function drawProcesses(player) {
  const { processes, frame: { step, environment } } = player;
  if (!processes.length) {
    fill(byId("processes"), [
      html("div", { class: "blocks" }, ...stateLines(environment, player.previous.environment)),
    ]);
    return;
  }
  const blocks = processes.flatMap((process) => process.picture?.blocks ?? []);
  const times = blocks.flatMap(({ interval }) => interval ? [interval[1], interval[2]] : []);
  const axis = [Math.min(...times), Math.max(...times)];
  const panel = byId("processes");
  const room = Math.max(2, Math.floor((panel.clientWidth / parseFloat(getComputedStyle(panel).fontSize) - 13) / 5.4));
  const indices = visibleIndices(blocks, room);
  const rows = processes.map((process, id) => {
    const status = process.status !== "up" && html("span", { class: "bad" }, process.status);
    return html(
      "article",
      { class: `${process.status} ${step?.process === id ? "current" : ""}` },
      html("h3", { class: roleColor(process) }, html("b", {}, `p${id} `), process.picture?.role, " ", status),
      drawBlocks(player, id, (block) => drawBlock(block, axis, indices)),
    );
  });
  fill(panel, rows);
  const row = rows[step?.process ?? 0];
  if (!row || player.playback?.isTimed) return;
  const bottom = row.offsetTop + row.offsetHeight - panel.clientHeight;
  panel.scrollTop = Math.min(row.offsetTop, Math.max(panel.scrollTop, bottom));
}

/**
 * Returns the picture and the last indications of a process, and marks what has changed.
 * @param {Player} player @param {number} id @param {(block: Block) => Element | null} draw
 */
function drawBlocks(player, id, draw) {
  const process = player.frame.processes[id];
  const before = player.previous.processes[id];
  const old = before.picture?.blocks.map((block) => JSON.stringify(block)) ?? [];
  const parts = process.picture?.blocks.map((block) => {
    const element = draw(block);
    element?.classList.toggle("changed", !old.includes(JSON.stringify(block)));
    return element;
  });
  const results = process.results.slice(player.isPlayground && player.processes.length > 3 ? -1 : isOnStage() ? -2 : -3)
    .map(([at, text]) =>
      html("span", { class: `result ${at > player.since ? "changed" : ""}` }, `⇒ ${shortened(text, 90)}`)
    );
  const hasLines = !parts || !parts.length && !player.isPlayground || process.status === "panicked";
  return html("div", { class: "blocks" }, ...hasLines ? stateLines(process.lines, before.lines) : parts, ...results);
}

/** @param {string[]} lines @param {string[]} before */
function stateLines(lines, before) {
  const old = new Set(before);
  return lines.map((line) => html("code", { class: old.has(line) ? "line" : "line changed" }, line));
}

/** @param {Block} block @param {number[]} axis @param {number[]} indices @returns {Element} */
function drawBlock({ badge, cut, row, log, table, ring, interval }, axis, indices) {
  if (row) return html("span", { title: row[1] }, html("small", {}, `${row[0]} `), shortened(row[1], 120));
  if (log) return log[3] === null ? drawLog(log) : drawNumberedLog(log, indices);
  if (table) return drawTable(...table);
  if (ring) return drawRing(ring);
  if (interval) return drawInterval(interval, axis);
  return html("span", { class: "badge" }, badge ?? cut);
}

/** @param {Log} log */
function drawLog([name, cells, markers]) {
  const parts = [html("small", {}, name)];
  for (let index = 0; index <= cells.length; index++) {
    const here = markers.filter(([, after]) => Math.min(after, cells.length) === index).map(([text]) => text);
    if (here.length) parts.push(html("span", { class: "marker" }, html("small", {}, here.join(", "))));
    if (index === cells.length) break;
    const [text, number] = cells[index];
    parts.push(html("span", { class: `cell ${color(number)}`, title: text }, shortened(text, 24)));
  }
  if (!cells.length) parts.push(html("span", { class: "cell empty", title: "empty" }));
  return html("div", { class: markers.length ? "log marked" : "log" }, ...parts);
}

/** Returns the indices that all numbered logs show: the last that fit. @param {Block[]} blocks @param {number} room */
function visibleIndices(blocks, room) {
  const spans = blocks.flatMap(({ log }) => log && log[3] !== null ? [log[3], log[3] + log[1].length] : []);
  const end = Math.max(...spans);
  const first = Math.max(Math.min(...spans), end - room);
  return Array.from({ length: Math.max(1, end - first) }, (_, offset) => first + offset);
}

/** @param {Log} log @param {number[]} indices */
function drawNumberedLog([name, cells, markers, first], indices) {
  const skipped = indices[0] - (first ?? 0);
  /** @type {Log[1]} */
  const shown = indices.map((_, at) => cells[skipped + at] ?? [skipped + at < 0 ? "snapshot" : "", 0]);
  const element = drawLog([name, shown, markers.map(([text, after]) => [text, Math.max(0, after - skipped)]), null]);
  element.classList.add("numbered");
  element.querySelectorAll(".cell").forEach((cell, at) => {
    cell.setAttribute("data-index", String(indices[at]));
    cell.classList.toggle("empty", !cells[skipped + at]);
  });
  return element;
}

/** @param {string[]} headings @param {string[][]} rows */
function drawTable(headings, rows) {
  /** @type {(tag: string, cells: string[]) => HTMLElement} */
  const line = (tag, cells) => html("tr", {}, ...cells.map((text) => html(tag, { title: text }, shortened(text, 60))));
  return html("table", {}, line("th", headings), ...rows.map((row) => line("td", row)));
}

/** @param {[string, boolean][]} points */
function drawRing(points) {
  const radius = Math.max(25, 5 * points.length);
  const middle = radius + 13;
  const dots = points.flatMap(([name, isHighlighted], index) => {
    const angle = 2 * Math.PI * index / points.length;
    const [x, y] = [middle + radius * Math.sin(angle), middle - radius * Math.cos(angle)];
    const dot = svg("circle", { cx: x, cy: y, r: 12, class: color(isHighlighted ? 2 : 0) });
    return [dot, svg("text", { x, y: y + 4 }, name)];
  });
  const attributes = { class: "ring", width: `${middle / 6.5}em`, viewBox: `0 0 ${2 * middle} ${2 * middle}` };
  return svg("svg", attributes, svg("circle", { cx: middle, cy: middle, r: radius }), ...dots);
}

/** @param {[string, number, number]} interval @param {number[]} axis */
function drawInterval([name, from, to], [start, end]) {
  const bar = html("span", {});
  bar.style.left = `${100 * (from - start) / (end - start || 1)}%`;
  bar.style.width = `${100 * (to - from) / (end - start || 1)}%`;
  const power = [0, 1, 2, 3].find((power) => end * 1000 ** power >= 1) ?? 0;
  const bounds = [...new Set([from, to])].map((time) => Number((time * 1000 ** power).toFixed(3)));
  const text = html("span", {}, `${bounds.join(" to ")} ${["s", "ms", "µs", "ns"][power]}`);
  return html("div", { class: "interval" }, html("small", {}, name), html("span", { class: "axis" }, bar), text);
}

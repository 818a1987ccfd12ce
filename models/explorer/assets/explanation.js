// Explains a solved puzzle: the faulty lines, and what the real algorithm does with the same moves.

/**
 * @typedef {[string, string][]} Effects
 * @typedef {{path: string, lines: [string, string][]}} FaultyCode
 * @typedef {{step: number, faulty: Effects, real: Effects}} Difference
 * @typedef {{text: string, excerpt: FaultyCode, difference: Difference | null}} Explanation
 */

/** @param {Game} game */
function drawExplanation(game) {
  const { explanation } = game.position;
  byId("explanation").hidden = !explanation;
  if (!explanation) return;
  const { text, excerpt, difference } = explanation;
  const hasBug = excerpt.lines.some(([sign]) => sign !== " ");
  const code = hasBug
    ? sideBySide(codeLines(excerpt, "+"), codeLines(excerpt, "-"))
    : html("div", {}, codeLines(excerpt, " "));
  fill(byId("explanation"), [
    html("h2", {}, hasBug ? "Why the real algorithm withstands your moves" : "No bug, but a limit of the algorithm"),
    html("p", {}, text),
    html("h3", {}, hasBug ? "The bug, in " : "Where it shows, in ", html("code", {}, excerpt.path)),
    code,
    ...difference ? comparison(game, difference) : [],
  ]);
}

/**
 * Returns the lines with this sign, marked, among those that both versions have.
 * @param {FaultyCode} excerpt @param {string} sign
 */
function codeLines({ lines }, sign) {
  const shown = lines.filter(([its]) => its === sign || its === " ");
  if (!shown.some(([its]) => its === sign)) {
    shown.splice(lines.findIndex(([its]) => its !== " "), 0, [sign, "(this code is missing)"]);
  }
  return html("pre", {}, ...shown.map(([its, line]) => html(its === " " ? "span" : "mark", {}, `${line}\n`)));
}

/** @param {Game} game @param {Difference} difference */
function comparison(game, { step, faulty, real }) {
  /** @type {(effects: Effects) => HTMLElement} */
  const list = (effects) =>
    html("pre", {}, effects.map(([kind, text]) => `${kind}: ${text}`).join("\n") || "(none of these effects)");
  const heading = `With your moves, the real algorithm first reacts differently in step ${step}: `;
  return [html("h3", {}, heading, describeStep(game, step)), sideBySide(list(faulty), list(real))];
}

/** @param {Game} game @param {number} number */
function describeStep(game, number) {
  const { step } = game.frames[number];
  return step?.arrow ? `p${step.arrow[1]} receives ${step.label}` : `${step?.label} at p${step?.process}`;
}

/** @param {HTMLElement} faulty @param {HTMLElement} real */
function sideBySide(faulty, real) {
  return html(
    "div",
    { class: "versions" },
    html("div", { class: "faulty" }, html("small", {}, "This puzzle"), faulty),
    html("div", { class: "real" }, html("small", {}, "The real algorithm"), real),
  );
}

// Remembers the solved puzzles in the browser, and marks their cards.
"use strict";

/** @typedef {{moves: number, par: number, hinted: boolean}} Solution */

/** @param {string} name */
const storageKey = (name) => `synod-puzzle-${name}`;

/** Returns the best solution of a puzzle so far. @param {string} name @returns {Solution | null} */
function bestSolution(name) {
  try {
    const solution = JSON.parse(localStorage.getItem(storageKey(name)) ?? "null");
    return Number.isInteger(solution?.moves) ? solution : null;
  } catch {
    // The browser forbids storage, or the entry is damaged.
    return null;
  }
}

/**
 * Keeps a solution if it is the best: one without hints is better, and then a shorter one.
 * Returns `false` if the browser forbids storage.
 * @param {string} name @param {Solution} solution
 */
function rememberSolution(name, solution) {
  const best = bestSolution(name);
  const isBetter = !best || (best.hinted === solution.hinted ? solution.moves < best.moves : best.hinted);
  try {
    if (isBetter) localStorage.setItem(storageKey(name), JSON.stringify(solution));
    return true;
  } catch {
    return false;
  }
}

/** @param {Solution} solution */
const describeSolution = ({ moves, par, hinted }) =>
  `Solved in ${counted(moves, "move")}${hinted ? " with hints" : ""} (par ${par})`;

function markSolvedPuzzles() {
  const cards = document.querySelectorAll("[data-puzzle]");
  for (const card of cards) {
    const solution = bestSolution(card.getAttribute("data-puzzle") ?? "");
    card.querySelector(".good")?.remove();
    card.classList.toggle("solved", !!solution);
    if (solution) card.append(html("small", { class: "good" }, `✓ ${describeSolution(solution)}`));
  }
  const solved = document.querySelectorAll("[data-puzzle].solved").length;
  byId("solved-count").textContent = solved ? `You have solved ${solved} of ${cards.length}.` : "";
}

if (byId("solved-count")) {
  markSolvedPuzzles();
  // Going back may restore the page as it was before a puzzle was solved.
  addEventListener("pageshow", markSolvedPuzzles);
}

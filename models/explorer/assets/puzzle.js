// Plays a puzzle: requests the position after each move, and says how the game stands.

/**
 * @typedef {{frames: Frame[], opening: number, captions: [string, string][], moves: number[], hint: number | null,
 *   remaining: number | null, last_winnable: number, explanation: Explanation | null}} Position
 */

/** @param {string} name @param {number[]} moves @returns {Promise<Position>} */
const requestPosition = async (name, moves) =>
  JSON.parse(await request([`/puzzles/${name}/.position`, ...moves].join("/")));

class Game {
  /** @param {string} name @param {number} par @param {number[]} moves @param {Position} position */
  constructor(name, par, moves, position) {
    this.name = name;
    this.par = par;
    this.moves = moves;
    this.position = position;
    this.showsHint = false;
    /** Whether a hint was given since the player last started again. */
    this.wasHinted = false;
    this.isWaiting = false;
    /** Why the last move failed, or was not remembered. */
    this.problem = "";
    this.completeFrames();
  }

  get frames() {
    return this.position.frames;
  }

  get frame() {
    return this.frames[this.frames.length - 1];
  }

  /** The steps that the player may take. */
  get choices() {
    return this.frame.choices?.filter((choice) => this.position.moves.includes(Number(choice.index))) ?? [];
  }

  /** @returns {Solution} */
  get solution() {
    return { moves: this.moves.length, par: this.par, hinted: this.wasHinted };
  }

  /** Returns the puzzle's own words for a request or a timer. @param {Step | Choice} step */
  caption({ kind, text }) {
    if (kind !== "request" && kind !== "timeout") return undefined;
    return this.position.captions.find(([part]) => text.includes(part))?.[1];
  }

  /** Adds the processes that a frame omits because they are unchanged, and the captions. */
  completeFrames() {
    for (const [at, frame] of this.frames.entries()) {
      frame.processes = frame.processes.map((process, id) => process ?? this.frames[at - 1].processes[id]);
      frame.step &&= this.named(frame.step);
    }
  }

  /** Returns a step with the name that its button had, unless it has a message. @param {Step} step */
  named(step) {
    const label = step.arrow ? undefined : this.caption(step) ?? MOVE_NAMES[step.kind];
    // The diagram would write "timer" before a timeout's caption.
    return label ? { ...step, label, kind: step.kind === "timeout" ? "request" : step.kind } : step;
  }

  /** @param {number[]} moves */
  async goTo(moves) {
    // The buttons belong to the old position until the new one is drawn.
    if (this.isWaiting) return;
    this.isWaiting = true;
    try {
      this.enter(moves, await requestPosition(this.name, moves));
    } catch (error) {
      this.problem = error instanceof Error ? error.message : String(error);
    }
    this.isWaiting = false;
    this.draw();
  }

  /** @param {number[]} moves @param {Position} position */
  enter(moves, position) {
    this.moves = moves;
    this.position = position;
    this.showsHint = false;
    this.problem = "";
    this.completeFrames();
    history.replaceState(null, "", server.link([`/puzzles/${this.name}`, ...moves].join("/")));
    // Only a move solves a puzzle. Opening the link to a solution does not.
    if (position.remaining === 0 && !rememberSolution(this.name, this.solution)) {
      this.problem = "This browser does not let the page remember it.";
    }
  }

  restart() {
    this.wasHinted = false;
    this.goTo([]);
  }

  giveHint() {
    this.showsHint = true;
    this.wasHinted = true;
    this.draw();
    /** @type {HTMLElement | null} */ (document.querySelector(".hinted"))?.focus();
  }

  draw() {
    byId("score").textContent = `${counted(this.moves.length, "move")} · par ${this.par}`;
    input("undo").disabled = !this.moves.length;
    input("restart").disabled = !this.moves.length;
    input("give-hint").disabled = this.position.hint === null;
    fill(byId("news"), [...this.news(), this.problem && html("span", { class: "bad" }, ` ${this.problem}`)]);
    drawExplanation(this);
    drawBoard(this);
    drawHistory(this);
  }

  /** @returns {Child[]} */
  news() {
    const { remaining, last_winnable: winnable } = this.position;
    if (remaining === 0) return [html("strong", { class: "good" }, `✓ ${describeSolution(this.solution)}.`)];
    if (remaining === null) {
      return [
        html("strong", { class: "bad" }, "This position can no longer be won. "),
        "The checker has tried every continuation that the puzzle allows. ",
        button(
          { id: "back-to-winnable" },
          () => this.goTo(this.moves.slice(0, winnable)),
          `Undo ${counted(this.moves.length - winnable, "move")}`,
        ),
      ];
    }
    if (this.showsHint) return [`You can win in ${counted(remaining, "more move")}. Begin with the marked one.`];
    if (this.moves.length) return [];
    const best = bestSolution(this.name);
    if (best) return [`✓ ${describeSolution(best)}.`];
    return ["Each button below is a move. ⇒ will mark what a process tells its application."];
  }
}

/** @param {DOMStringMap} data */
async function startPuzzle({ name = "", par, moves: path }) {
  const moves = path ? path.split(" ").map(Number) : [];
  const game = new Game(name, Number(par), moves, await requestPosition(name, moves));
  byId("undo").onclick = () => game.goTo(game.moves.slice(0, -1));
  byId("restart").onclick = () => game.restart();
  byId("give-hint").onclick = () => game.giveHint();
  addEventListener("resize", () => drawHistory(game));
  game.draw();
}

if (byId("puzzle")) startPuzzle(byId("puzzle").dataset).catch((error) => byId("news").textContent = error.message);

// Moves along a run, extends it with steps from the server, and keeps the URL current.

/** The number of earlier states that are loaded with a state, for the diagram. */
const CONTEXT = 100;

class Player {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.query = new URLSearchParams(page.live ? server.query() : location.hash.slice(1));
    /** The states of the run. Those of a long run are loaded on demand. @type {Frame[]} */
    this.frames = [];
    this.store(page.frames, page.path.length - page.frames.length);
    this.at = page.path.length - 1;
    /** The simulated time in microseconds. During playback it is between two events. */
    this.time = 0;
    /** The user's partition of a stateright model, which has no such step. @type {number[]} */
    this.modelSides = [];
    this.check = new Check(this);
    this.problem = "";
    /** Identifies the current playback. @type {{isTimed: boolean} | null} */
    this.playback = null;
    /** Functions that move the drawing to a simulated time. @type {((time: number) => void)[]} */
    this.animations = [];
    /** The number of times that the page has been drawn. */
    this.drawings = 0;
    /** The last arrangement of the stage, by what it was made for. @type {Map<string, Plan>} */
    this.plans = new Map();
    /** The place of each message's label, which it keeps while it is in flight. @type {Map<string, Point>} */
    this.labelPlaces = new Map();
    this.isPressed = false;
    this.lastSaved = 0;
    this.queue = Promise.resolve();
  }

  get frame() {
    return this.frames[this.at];
  }

  /** The step after which a change counts as new: that of the previous sentence, or else the previous step. */
  get since() {
    return (this.followsNarration ? this.narrated.findLast((at) => at < this.at) : null) ?? this.at - 1;
  }

  get previous() {
    return this.frames[this.since] ?? this.frame;
  }

  /** The processes, without the spare ones that have not been added. */
  get processes() {
    const { processes, messages } = this.frame;
    const last = processes.findLastIndex((it, id) =>
      it.picture?.role !== "spare" || messages.some(({ to }) => to === id)
    );
    return processes.slice(0, this.isPlayground ? last + 1 : Infinity);
  }

  get isAtEnd() {
    return this.at === this.page.path.length - 1;
  }

  get isPlayground() {
    return this.page.playback.examples.length > 0;
  }

  get isInLesson() {
    return this.page.path.every((move, at) => at > this.at || this.page.lesson?.[0][at] === move);
  }

  /** Whether Back and Next move by sentences instead of steps. */
  get followsNarration() {
    return this.isInLesson && byId("explorer").classList.contains("is-simple");
  }

  /** The start and the steps that have a sentence, up to where the run leaves its lesson. */
  get narrated() {
    const [moves, texts] = this.page.lesson ?? [[], []];
    const departure = moves.findIndex((move, at) => move !== this.page.path[at]);
    return texts.slice(0, departure < 0 ? Infinity : departure).flatMap((text, at) => text || at === 0 ? [at] : []);
  }

  /** A redraw would replace the element that is being clicked, or outdate an open menu. */
  get isHeld() {
    return this.isPressed || !!document.querySelector("dialog[open]");
  }

  get narration() {
    return this.isInLesson && this.page.lesson?.[1][this.at] || "";
  }

  get speed() {
    return Number(input("speed").value);
  }

  get sides() {
    return this.frame.world?.sides ?? this.frame.processes.map((_, id) => this.modelSides[id] ?? 0);
  }

  get choices() {
    const count = this.processes.length;
    const visible = this.frame.choices?.filter((it) => !this.isPlayground || (it.process ?? 0) < count) ?? [];
    return visible.filter((it) => it.kind === "lose" || !this.separates(it.from, it.process));
  }

  /** Returns a player for drawing another state of the run. @param {number} at @returns {Player} */
  viewAt(at) {
    return Object.assign(Object.create(this), { at, time: this.frames[at].world?.now ?? 0, animations: [] });
  }

  /** @param {number | null} from @param {number | null} to */
  separates(from, to) {
    if (from === null || to === null) return false;
    return this.frame.world ? isBlocked(this.frame, from, to) : (this.sides[from] ?? 0) !== (this.sides[to] ?? 0);
  }

  /** @param {Choice} choice */
  isDuplicate({ messages }) {
    return messages.length > 0 && messages.every((index) => this.frame.messages[index].duplicate);
  }

  /** @param {string} label */
  isBackground(label) {
    return this.page.playback.background.some((start) => label.startsWith(start));
  }

  /** Returns whether a step is periodic traffic without a visible effect. @param {number} at @returns {boolean} */
  isRoutine(at) {
    const [frame, before] = [this.frames[at], this.frames[at - 1]];
    const step = frame?.step;
    if (!step || !before || step.indications.length || this.page.lesson?.[1][at]) return false;
    if (this.page.path[at] === "n" && step.kind === "lose" && this.isRoutine(step.arrow?.[2] ?? 0)) return true;
    const isPeriodic = this.isPlayground ? step.kind === "timeout" : this.page.lesson && step.kind === "tick";
    if (!isPeriodic && !this.isBackground(step.label)) return false;
    const [now, then] = [frame, before].map((it) => JSON.stringify(it.processes[step.process ?? 0].picture));
    /** @type {(message: Message) => boolean} */
    const isQuiet = ({ label, from, to }) =>
      this.isBackground(label) || isBlocked(frame, from, to) || frame.processes[to]?.status !== "up";
    return now === then && frame.messages.every((it) => it.sent < at || isQuiet(it));
  }

  /** Fills in the unchanged processes, which the server omits. @param {Frame[]} frames @param {number} first */
  store(frames, first) {
    for (const [offset, frame] of frames.entries()) {
      frame.processes = frame.processes.map((process, id) => process ?? frames[offset - 1].processes[id]);
      this.frames[first + offset] = frame;
    }
  }

  /** @param {string} path @param {(string | false)[]} parameters */
  address(path, parameters = []) {
    const sizes = this.page.live?.parameters.map(([name, value]) => `${name}=${value}`).join();
    const query = [sizes && `set=${sizes}`, ...parameters].filter(Boolean).join("&");
    return `/${this.page.live?.name}${path}${query && "?"}${query}`;
  }

  /** Runs actions one at a time, and shows their errors. @param {() => unknown} action */
  enqueue(action) {
    return this.queue = this.queue.then(action).then(() => {}, (error) => {
      this.problem = error.message;
      this.pause();
      this.draw();
    });
  }

  /** Pauses for an action of the user. @param {() => unknown} action */
  act(action) {
    this.pause();
    this.enqueue(action);
  }

  /** Makes a move of the user, during which simulated time keeps running. @param {() => unknown} action */
  intervene(action) {
    if (!this.playback?.isTimed) this.pause();
    this.enqueue(action);
  }

  /** @param {number} at */
  seek(at) {
    this.act(() => this.show(at));
  }

  /** @param {Choice} choice */
  choose(choice) {
    // A double click must not apply the index to the next state.
    this.intervene(() => this.choices.includes(choice) && this.take(choice.index));
  }

  /** @param {Move[]} path @param {number} first @param {number} [until] @returns {Promise<Frame[]>} */
  async load(path, first, until) {
    if (!this.frame.world) return [JSON.parse(await request(this.address(`/.frame${pathText(path)}`)))];
    const parameters = [`from=${first}`, until !== undefined && `until=${Math.floor(until)}`];
    return JSON.parse(await request(this.address(`/.frames${pathText(path)}`, parameters)));
  }

  /** @param {number} wanted */
  async show(wanted) {
    const { path, live } = this.page;
    const at = Math.max(0, Math.min(wanted, path.length - 1));
    let first = Math.max(0, at - CONTEXT);
    while (first < at && this.frames[first]) first++;
    if (live && (first < at || !this.frames[at]?.choices)) {
      this.store(await this.load(path.slice(0, at + 1), first), first);
    }
    const isNext = at === this.at + 1;
    // An open menu offers the steps of the state that it was opened in.
    if (at !== this.at && !byId("sides")) dialog("menu").close();
    [this.at, this.problem] = [at, ""];
    this.time = this.frame.world?.now ?? 0;
    this.draw(isNext);
  }

  /** Replaces the rest of the run. @param {Move} move @param {Frame[]} frames the states after it and later events */
  append(move, frames) {
    this.page.path.splice(this.at + 1, Infinity, move, ...frames.slice(1).map(() => "n"));
    this.frames.length = this.at + 1;
    this.store(frames, this.at + 1);
    this.check.wanted = null;
  }

  /** @param {Move} move @param {number} [until] */
  preview(move, until) {
    return this.load([...this.page.path.slice(0, this.at + 1), move], this.at + 1, until);
  }

  /** @param {Move} move */
  async take(move) {
    if (this.page.path[this.at + 1] !== move) this.append(move, await this.preview(move));
    await this.show(this.at + 1);
  }

  /** @param {number[]} sides */
  async partition(sides) {
    if (this.frame.world) return await this.take(`p${sides.join("")}`);
    this.modelSides = sides;
    // The later steps may cross the partition.
    this.page.path.length = this.frames.length = this.at + 1;
    this.draw();
  }

  pause() {
    const wasTimed = this.playback?.isTimed;
    this.playback = null;
    byId("play").textContent = "Play";
    if (wasTimed) this.draw();
  }

  draw(isAnimated = false) {
    const focused = document.activeElement;
    const panel = focused?.closest("section > div");
    const panels = [drawVerdict, drawStep, drawNext, drawProperties, drawProcesses, drawDiagram, drawConsole];
    this.drawings++;
    for (const draw of [...panels, drawHandler]) draw(this);
    drawNetwork(this, isAnimated);
    this.animate();
    Object.assign(input("position"), { max: this.page.path.length - 1, value: this.at });
    if (focused && !focused.isConnected) {
      (document.getElementById(focused.id) ?? panel?.querySelector("button"))?.focus({ preventScroll: true });
    }
    if (!this.playback || performance.now() > this.lastSaved + 1000) this.saveAddress();
  }

  animate() {
    for (const animation of this.animations) animation(this.time);
  }

  saveAddress() {
    const side = this.modelSides.flatMap((side, id) => side ? [id] : []);
    const query = [!this.isAtEnd && `at=${this.at}`, side.length > 0 && `partition=${side}`];
    const address = this.page.live ? server.link(this.address(pathText(this.page.path), query)) : `#at=${this.at}`;
    this.lastSaved = performance.now();
    try {
      history.replaceState(null, "", address);
    } catch {
      // Browsers limit how often the URL may change. The next step tries again.
    }
  }
}

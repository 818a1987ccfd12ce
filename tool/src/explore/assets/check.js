// Starts and follows the model checker.

class Check {
  /** @param {Player} player */
  constructor(player) {
    this.player = player;
    this.status = player.page.live?.status;
    /** The index of the property whose run is being searched for. */
    this.wanted = player.query.get("run");
  }

  /** Follows a search until it ends, and then opens the run that was asked for. */
  async follow() {
    const { player } = this;
    if (this.status?.is_due) await player.enqueue(() => this.post("/search"));
    while (this.status?.searching && !player.problem) {
      await sleep(300);
      await player.enqueue(() => this.load());
    }
    const run = this.status?.runs.find(([index]) => String(index) === this.wanted);
    if (run) player.act(() => this.open(run[1], run[2]));
  }

  /** @param {number[]} path @param {string} reason why an empty path is empty */
  async open(path, reason) {
    const { player } = this;
    if (!path.length) throw new Error(reason);
    if (!player.frame.world) return location.replace(player.address(pathText(path)));
    await player.show(0);
    [player.page.path, player.frames.length, this.wanted] = [[...path], 1, null];
    await player.show(Infinity);
  }

  async toggle() {
    [this.wanted, this.player.problem] = [null, ""];
    await this.post(this.status?.searching ? "/stop" : "/search");
    this.follow();
  }

  /** @param {string} route */
  async post(route) {
    await request(this.player.address(route, [this.wanted !== null && `run=${this.wanted}`]), "POST");
    await this.load();
  }

  async load() {
    this.status = JSON.parse(await request(this.player.address("/.check")));
    drawVerdict(this.player);
    if (!this.status?.searching) this.player.draw();
  }
}

// Plays a run: a lesson or a counterexample step by step, and anything else in simulated time.

/** The number of routine steps that Back and Next skip, at most. */
const SKIPPED_MAX = 40;

/** @param {Frame} frame */
const violations = (frame) => frame.verdicts.filter((it) => it.startsWith("VIOLATED")).length;

/** @param {Player} player */
async function play(player) {
  const playback = { isTimed: false };
  player.playback = playback;
  byId("play").textContent = "Pause";
  await player.queue;
  const isFree = !!player.page.live && (player.isAtEnd || player.isPlayground && !player.isInLesson);
  playback.isTimed = isFree && !!player.frame.world;
  player.draw();
  let last = performance.now();
  while (player.playback === playback) {
    const before = violations(player.frame);
    if (playback.isTimed) {
      await new Promise(requestAnimationFrame);
      const elapsed = Math.min(performance.now() - last, 500);
      last = performance.now();
      await player.enqueue(() => player.playback === playback && !player.isHeld && passTime(player, elapsed / 1000));
    } else {
      await player.enqueue(() => isFree ? takeRandomStep(player) : player.isAtEnd ? player.show(0) : skip(player, 1));
    }
    if (isFree ? violations(player.frame) > before : player.isAtEnd) player.pause();
    const replayed = Math.min(REPLAY_DURATION, STEP_DURATION * (player.at - player.since - 1));
    if (!playback.isTimed) await sleep((replayed + STEP_DURATION + 45 * player.narration.length) / player.speed);
  }
}

/** @param {Player} player */
function nextTime({ frames, at }) {
  return frames[at + 1]?.world?.now ?? frames[at].world?.next ?? Infinity;
}

/** @param {Player} player @param {number} seconds */
async function passTime(player, seconds) {
  const next = nextTime(player);
  if (next === Infinity && player.isAtEnd) {
    if (input("faults").checked && Math.random() < seconds * player.speed) await takeRandomFault(player);
    if (player.isPlayground || input("faults").checked) return;
    throw new Error(ONLY_FAULTS);
  }
  const time = player.time + seconds * player.speed * (player.frame.world?.pace ?? 0);
  if (!player.isAtEnd && (time >= next || !player.frames[player.at + 1])) {
    await player.show(player.at + 1);
  } else if (time >= next) {
    const frames = await player.preview("n", player.isPlayground ? time : next);
    // The user may have paused meanwhile, and be about to click on what the page shows.
    if (player.isHeld || !player.playback) return;
    const violation = frames.findIndex((frame) => violations(frame) > violations(player.frame));
    player.append("n", violation < 0 ? frames : frames.slice(0, violation + 1));
    await player.show(Infinity);
    if (input("faults").checked && violation < 0 && Math.random() < 0.05) await takeRandomFault(player);
  }
  player.time = Math.max(player.time, Math.min(time, nextTime(player)));
  player.animate();
}

/**
 * Moves to the nearest sentence of a lesson, or else to the nearest step that is not routine.
 * @param {Player} player @param {1 | -1} direction
 */
async function skip(player, direction) {
  const start = player.at;
  const narrated = player.followsNarration ? player.narrated : [];
  const sentence = direction > 0 ? narrated.find((at) => at > start) : narrated.findLast((at) => at < start);
  if (sentence !== undefined) {
    await player.show(sentence);
    if (sentence > start + 1 && isMotionWanted()) replay(player, start);
    return;
  }
  const continues = direction > 0 && player.isAtEnd && player.page.live && player.isPlayground && !player.isInLesson;
  if (continues) player.append("n", await player.preview("n", Number.MAX_SAFE_INTEGER));
  let at = player.at + direction;
  while (Math.abs(at - player.at) < SKIPPED_MAX && player.isRoutine(at) && player.frames[at + direction]) {
    at += direction;
  }
  if (continues) player.page.path.length = player.frames.length = at + 1;
  await player.show(at);
}

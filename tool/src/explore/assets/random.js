// Chooses random steps with which an algorithm makes progress: messages are fast, and timeouts and faults are rare.

/** @type {Record<string, number>} */
const WEIGHTS = {
  deliver: 60,
  choose: 60,
  tick: 10,
  stabilise: 3,
  action: 3,
  request: 2,
  timeout: 3,
  lie: 1,
  heal: 0.3,
};

/** An asynchronous model lets any timer fire at any time. Timers with these names are long in practice. */
const LONG_TIMERS = /elect|quorum|suspect|deadline|expir|timeout|votes/i;

/** @param {Choice} choice */
const isFault = ({ kind, crashes }) => crashes || !(kind in WEIGHTS || kind === "recover");

const ONLY_FAULTS = "Only faults, duplicates and restarts remain. Choose one, or select Random faults.";

/** @param {Player} player */
async function takeRandomStep(player) {
  const choice = randomChoice(player);
  if (!choice) throw new Error(ONLY_FAULTS);
  await player.take(choice.index);
}

/** Takes a fault, a lie or a restart. Each kind is equally likely. @param {Player} player */
async function takeRandomFault(player) {
  /** @type {<T>(all: T[]) => T | undefined} */
  const any = (all) => all[Math.floor(Math.random() * all.length)];
  // A playground has no budget, so permanent faults would soon end it.
  const allowed = player.choices.filter((it) => !it.extra && !(player.isPlayground && /stop|corrupt/.test(it.kind)));
  const faults = allowed.filter((it) =>
    !it.crashes && (isFault(it) || player.isDuplicate(it) || /lie|recover/.test(it.kind))
  );
  const kind = any([...new Set(faults.map((it) => it.kind))]);
  const fault = any(faults.filter((it) => it.kind === kind));
  if (fault) await player.take(fault.index);
}

/** @param {Player} player @returns {Choice | undefined} */
function randomChoice(player) {
  const choices = player.choices.filter((choice) => !choice.extra);
  /** @type {Record<string, number>} */
  const counts = {};
  for (const { kind, crashes } of choices) counts[kind] = (counts[kind] ?? 0) + (crashes ? 0 : 1);
  const hasShortTimer = choices.some(({ kind, label }) => kind === "timeout" && !LONG_TIMERS.test(label));
  const faults = input("faults").checked ? 1 : 0;
  const weights = choices.map((choice) => {
    const { kind, from, process, label } = choice;
    const isUnreachable = player.separates(from, process) || player.frame.processes[process ?? 0]?.status !== "up";
    // Otherwise retransmissions would pile up.
    if (kind === "lose" && isUnreachable) return WEIGHTS.deliver;
    if (isFault(choice) || player.isDuplicate(choice)) return faults * (choice.crashes ? 0.05 : 0.7) / counts[kind];
    if (kind === "recover") return faults;
    if (kind === "timeout") return WEIGHTS.timeout / counts[kind] / (hasShortTimer && LONG_TIMERS.test(label) ? 30 : 1);
    return WEIGHTS[kind] / (kind === "deliver" ? 1 : counts[kind]);
  });
  let left = Math.random() * weights.reduce((sum, weight) => sum + weight, 0);
  return choices.find((_, index) => (left -= weights[index]) < 0);
}

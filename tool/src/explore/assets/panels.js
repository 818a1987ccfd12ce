// The text panels and the dialogs.

const SIGNS = { good: "✓", bad: "✗", open: "○" };

/** @type {Record<string, string>} */
const VERBS = { lose: "drop", stop: "crash permanently", recover: "restart", corrupt: "turn Byzantine" };

/** @param {Player} player */
function drawStep(player) {
  const { at, frame: { step }, page } = player;
  byId("step-number").textContent = `Step ${at} of ${page.path.length - 1}`;
  const found = player.check.status?.runs.find(([, path]) => String(path) === String(page.path));
  const banner = found?.[2] ?? page.banner;
  const clicks = player.frame.processes.length
    ? ", choose a step, or click a process or a message"
    : " or choose a step";
  const hint = page.lesson ? " Press Space to continue." : page.live ? ` Press Play${clicks}.` : "";
  const nextStart = { href: player.address(`/${(Number(page.path[0]) + 1) % page.initial_states}`) };
  const texts = player.isInLesson && page.lesson?.[1].slice(0, at + 1) || [];
  const last = texts.findLastIndex(Boolean);
  const narration = last > 0 && last < at ? `After step ${last}: ${texts[last]}` : texts[last];
  fill(byId("problem"), [player.problem && html("p", { class: "bad", role: "alert" }, player.problem)]);
  const details = [...step?.effects ?? [], ...step && sentence(step) !== step.text ? [["step", step.text]] : []];
  const effects = details.flatMap(([kind, text]) => [html("dt", {}, kind), html("dd", {}, text)]);
  fill(byId("step"), [
    banner && html("p", { class: "banner" }, banner),
    narration && html("p", { id: "narration", class: player.narration ? "banner" : "banner quiet" }, narration),
    page.lesson && !player.isInLesson &&
    html("a", { href: server.link(`/${page.live?.name}`) }, "Return to the lesson"),
    html("p", { id: "sentence" }, step ? sentence(step) : `The initial state.${hint}`),
    !step && page.initial_states > 1 && html("a", nextStart, `Show the next of ${page.initial_states} initial states`),
    html("dl", {}, ...effects),
  ]).scrollTop = 0;
}

/** Shortens a step. The text of a delivery is `SENDER → RECEIVER  MESSAGE`. @param {Step} step */
function sentence({ kind, text, label }) {
  if (kind === "request" && !text.includes(", but the process")) {
    return `${text.split(" is asked to ")[0]} is asked to ${label}`;
  }
  if (kind === "timeout" && !text.includes(", but the process")) {
    return `${text.split(" times out")[0]} times out${label === "()" ? "" : `: ${label}`}`;
  }
  if (kind === "lose" && text.endsWith(" is lost")) return `${text.split(/ {2}/)[0]}: ${label} is lost.`;
  if (kind === "lie") return `${text.match(/^.*? → .*?(?= {2})/)?.[0]}: ${label}, a Byzantine message.`;
  const parts = text.match(/^(.*?)(p\d.*?) → (.*?) {2}.*?(, (?:and a copy stays|but the process) .*)?$/);
  if (!parts || !["deliver", "duplicate"].includes(kind)) return shortened(text, 200);
  const [, time, sender, receiver, rest = ""] = parts;
  return `${time}${receiver} receives ${label} from ${sender}${rest}.`;
}

/** @param {Player} player @param {Choice} choice */
function choiceButton(player, choice) {
  const { kind, from, process, label } = choice;
  const ends = `${from === null ? "" : `p${from} → `}p${process}`;
  const isBrief = process !== null && !choice.crashes && !["request", "lie"].includes(kind);
  const text = isBrief
    ? `${ends} ${label === kind || kind === "corrupt" ? "" : label}`
    : choice.text.replace(" is asked to", "");
  const take = () => {
    dialog("menu").close();
    player.choose(choice);
  };
  return button(
    { title: choice.text, "data-kind": kind },
    take,
    kind !== "action" && html("b", {}, `${VERBS[kind] ?? kind} `),
    shortened(text, 200),
    player.isDuplicate(choice) && html("small", {}, " already delivered"),
    choice.extra && html("small", {}, " not modeled"),
    player.page.path[player.at + 1] === choice.index && html("small", {}, " next in this run"),
  );
}

/** @param {Player} player */
function drawNext(player) {
  const { at, page } = player;
  const isNext = (/** @type {Choice} */ choice) => page.path[at + 1] === choice.index;
  const shown = player.choices.filter((choice) => input("all-steps").checked || !isFault(choice) || isNext(choice));
  shown.sort((a, b) => +isNext(b) - +isNext(a) || +player.isDuplicate(a) - +player.isDuplicate(b));
  const items = page.live
    ? shown.map((choice) => choiceButton(player, choice))
    : player.frames.slice(at + 1).map(({ step }, ahead) =>
      button({}, () => player.seek(at + 1 + ahead), html("b", {}, `${step?.kind} `), shortened(step?.text ?? "", 70))
    );
  const none = page.live ? "No step is enabled, apart from any faults." : "The run ends here.";
  fill(byId("next"), items.length ? items : [html("p", {}, none)]).scrollTop = 0;
}

/** @param {Player} player */
function drawProperties(player) {
  const { verdicts, outside } = player.frame;
  const rows = player.page.properties.map(([name, kind], index) => {
    const [here, checked] = [verdicts[index], player.check.status?.properties[index]];
    // One state cannot satisfy a liveness property.
    const isMet = here.startsWith("reached") || here.startsWith("holds") && ["always", "finally"].includes(kind);
    const mark = here.startsWith("VIOLATED") ? "bad" : isMet ? "good" : "open";
    const link = {
      href: server.link(player.address("", [`run=${index}`])),
      class: checked?.is_found ? "" : "expected",
    };
    const row = html(
      "p",
      {},
      html("span", { class: mark }, `${SIGNS[mark]} ${name}`),
      html("small", {}, ` ${kind}: ${here.toLowerCase()} `),
      !outside && checked?.has_run && html("a", link, checked.mark === "open" ? "find a run" : checked.words),
    );
    return { row, rank: mark === "bad" ? 0 : checked?.mark === "bad" ? 1 : kind === "sometimes" ? 3 : 2 };
  });
  fill(byId("properties"), rows.sort((a, b) => a.rank - b.rank).map(({ row }) => row));
}

/** @param {Player} player */
function drawVerdict({ frame: { outside, verdicts }, check: { status }, page }) {
  if (outside) {
    fill(byId("verdict"), [html("span", { class: "outside" }, `Outside the checked region: ${outside}`)]);
  } else if (status) {
    const { mark, words, is_found } = status.verdict;
    const verdict = html("span", { class: `verdict ${mark}${is_found ? "" : " expected"}` }, `${SIGNS[mark]} ${words}`);
    fill(byId("verdict"), [verdict, " ", html("small", {}, status.detail)]);
  } else {
    const violated = page.properties.filter((_, index) => verdicts[index].startsWith("VIOLATED")).slice(0, 1);
    fill(byId("verdict"), violated.map(([name]) => html("b", { class: "bad" }, `${SIGNS.bad} ${name} `)));
  }
  fill(byId("check"), [status?.searching ? "Stop" : "Run the model checker"], { title: status?.cost ?? "" });
  byId("check").hidden = !status?.searching && !status?.cost;
}

/** @param {Player} player @param {string} title @param {Child[]} items */
function showMenu(player, title, items) {
  if (!player.playback?.isTimed) player.pause();
  byId("menu-title").textContent = title;
  fill(byId("menu-items"), items);
  dialog("menu").showModal();
  byId("menu-items").querySelector("button")?.focus();
}

/** @param {Player} player */
function systemMenu(player) {
  const { about, assumptions, live } = player.page;
  const sizes =
    live?.parameters.map(([name, value, min, max]) =>
      html("label", {}, `${name} `, html("input", { type: "number", name, value, min, max, required: "" }))
    ) ?? [];
  const form = html("form", {}, ...sizes, html("button", {}, "Resize"));
  form.onsubmit = (event) => {
    event.preventDefault();
    const values = [...form.querySelectorAll("input")].map((size) => `${size.name}=${size.valueAsNumber}`);
    location.href = server.link(`/${live?.name}?set=${values}`);
  };
  const links = live?.siblings.map((name) =>
    html("a", { href: server.link(`/${live.system.split("/")[0]}/${name}`) }, name)
  );
  showMenu(player, live?.system ?? "System", [
    html("p", {}, about),
    !player.isPlayground && html("ul", {}, ...assumptions.map((line) => html("li", {}, line))),
    sizes.length > 0 && form,
    !!links?.length && html("p", { class: "siblings" }, "All systems of this algorithm:", ...links),
  ]);
}

/** @param {Player} player @param {string} filter */
function showState(player, filter) {
  player.pause();
  dialog("menu").close();
  input("filter").value = filter;
  drawState(player);
  dialog("state").showModal();
}

/** @param {Player} player */
function drawState(player) {
  /** @param {Frame} frame */
  const all = ({ processes, messages, environment }) => [
    ...processes.flatMap(({ status, lines }, id) => [status, ...lines].map((line) => `p${id} ${line}`)),
    ...messages.map((message) => `in flight: ${describeMessage(message)}`),
    ...environment,
  ];
  const words = input("filter").value.toLowerCase().split(/\s+/);
  const prefix = /^p\d+$/.test(words[0]) ? `${words[0]} ` : "";
  const lines = all(player.frame)
    .filter((line) => line.startsWith(prefix) && words.every((word) => line.toLowerCase().includes(word)));
  fill(byId("lines"), lines.length ? stateLines(lines, all(player.previous)) : ["No line matches."]);
}

// The data of a page, as page.rs, frames.rs and status.rs write it, and helpers that build elements.
// Text from a protocol enters the page only through text nodes and attribute values.
"use strict";

/**
 * @typedef {[string, [string, number][], [string, number][], number | null]} Log
 * @typedef {number | string} Move
 * @typedef {{badge?: string, cut?: string, row?: [string, string], log?: Log, table?: [string[], string[][]],
 *   ring?: [string, boolean][], interval?: [string, number, number]}} Block
 * @typedef {{status: string, picture: {role: string, blocks: Block[]} | null, lines: string[],
 *   results: [number, string][]}} Process
 * @typedef {{from: number, to: number, sent: number, text: string, label: string, duplicate: boolean}} Message
 * @typedef {{kind: string, text: string, process: number | null, label: string, arrow: number[] | null,
 *   effects: [string, string][], indications: string[], receivers: number[]}} Step
 * @typedef {{index: Move, kind: string, text: string, label: string, process: number | null, from: number | null,
 *   messages: number[], crashes: boolean, extra: boolean}} Choice
 * @typedef {{step: Step | null, processes: Process[], messages: Message[], environment: string[], verdicts: string[],
 *   outside: string | null, choices: Choice[] | null, world: World | null}} Frame
 * @typedef {{now: number, next: number | null, flights: number[][], timers: [number, string, number, number][],
 *   pace: number, sides: number[], blocked: number[][]}} World
 * @typedef {{mark: "good" | "bad" | "open", words: string, is_found: boolean, has_run: boolean}} Verdict
 * @typedef {{verdict: Verdict, detail: string, searching: boolean, cost: string | null, properties: Verdict[],
 *   runs: [number, number[], string][], is_due: boolean, states: number | null}} Status
 * @typedef {{name: string, parameters: [string, number, number, number][], system: string, siblings: string[],
 *   status: Status | null}} Live
 * @typedef {{title: string, about: string, home: string | null, path: Move[], at: number, frames: Frame[],
 *   properties: [string, string][], assumptions: string[], lesson: [Move[], string[]] | null, banner: string,
 *   initial_states: number, live: Live | null, links: [string, string][],
 *   playback: {examples: [string, string][], background: string[]}}} Page
 * @typedef {Node | string | false | null | undefined} Child
 * @typedef {Record<string, string | number>} Attributes
 * @typedef {{x: number, y: number}} Point
 */

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} id */
const input = (id) => /** @type {HTMLInputElement} */ (byId(id));

/** @param {string} id */
const dialog = (id) => /** @type {HTMLDialogElement} */ (byId(id));

/** @type {<E extends Element>(element: E, children: Child[], attributes?: Attributes) => E} */
const fill = (element, children, attributes = {}) => {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.replaceChildren(...children.flatMap((child) => child || []));
  return element;
};

/** @type {(tag: string, attributes: Attributes, ...children: Child[]) => HTMLElement} */
const html = (tag, attributes, ...children) => fill(document.createElement(tag), children, attributes);

/** @type {(tag: string, attributes: Attributes, ...children: Child[]) => SVGElement} */
const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", tag), children, attributes);

/** @type {(attributes: Attributes, action: () => unknown, ...children: Child[]) => HTMLElement} */
const button = (attributes, action, ...children) =>
  Object.assign(html("button", attributes, ...children), { onclick: action });

/** @type {(text: string, length: number) => string} */
const shortened = (text, length) => text.length > length ? `${text.slice(0, Math.max(1, length - 1))}…` : text;

/** @type {(count: number, noun: string) => string} */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** @type {(from: Point, to: Point, share: number) => Point} */
const between = (from, to, share) => ({ x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share });

/** Returns the class of a numbered color; 0 is gray. @param {number} number */
const color = (number) => `color-${number && 1 + (number - 1) % 6}`;

/** The roles of each color. @type {[RegExp, number][]} */
const ROLES = [
  [/^lying/, 5],
  [/candidate|changing|recovering|prospective|looking|waiting|proposer/, 2],
  [/leader|primary|coordinator|master|head|sequencer|commander|arbiter|grantor|initiator|holder/, 3],
  [/client|reader|writer/, 1],
  [/tail|shard 1|^non-/, 4],
  [/shard 2/, 6],
];

/** @param {Process} process */
function roleColor({ picture }) {
  const role = picture?.blocks.find((block) => block.badge === "leader")?.badge ?? picture?.role ?? "";
  return color(ROLES.find(([pattern]) => pattern.test(role))?.[1] ?? 0);
}

/** @param {number} microseconds */
const duration = (microseconds) =>
  microseconds < 1e6 ? `${Math.round(microseconds / 1e3)} ms` : `${(microseconds / 1e6).toFixed(2)} s`;

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((wake) => setTimeout(wake, milliseconds));

/** @param {Point} from @param {Point} to @param {string} style @param {number} [scale] that of the head */
function arrow(from, to, style, scale = 1) {
  const angle = Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI;
  const head = style.includes("lost") ? "M-4 -4L4 4M-4 4L4 -4" : "M0 0L-7 -3V3Z";
  return svg(
    "g",
    { class: `arrow ${style}` },
    svg("line", { x1: from.x, y1: from.y, x2: to.x, y2: to.y }),
    svg("path", { d: head, transform: `translate(${to.x} ${to.y}) rotate(${angle}) scale(${scale})` }),
  );
}

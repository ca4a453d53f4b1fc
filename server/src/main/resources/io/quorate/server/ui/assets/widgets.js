// Parts that several sections use. Every tone has its own shape, so no state depends on colour alone.
/** @import {Child, View} from "./dom.js" */
import { h } from "./dom.js";
import { label, number } from "./format.js";
import { state, toggle } from "./state.js";

/** @typedef {"ok" | "warn" | "bad" | "info" | "unknown"} Tone */

const CIRCLE = "M1.5 8a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0";
const ICONS = {
  ok: "M3 8.5l3.3 3.3L13 4.5",
  warn: "M8 1.8l6.8 12H1.2zM8 6.5V9M8 11.5v.1",
  bad: "M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8H5.3l-3.8-3.8V5.3zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4",
  info: `${CIRCLE}M8 7.5V11M8 5v.1`,
  unknown: `${CIRCLE}M5.5 8h5`,
  unfold: "M6 4l4 4-4 4",
};

/** @type {Record<string, Tone>} */
const TONES = {
  healthy: "ok",
  active: "ok",
  done: "ok",
  live: "ok",
  enabled: "ok",
  degraded: "warn",
  paused: "warn",
  stale: "warn",
  interrupted: "warn",
  warning: "warn",
  notice: "info",
  critical: "bad",
  failed: "bad",
  down: "bad",
  invalidated: "bad",
  running: "info",
  aborting: "warn",
  aborted: "info",
  creating: "info",
  removing: "info",
  maintenance: "info",
  spare: "info",
};

/** @param {string} status */
export function toneOf(status) {
  return TONES[status] ?? "unknown";
}

/**
 * Orders statuses, the worst first.
 * @param {string} status
 */
export function rank(status) {
  return ["bad", "warn", "unknown", "info", "ok"].indexOf(toneOf(status));
}

/** @param {keyof typeof ICONS} name */
export function icon(name) {
  return h("svg", { viewBox: "0 0 16 16", "aria-hidden": true }, h("path", { d: ICONS[name] }));
}

/** @param {string} status */
export function badge(status, tone = toneOf(status)) {
  return h(`span.badge.${tone}`, {}, icon(tone), label(status));
}

/**
 * @param {Tone} tone
 * @param {...Child} children
 */
export function callout(tone, ...children) {
  return h(`div.callout.${tone}`, {}, icon(tone), h("div.grow", {}, ...children));
}

/**
 * @param {string} id
 * @param {string} title
 * @param {Child[]} tools shown next to the title
 * @param {...Child} children
 */
export function section(id, title, tools, ...children) {
  const bar = h("div.bar", {}, h("h2", { id: `${id}-title` }, title), ...tools);
  return h("section", { id, tabindex: -1, "aria-labelledby": `${id}-title` }, bar, ...children);
}

/**
 * @param {string} text
 * @param {string} [command] what the operator can run
 */
export function empty(text, command) {
  return h("p.empty", {}, `${text} `, command && h("code", {}, command));
}

/**
 * Lists the first items, with a button for the rest.
 * @template T
 * @param {string} name what the items are, in the plural
 * @param {T[]} items
 * @param {(item: T) => View} view
 */
export function foldedList(name, items, view, limit = 5) {
  const all = state.unfolded.has(name);
  const button = h(
    "button.link",
    { "aria-expanded": all, onclick: () => toggle(name) },
    all ? `Show fewer ${name}` : `Show all ${number(items.length)} ${name}`,
  );
  return h(
    "div",
    {},
    h("ul.items", {}, ...(all ? items : items.slice(0, limit)).map(view)),
    items.length > limit && h("p.foot", {}, button),
  );
}

// A node's version, disk and graphs. Nodes report running totals, and the page keeps their recent differences.
/** @import {Disk, Node, Writes} from "./api.js" */
import { h } from "./dom.js";
import { bytes } from "./format.js";

/** @typedef {{at: number, totals?: Writes, rate?: number, millis?: number}} Sample */

const WINDOW_MILLIS = 120_000;
const WIDTH = 120;
const HEIGHT = 28;
const rounded = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 }).format;

/** @type {Map<string, Sample[]>} */
let samples = new Map();

/**
 * Adds an answer to the graphs.
 * @param {Node[]} nodes
 */
export function recordWrites(nodes) {
  const at = performance.now();
  samples = new Map(
    nodes.map(({ name, writes }) => {
      const kept = (samples.get(name) ?? []).filter((sample) => at - sample.at <= WINDOW_MILLIS);
      const before = kept.at(-1)?.totals;
      const repeated = writes && writes.uptimeMillis === before?.uptimeMillis;
      return [
        name,
        repeated ? kept : [...kept, { at, totals: writes, ...(before && writes && between(before, writes)) }],
      ];
    }),
  );
}

/**
 * Totals fall when a node restarts or a replica closes, which leaves a gap.
 * @param {Writes} before
 * @param {Writes} now
 */
function between(before, now) {
  const seconds = (now.uptimeMillis - before.uptimeMillis) / 1_000;
  const entries = now.entries - before.entries;
  const batches = now.batches - before.batches;
  const micros = now.batchMicros - before.batchMicros;
  if (Math.min(seconds, entries, batches, micros) < 0) return {};
  return { rate: entries / seconds, millis: batches > 0 ? micros / batches / 1_000 : undefined };
}

/** @param {Node} node */
export function usage({ name, version, release, commit, featureLevel, disk }) {
  const own = samples.get(name) ?? [];
  return h(
    "div.usage",
    {},
    featureLevel !== undefined && build(release, commit),
    featureLevel !== undefined && h("p.muted", {}, `Version ${version ?? "unknown"} · feature level ${featureLevel}`),
    disk && diskUse(name, disk),
    own.some((sample) => sample.totals) &&
      h("div.graphs", {}, graph(own, "rate", "Writes", "/s"), graph(own, "millis", "Latency", " ms")),
  );
}

/**
 * @param {string} [release]
 * @param {string} [commit]
 */
function build(release, commit) {
  if (!release || !commit) return h("p.muted", {}, "Release unknown");
  const short = commit.replace(/^([0-9a-f]{8})[0-9a-f]{32,}/, "$1");
  return h("p.muted", { title: `Commit ${commit}` }, `Release ${release} · commit ${short}`);
}

/**
 * @param {string} name
 * @param {Disk} disk
 */
function diskUse(name, { sizeBytes, freeBytes, dataBytes }) {
  return h(
    "div",
    {},
    h("p.muted", {}, `Data ${bytes(dataBytes)} · ${bytes(freeBytes)} of ${bytes(sizeBytes)} free`),
    h("progress", { "aria-label": `Disk use of ${name}`, max: sizeBytes, value: sizeBytes - freeBytes }),
  );
}

/**
 * @param {Sample[]} own
 * @param {"rate" | "millis"} field
 * @param {string} title
 * @param {string} unit
 */
function graph(own, field, title, unit) {
  const last = own.at(-1);
  const current = last?.[field];
  const peak = Math.max(0, ...own.map((sample) => sample[field] ?? 0));
  const line = own.map(({ at, [field]: value }, i) => {
    if (value === undefined || !last) return "";
    const x = WIDTH * (1 - (last.at - at) / WINDOW_MILLIS);
    const point = `${x.toFixed(1)} ${(HEIGHT * (1 - value / (peak || 1))).toFixed(1)}`;
    return own[i - 1]?.[field] === undefined ? `M${point}h0` : `L${point}`;
  });
  const summary = `${title} in the last two minutes: at most ${rounded(peak)}${unit}`;
  return h(
    "div",
    { title: summary },
    h("p", {}, h("span.muted", {}, `${title} `), current === undefined ? "–" : `${rounded(current)}${unit}`),
    h(
      "svg",
      { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", role: "img", "aria-label": summary },
      h("path", { d: line.join("") }),
    ),
  );
}

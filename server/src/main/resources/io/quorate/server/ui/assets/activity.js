// What the cluster does in the background: operations, rebuilds, shipping to standbys, and automatic failover.
/** @import {Decision, Hold, Operation, Rebuild, Standby, Topology} from "./api.js" */
import { h } from "./dom.js";
import { bytes, duration, label, lagText, number, time } from "./format.js";
import { standbyStatus } from "./status.js";
import { badge, empty, foldedList, rank, section } from "./widgets.js";

/** @param {Topology} topology */
export function operationsSection({ operations = [] }) {
  const active = (/** @type {Operation} */ { state }) => Number(state === "running" || state === "aborting");
  const sorted = [...operations].reverse().sort((a, b) => active(b) - active(a));
  return section(
    "operations",
    "Operations",
    [],
    sorted.length > 0
      ? foldedList("operations", sorted, operationItem)
      : empty("The cluster has run no long operation."),
  );
}

/** @param {Operation} operation */
function operationItem({ id, kind, subject, state, started, caller, progress, problem, result }) {
  const news = result?.message ?? problem?.message ?? progress.at(-1);
  return h(
    "li",
    { key: id },
    h("p.row", {}, h("strong.grow", {}, `${label(kind)} of ${subject}`), badge(state)),
    h(
      "p.muted",
      {},
      h("time", { datetime: started }, time(Date.parse(started))),
      ` · ${id}${caller === "runs" ? " · run by its caller" : ""}`,
    ),
    news && h("p", {}, news),
  );
}

/** @param {Topology} topology */
export function rebuildsSection({ rebuilds }) {
  return section(
    "rebuilds",
    "Rebuilds",
    [],
    rebuilds.length > 0
      ? foldedList("rebuilds", rebuilds, rebuildItem)
      : empty("No replica or striped file is being rebuilt."),
  );
}

/** @param {Rebuild} rebuild */
function rebuildItem({ shard, node, kind, done, total }) {
  const subject = node ? `${shard} on ${node}` : `Striped files of ${shard}`;
  const share = total ? `${number(done)} of ${number(total)}` : number(done);
  const progress =
    { checkpoint: `${bytes(done)} of a checkpoint received`, log: `${share} entries applied` }[kind] ??
    `${share} parts present`;
  return h(
    "li",
    { key: `${subject}/${kind}` },
    h("p.row", {}, h("strong", {}, subject), h("span.muted.end", {}, progress)),
    h("progress", { "aria-label": subject, max: total, value: total ? done : undefined }),
  );
}

/** @param {Topology} topology */
export function standbysSection({ standbys }) {
  const sorted = [...standbys].sort((a, b) => rank(standbyStatus(a)) - rank(standbyStatus(b)));
  return section(
    "standbys",
    "Standbys and archives",
    [],
    sorted.length > 0
      ? foldedList("standbys", sorted, standbyItem)
      : empty("No shard reports one. To add a standby, run", "quorate standby attach SHARD ADDRESS"),
  );
}

/** @param {Standby} standby */
function standbyItem(standby) {
  const { shard, name, target, awaited, lagEntries, lagMillis, problem } = standby;
  const lag = `${lagText(lagEntries)}${lagMillis ? ` (${duration(lagMillis)})` : ""}`;
  return h(
    "li",
    { key: `${shard}/${name}` },
    h("p.row", {}, h("span.grow", {}, h("strong", {}, shard), ` to ${target}`), badge(standbyStatus(standby))),
    h("p.muted", {}, `Slot ${name} · ${lag}${awaited ? " · writes wait for it" : ""}`),
    problem && h("p", {}, problem),
  );
}

/** @param {Topology} topology */
export function plannerSection({ planner, history }) {
  const policy = planner?.policy;
  const mode = !policy?.enabled ? "disabled" : policy.paused ? "paused" : "enabled";
  const delay =
    policy?.enabled && h("span.muted.end", {}, `Replaces a failed voter after ${duration(policy.replaceAfterMillis)}`);
  return section(
    "planner",
    "Automatic failover",
    [badge(planner?.node ? mode : "unknown"), delay],
    !planner?.node && empty("The planner does not answer. It runs on the leader of the metadata shard."),
    policy &&
      mode === "disabled" &&
      empty("Failed voters are not replaced. To change that, run", "quorate failover enable"),
    mode === "paused" && empty("The cluster is in maintenance. To end it, run", "quorate failover maintenance off"),
    foldedList("holds", planner?.holds ?? [], holdItem, 3),
    history.length > 0
      ? foldedList("decisions", [...history].reverse(), decisionItem)
      : planner?.node && empty("The planner has made no decision yet."),
  );
}

/** @param {Hold} hold */
function holdItem({ subject, cause, reason }) {
  return h(
    "li",
    {},
    h("p.row", {}, h("strong.grow", {}, `On hold: ${subject}`), badge(cause, "warn")),
    h("p.muted", {}, reason),
  );
}

/** @param {Decision} decision */
function decisionItem({ id, action, began, outcome, detail }) {
  return h(
    "li",
    { key: id },
    h("p.row", {}, h("strong.grow", {}, action.summary), badge(outcome)),
    h("p.muted", {}, h("time", { datetime: began }, time(Date.parse(began))), ` · ${action.reason}`),
    detail && h("p", {}, detail),
  );
}

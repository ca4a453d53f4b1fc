// The table of shards. Only one page of it is in the document, whatever their number.
/** @import {Replica, Shard, Topology} from "./api.js" */
import { addReplica, removeReplica, transferLeadership } from "./actions.js";
import { actionButton } from "./dialog.js";
import { byId, h, withValue } from "./dom.js";
import { findingView } from "./findings.js";
import { compareNames, label, lagText, number } from "./format.js";
import { findingsOf, matchingShards, ORDERS, orderNamed } from "./listing.js";
import { list, state, toggle, update } from "./state.js";
import { isMultiMaster, shardStatus } from "./status.js";
import { badge, empty, icon, rank, section, toneOf } from "./widgets.js";

const PAGE_SIZE = 25;

/** @type {Record<keyof typeof ORDERS, (shard: Shard) => number>} */
const WEIGHTS = {
  problems: (shard) => rank(shardStatus(shard)),
  lag: (shard) => -maxLag(shard),
  name: () => 0,
};

/**
 * A link to the shards that match a filter.
 * @param {string} text
 * @param {string} filter
 */
export function shardsLink(text, filter) {
  const onclick = () => {
    if (filter.startsWith("shard:")) state.unfolded.add(filter);
    list({ filter, problemsOnly: false });
    byId("shards").focus();
  };
  return h("button.link", { onclick }, text);
}

/**
 * Returns -1 if no replica answers.
 * @param {Shard} shard
 */
function maxLag(shard) {
  return Math.max(-1, ...shard.replicas.map((replica) => replica.lagEntries ?? -1));
}

/** @param {Topology} topology */
export function shardsSection(topology) {
  const weigh = WEIGHTS[state.listing.order];
  const found = matchingShards(topology, state.listing).sort(
    (a, b) => weigh(a) - weigh(b) || compareNames(a.name, b.name),
  );
  const page = Math.max(0, Math.min(state.page, Math.ceil(found.length / PAGE_SIZE) - 1));
  const rows = found.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).flatMap((shard) => shardRows(topology, shard));
  const clear = h("button.link", { onclick: () => list({ filter: "", problemsOnly: false }) }, "Show all shards");
  return section(
    "shards",
    "Shards",
    tools(found.length, topology.shards.length),
    found.length > 0
      ? h("table", { "aria-labelledby": "shards-title" }, head(), h("tbody", {}, ...rows))
      : h("p.empty", {}, "No shard matches. ", clear),
    found.length > PAGE_SIZE && pager(page, found.length),
    topology.shards.every((shard) => shard.name === "meta") &&
      empty("There is no shard for your data yet. To create one, run", "quorate shards create NAME"),
  );
}

/**
 * @param {number} found
 * @param {number} total
 */
function tools(found, total) {
  const { filter, problemsOnly, order } = state.listing;
  return [
    h("span.muted", { role: "status" }, found === total ? number(total) : `${number(found)} of ${number(total)}`),
    h("input.end", {
      id: "filter",
      type: "search",
      size: 32,
      placeholder: "Filter by name, route or node",
      "aria-label": "Filter shards",
      "aria-keyshortcuts": "/",
      autocomplete: "off",
      value: filter,
      oninput: withValue((value) => list({ filter: value }, true)),
    }),
    h(
      "button",
      { "aria-pressed": problemsOnly, onclick: () => list({ problemsOnly: !problemsOnly }) },
      "Problems only",
    ),
    h(
      "select",
      {
        "aria-label": "Order of shards",
        value: order,
        oninput: withValue((value) => list({ order: orderNamed(value) })),
      },
      ...Object.entries(ORDERS).map(([value, text]) => h("option", { value }, text)),
    ),
  ];
}

function head() {
  const cells = [
    h("th.col-shard", {}, "Shard"),
    h("th.col-state", {}, "State"),
    h("th", {}, "Engine"),
    h("th", {}, "Leader"),
    h("th.col-replicas", {}, "Replicas"),
    h("th.number.col-lag", { title: "Committed entries that the slowest answering replica has not applied" }, "Lag"),
    h("th.number", {}, "Applied LSN"),
  ];
  return h("thead", {}, h("tr", {}, ...cells));
}

/**
 * @param {Topology} topology
 * @param {Shard} shard
 */
function shardRows(topology, shard) {
  const key = `shard:${shard.name}`;
  const unfolded = state.unfolded.has(key);
  const lag = maxLag(shard);
  const replicas = [...shard.replicas].sort((a, b) => compareNames(a.node, b.node));
  const row = h(
    "tr.shard",
    { key, "data-shard": shard.name },
    h(
      "th",
      { scope: "row" },
      h("button.link", { "aria-expanded": unfolded, onclick: () => toggle(key) }, icon("unfold"), shard.name),
    ),
    h("td.state", {}, badge(shardStatus(shard))),
    h("td", {}, label(shard.engine), shard.standby && h("span.muted", {}, " standby")),
    h(
      "td.leader",
      { "data-label": "Leader" },
      shard.leader ?? (isMultiMaster(shard) ? h("span.muted", {}, "not needed") : badge("none", "bad")),
    ),
    h("td.replicas", {}, h("ul.row", {}, ...replicas.map(chip))),
    h("td.number", { "data-label": "Lag" }, lag < 0 ? "unknown" : number(lag)),
    h("td.number.wide", {}, lag < 0 || isMultiMaster(shard) ? "–" : number(shard.appliedLsn)),
  );
  if (!unfolded) return [row];
  const facts = `Application ${shard.application}${isMultiMaster(shard) ? "" : ` · epoch ${shard.epoch}`}`;
  const findings = findingsOf(topology, shard);
  // A shard that is being removed or restored has no finding that says why it takes no writes.
  const problems = shard.problems.filter(
    (text) => findings.length === 0 && !replicas.some(({ node, reason }) => text === `${node}: ${reason}`),
  );
  const details = h(
    "ul.items",
    {},
    ...findings.map((finding, index) =>
      h("li.problem", { key: `finding ${index}` }, badge(finding.severity), findingView(finding)),
    ),
    ...replicas.map((replica) => replicaItem(topology, shard, replica)),
    h(
      "li.row",
      { key: "" },
      h("div.grow", {}, h("p.muted", {}, facts), ...problems.map((problem) => h("p", {}, problem))),
      actionButton(topology, addReplica(shard.name)),
    ),
  );
  return [row, h("tr.details", { key: `details:${shard.name}` }, h("td", { colspan: 7 }, details))];
}

/** @param {Replica} replica */
function chip({ node, role, health }) {
  return h(
    `li.chip.${toneOf(health)}`,
    { key: node, title: `${node}: ${health} ${role}` },
    icon(toneOf(health)),
    h("span.clip", {}, role === "voter" ? node : `${node} · ${role}`),
    h("span.spoken", {}, health),
  );
}

/**
 * @param {Topology} topology
 * @param {Shard} shard
 * @param {Replica} replica
 */
function replicaItem(topology, shard, { node, role, health, reason, lagEntries }) {
  const part = isMultiMaster(shard) ? "replica" : node === shard.leader ? "leader" : role;
  const lag = lagEntries === undefined ? "lag unknown" : lagText(lagEntries);
  return h(
    "li.replica",
    { key: node },
    h("strong", {}, node),
    badge(health),
    h("p", {}, [label(part), lag, reason].filter(Boolean).join(" · ")),
    h(
      "div.row",
      {},
      role === "voter" && !isMultiMaster(shard) && actionButton(topology, transferLeadership(shard.name, node)),
      actionButton(topology, removeReplica(shard.name, node)),
    ),
  );
}

/**
 * @param {number} page
 * @param {number} total
 */
function pager(page, total) {
  const last = Math.ceil(total / PAGE_SIZE) - 1;
  const buttons = Object.entries({
    First: 0,
    Previous: Math.max(0, page - 1),
    Next: Math.min(last, page + 1),
    Last: last,
  }).map(([text, target]) =>
    h("button", { "aria-disabled": target === page, onclick: () => update({ page: target }) }, text),
  );
  const range = `${number(page * PAGE_SIZE + 1)}–${number(Math.min(total, (page + 1) * PAGE_SIZE))} of ${number(total)}`;
  return h(
    "nav.foot.row",
    { "aria-label": "Pages of shards" },
    h("p.muted", { role: "status" }, range),
    h("div.row.end", {}, ...buttons),
  );
}

// The top of the page: one sentence on the cluster, and the findings that the node reports.
/** @import {Finding, Topology} from "./api.js" */
/** @import {Tone} from "./widgets.js" */
import { h } from "./dom.js";
import { findingView } from "./findings.js";
import { count, duration, number, time } from "./format.js";
import { otherPages } from "./others.js";
import { shardsLink } from "./shards.js";
import { isStale, state, toggle } from "./state.js";
import { shardStatus } from "./status.js";
import { badge, foldedList, icon, section } from "./widgets.js";

/** @typedef {{tone: Tone, title: string, text: string, command?: string, others?: {node: string, href: string}[]}} Verdict */

/** More findings than this of one code share one line until it is unfolded, since one dead node affects all of its shards. */
const MAX_SEPARATE = 3;

/** @returns {Verdict} */
export function headline() {
  const { topology, problem, receivedAt } = state;
  if (!topology) return headlineWithoutData();
  if (isStale()) {
    const age = `This is the cluster as of ${time(receivedAt)}, ${duration(Date.now() - receivedAt)} ago.`;
    const others = otherPages(topology, new URL(location.href));
    const advice = others.length > 0 ? "" : "; you can also open it on another node";
    const text = `${age} The page keeps trying${advice}. ${problem?.detail ?? ""}`;
    return { tone: "warn", title: `Stale: no current data from ${topology.answeredBy}`, text, others };
  }
  const down = topology.shards.filter((shard) => shardStatus(shard) === "down").length;
  const silent = topology.health.nodesKnown - topology.health.nodesUp;
  const nodes = silent > 0 ? `${count(silent, "node does", "nodes do")} not answer.` : "Every node answers.";
  if (topology.health.state === "down") {
    const title = down > 0 ? `${count(down, "shard is", "shards are")} down` : "The metadata shard is down";
    const lists = topology.metadataLeader ? "" : " Without a metadata leader, the lists below may be incomplete.";
    return {
      tone: "bad",
      title,
      text: `${down > 1 ? "They take" : "It takes"} no writes, as far as ${topology.answeredBy} can see. ${nodes}${lists}`,
    };
  }
  const calm = topology.health.findings.length > 0 ? "There are notices below." : "No shard has a problem.";
  return topology.health.state === "degraded"
    ? { tone: "warn", title: "The cluster is degraded", text: `${nodes} No shard is down.` }
    : { tone: "ok", title: "The cluster is healthy", text: `${nodes} ${calm}` };
}

/** @returns {Verdict} */
function headlineWithoutData() {
  const { problem } = state;
  if (!problem) return { tone: "unknown", title: "Loading the topology", text: `Waiting for ${location.host}.` };
  if (problem.code === "NOT_SERVING") {
    return {
      tone: "info",
      title: "This node is not serving a cluster",
      text: "It is starting, stopping or new. To form a cluster of new nodes, run",
      command: "quorate init --server HOST:PORT,...",
    };
  }
  if (problem.status === 403) return { tone: "bad", title: "The node refuses this address", text: problem.detail };
  return { tone: "bad", title: "The topology is not available", text: `The page keeps trying. ${problem.detail}` };
}

/** @param {Verdict} verdict */
export function verdictSection({ tone, title, text, command, others = [] }) {
  const words = h(
    "div",
    {},
    h("h1", { "aria-live": "polite" }, title),
    h("p", {}, `${text} `, command && h("code", {}, command)),
    others.length > 0 &&
      h("p.row", {}, "Open this page on", ...others.map(({ node, href }) => h("a", { key: node, href }, node))),
  );
  return h(
    `section.verdict.${tone}`,
    { id: "verdict" },
    h("div.headline", {}, icon(tone), words),
    state.topology && !isStale() && figures(state.topology),
  );
}

/** @param {Topology} topology */
function figures({ health, shards }) {
  const replicas = shards.flatMap((shard) => shard.replicas);
  const shares = [
    { name: "Nodes up", good: health.nodesUp, all: health.nodesKnown },
    { name: "Healthy shards", good: health.shardsHealthy, all: health.shardsKnown },
    {
      name: "Healthy replicas",
      good: replicas.filter((each) => each.health === "healthy").length,
      all: replicas.length,
    },
  ];
  const views = shares.map(({ name, good, all }) =>
    h("div", {}, h("dt.muted", {}, name), h("dd", {}, `${number(good)} of ${number(all)}`)),
  );
  return h("dl.figures", {}, ...views);
}

/** @param {Topology} topology */
export function problemsSection({ health: { findings } }) {
  const groups = [...Map.groupBy(findings, ({ code }) => code).values()];
  const rows = groups.flatMap((alike) =>
    (alike.length > MAX_SEPARATE ? alike.slice(0, 1) : alike).map((finding, index) => ({
      finding,
      key: `${finding.code} ${index}`,
      more: alike.length > MAX_SEPARATE ? alike.slice(1) : [],
    })),
  );
  const list = foldedList("problems", rows, ({ finding, key, more }) =>
    h(
      "li.problem",
      { key },
      badge(finding.severity),
      subject(finding, more.length),
      h("div", {}, findingView(finding), more.length > 0 && moreFindings(`finding:${finding.code}`, more)),
    ),
  );
  return rows.length > 0 && section("problems", "Problems", [], list);
}

/**
 * @param {string} key
 * @param {Finding[]} findings
 */
function moreFindings(key, findings) {
  const unfolded = state.unfolded.has(key);
  const text = `${unfolded ? "Hide" : "Show"} the other ${number(findings.length)}`;
  return h(
    "div",
    {},
    h("button.link", { "aria-expanded": unfolded, onclick: () => toggle(key) }, icon("unfold"), text),
    ...(unfolded ? findings.map(findingView) : []),
  );
}

/**
 * @param {Finding} finding
 * @param {number} more
 */
function subject({ code, node, shard }, more) {
  if (more > 0) {
    const text = count(more + 1, shard && node ? "replica" : shard ? "shard" : "finding");
    return shard ? shardsLink(text, `finding:${code}`) : h("span", {}, text);
  }
  if (shard) return shardsLink(`Shard ${shard}`, `shard:${shard}`);
  return node ? shardsLink(`Node ${node}`, `node:${node}`) : h("span", {}, "Cluster");
}

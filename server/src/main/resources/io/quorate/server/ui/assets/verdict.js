// The top of the page: one sentence on the cluster, and its problems, the worst first.
/** @import {Topology} from "./api.js" */
/** @import {Tone} from "./widgets.js" */
import { h } from "./dom.js";
import { count, duration, number, time } from "./format.js";
import { shardsLink } from "./shards.js";
import { isStale, state } from "./state.js";
import { shardStatus, standbyStatus } from "./status.js";
import { badge, foldedList, icon, rank, section } from "./widgets.js";

/** @typedef {{status: string, subject: string, text: string, filter?: string}} Finding */
/** @typedef {{tone: Tone, title: string, text: string, command?: string}} Verdict */

/** More shards than this in one state share one line, since one dead node degrades all of its shards. */
const MAX_NAMED_SHARDS = 3;

/**
 * @param {Topology} topology
 * @returns {Finding[]}
 */
export function findProblems(topology) {
  const nodes = topology.nodes
    .filter((node) => node.health !== "healthy")
    .map((node) => ({
      status: node.health,
      subject: `Node ${node.name}`,
      text: `${node.reason ?? node.health}${node.maintenance ? " (in maintenance)" : ""}`,
      filter: `node:${node.name}`,
    }));
  const standbys = topology.standbys
    .filter((standby) => standbyStatus(standby) !== "active")
    .map((standby) => ({
      status: standbyStatus(standby),
      subject: `Slot ${standby.name} of ${standby.shard}`,
      text: standby.problem ?? `nothing is sent to ${standby.target}`,
    }));
  const found = [...shardProblems(topology, "down"), ...nodes, ...shardProblems(topology, "degraded"), ...standbys];
  if (found.length > 0 || topology.health.state === "healthy")
    return found.sort((a, b) => rank(a.status) - rank(b.status));
  return [{ status: topology.health.state, subject: "Cluster", text: topology.health.problems.join("; ") }];
}

/**
 * @param {Topology} topology
 * @param {string} status
 * @returns {Finding[]}
 */
function shardProblems(topology, status) {
  const shards = topology.shards.filter((shard) => shardStatus(shard) === status);
  if (shards.length <= MAX_NAMED_SHARDS) {
    return shards.map(({ name, problems }) => ({
      status,
      subject: `Shard ${name}`,
      text: problems.join("; "),
      filter: `shard:${name}`,
    }));
  }
  const causes = [...new Set(shards.flatMap((shard) => shard.problems))];
  const text = [...causes.slice(0, 2), ...(causes.length > 2 ? [`and ${number(causes.length - 2)} more`] : [])].join(
    "; ",
  );
  return [{ status, subject: count(shards.length, "shard"), text, filter: `state:${status}` }];
}

/**
 * @param {Finding[]} findings
 * @returns {Verdict}
 */
export function judge(findings) {
  const { topology, problem, receivedAt } = state;
  if (!topology) return judgeWithoutData();
  if (isStale()) {
    const age = `This is the cluster as of ${time(receivedAt)}, ${duration(Date.now() - receivedAt)} ago.`;
    const text = `${age} The page keeps trying; you can also open it on another node. ${problem?.detail ?? ""}`;
    return { tone: "warn", title: `Stale: no current data from ${topology.answeredBy}`, text };
  }
  const down = topology.shards.filter((shard) => shardStatus(shard) === "down").length;
  const silent = topology.nodes.filter((node) => !node.reachable).length;
  const nodes = silent > 0 ? `${count(silent, "node does", "nodes do")} not answer.` : "Every node answers.";
  if (down > 0 || topology.health.state === "down") {
    const title = down > 0 ? `${count(down, "shard is", "shards are")} down` : "The metadata shard is down";
    const lists = topology.metadataLeader ? "" : " Without a metadata leader, the lists below may be incomplete.";
    return {
      tone: "bad",
      title,
      text: `${down > 1 ? "They take" : "It takes"} no writes, as far as ${topology.answeredBy} can see. ${nodes}${lists}`,
    };
  }
  return findings.length > 0
    ? { tone: "warn", title: "The cluster is degraded", text: `${nodes} No shard is down.` }
    : { tone: "ok", title: "The cluster is healthy", text: "Every node answers, and no shard has a problem." };
}

/** @returns {Verdict} */
function judgeWithoutData() {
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
export function verdictSection({ tone, title, text, command }) {
  const words = h(
    "div",
    {},
    h("h1", { "aria-live": "polite" }, title),
    h("p", {}, `${text} `, command && h("code", {}, command)),
  );
  return h(
    `section.verdict.${tone}`,
    { id: "verdict" },
    h("div.headline", {}, icon(tone), words),
    state.topology && !isStale() && figures(state.topology),
  );
}

/** @param {Topology} topology */
function figures({ nodes, shards }) {
  const replicas = shards.flatMap((shard) => shard.replicas);
  const shares = {
    "Nodes up": nodes.map((node) => node.reachable),
    "Healthy shards": shards.map((shard) => shard.state === "healthy"),
    "Healthy replicas": replicas.map((replica) => replica.health === "healthy"),
  };
  const views = Object.entries(shares).map(([name, good]) =>
    h(
      "div",
      {},
      h("dt.muted", {}, name),
      h("dd", {}, `${number(good.filter(Boolean).length)} of ${number(good.length)}`),
    ),
  );
  return h("dl.figures", {}, ...views);
}

/** @param {Finding[]} findings */
export function problemsSection(findings) {
  const list = foldedList("problems", findings, ({ status, subject, text, filter }) =>
    h(
      "li.problem",
      { key: filter ?? subject },
      badge(status),
      filter ? shardsLink(subject, filter) : h("span", {}, subject),
      h("p", {}, text),
    ),
  );
  return findings.length > 0 && section("problems", "Problems", [], list);
}

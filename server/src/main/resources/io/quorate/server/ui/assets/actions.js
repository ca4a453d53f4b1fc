// What each action would do to the cluster as it is now. Pure: an open dialog asks again after every poll.
/** @import {Call, Shard, Topology} from "./api.js" */
import { count, duration } from "./format.js";
import { isMultiMaster, isWorking } from "./status.js";

/**
 * @typedef {object} Proposal
 * @property {string} verb the label of its buttons
 * @property {string} title
 * @property {string} consequence
 * @property {string | false} [warning]
 * @property {string | false} [obstacle] why it is impossible now
 * @property {boolean} [destructive]
 * @property {{name: string, options: {value: string, text: string}[]}[]} [fields]
 * @property {Call} call
 * @property {string} success
 */
/** @typedef {(topology: Topology, choices: Record<string, string>) => Proposal} Operation */

/**
 * @param {string} name the shard
 * @param {string} node
 * @returns {Operation}
 */
export function transferLeadership(name, node) {
  return ({ shards, nodes, planner }) => {
    const shard = shards.find((each) => each.name === name);
    const replica = shard?.replicas.find((each) => each.node === node);
    const policy = planner?.policy;
    const movesLeaders = policy?.enabled && (policy.balanceLeaders || policy.preferredZones.length > 0);
    return {
      verb: "Make leader",
      title: `Make ${node} the leader of ${name}`,
      consequence: `Writes to ${name} pause briefly while ${shard?.leader ?? "its leader"} hands over. No acknowledged write is lost.`,
      warning: nodes.some((each) => each.name === node && each.maintenance)
        ? `${node} is in maintenance.`
        : movesLeaders && "Automatic failover also places leaders, and may move this one again.",
      obstacle:
        whyUnchangeable(shard) ||
        (shard?.leader === node && `${node} is already the leader.`) ||
        (!(replica && isWorking(replica)) && `${node} has no working replica of ${name}.`),
      call: { method: "POST", path: "replication/failover", body: { shard: name, node } },
      success: `${node} now leads ${name}.`,
    };
  };
}

/** @type {Record<string, string>} */
const ROLE_EFFECTS = {
  voter: "receives a full copy of the shard, which loads disks and network. It votes once it has caught up.",
  observer: "receives a full copy of the shard, which loads disks and network. It does not vote.",
  witness: "keeps the log and votes, but holds no data and serves no reads.",
  gossip: "receives a full copy of the shard, which loads disks and network. It then takes writes.",
};

/**
 * @param {string} name the shard
 * @returns {Operation}
 */
export function addReplica(name) {
  return ({ shards, nodes }, { node = "", role = "voter" }) => {
    const shard = shards.find((each) => each.name === name);
    const gossip = shard !== undefined && isMultiMaster(shard);
    const free = nodes.filter(
      (each) => each.reachable && !shard?.replicas.some((replica) => replica.node === each.name),
    );
    const options = free.map((each) => ({
      value: each.name,
      text: [each.name, each.zone, each.spare && "spare", each.maintenance && "in maintenance"]
        .filter(Boolean)
        .join(" · "),
    }));
    const roles = ["voter", "observer", ...(shard?.engine === "raft" ? ["witness"] : [])];
    const voters = votersOf(shard).length + 1;
    return {
      verb: "Add replica",
      title: `Add a replica to ${name}`,
      fields: [
        { name: "node", options },
        ...(gossip ? [] : [{ name: "role", options: roles.map((value) => ({ value, text: value })) }]),
      ],
      consequence: `${node} ${ROLE_EFFECTS[gossip ? "gossip" : role]}`,
      warning:
        !gossip &&
        role !== "observer" &&
        voters % 2 === 0 &&
        `${voters} voters tolerate no more failures than ${voters - 1}.`,
      obstacle:
        whyUnchangeable(shard) ||
        (free.length === 0 && "Every reachable node has a replica. To add a node, run: quorate nodes add HOST:PORT") ||
        (node !== "" && !free.some((each) => each.name === node) && `${node} is unreachable or already has a replica.`),
      call: { method: "POST", path: "replication/replicas", body: { shard: name, node, role }, timeoutMillis: 600_000 },
      success: `${node} now has a replica of ${name}.`,
    };
  };
}

/**
 * @param {string} name the shard
 * @param {string} node
 * @returns {Operation}
 */
export function removeReplica(name, node) {
  return ({ shards }) => {
    const shard = shards.find((each) => each.name === name);
    const handover = shard?.leader === node ? " It is the leader, so writes pause briefly." : "";
    const witness = shard?.replicas.some((each) => each.node === node && each.role === "witness");
    return {
      verb: "Remove",
      title: `Remove ${node} from ${name}`,
      destructive: true,
      consequence: `${node} leaves ${name}, and its ${witness ? "log" : "copy of the data"} is deleted permanently.${handover}`,
      warning: shard && [riskOfRemoval(shard, node), !witness && lastCopy(shard, node)].filter(Boolean).join(" "),
      obstacle:
        whyUnchangeable(shard) ||
        (!shard?.replicas.some((each) => each.node === node) && `${node} no longer has a replica of ${name}.`) ||
        (!shard?.replicas.some((each) => each.node !== node && each.role === "voter") &&
          "The last voter cannot be removed."),
      call: { method: "DELETE", path: "replication/replicas", query: { shard: name, node } },
      success: `${node} was removed from ${name}.`,
    };
  };
}

/**
 * @param {Shard} shard
 * @param {string} node
 */
function riskOfRemoval(shard, node) {
  if (isMultiMaster(shard))
    return `If ${node} does not answer, the writes that only it has are lost, unless it returns with its disk.`;
  const remaining = votersOf(shard).filter((each) => each.node !== node);
  if (remaining.length === votersOf(shard).length) return undefined;
  const working = remaining.filter(isWorking).length;
  const margin = working - (Math.floor(remaining.length / 2) + 1);
  const left = `That leaves ${count(remaining.length, "voter")}, ${working} working.`;
  if (margin < 0) return `${left} This is no majority, so the shard could not take writes.`;
  return margin === 0
    ? `${left} One more failure would stop all writes.`
    : `${left} A majority survives ${count(margin, "more failure")}.`;
}

/**
 * @param {Shard} shard
 * @param {string} node
 */
function lastCopy(shard, node) {
  const remaining = shard.replicas.filter((each) => each.node !== node);
  const copies = remaining.filter((each) => each.role !== "witness");
  const reason = copies.length < remaining.length ? " A witness holds none." : "";
  return copies.length === 1 && `Only one copy of the data is left, on ${copies[0]?.node}.${reason}`;
}

/**
 * @param {string} node
 * @param {boolean} begin
 * @returns {Operation}
 */
export function maintenance(node, begin) {
  return ({ planner, metadataLeader }) => {
    const policy = planner?.policy;
    const verb = begin ? "Start maintenance" : "End maintenance";
    const delay = policy ? ` for ${duration(policy.replaceAfterMillis)}` : "";
    const idle = policy && (!policy.enabled || policy.paused);
    return {
      verb,
      title: `${verb} of ${node}`,
      consequence: begin
        ? `While automatic failover runs, it moves leaders off ${node}, gives it no new replicas, and does not replace it if it stops.`
        : `While automatic failover runs, it may give ${node} leaders and replicas again, and replaces it if it stays failed${delay}.`,
      warning:
        begin &&
        idle &&
        `Automatic failover is ${policy.enabled ? "paused" : "disabled"}, so leaders stay on ${node} until you transfer them.`,
      obstacle: !metadataLeader && "The metadata shard has no leader.",
      call: { method: begin ? "PUT" : "DELETE", path: `planner/maintenance/${encodeURIComponent(node)}` },
      success: begin ? `${node} is in maintenance.` : `The maintenance of ${node} has ended.`,
    };
  };
}

/** @param {Shard | undefined} shard */
function votersOf(shard) {
  return shard?.replicas.filter((each) => each.role !== "observer") ?? [];
}

/** @param {Shard | undefined} shard */
function whyUnchangeable(shard) {
  if (!shard) return "The shard no longer exists.";
  if (shard.lifecycle !== "active") return `The cluster is still ${shard.lifecycle} the shard.`;
  return !shard.leader && !isMultiMaster(shard) && "The shard has no leader.";
}

// The nodes, by zone. They keep their places when their health changes.
/** @import {Node, Topology} from "./api.js" */
import { maintenance } from "./actions.js";
import { actionButton } from "./dialog.js";
import { h } from "./dom.js";
import { compareNames, count, number } from "./format.js";
import { shardsLink } from "./shards.js";
import { usage } from "./usage.js";
import { badge, section, toneOf } from "./widgets.js";

/** @param {Topology} topology */
export function nodesSection(topology) {
  const nodes = [...topology.nodes].sort((a, b) => compareNames(a.name, b.name));
  const zones = [...new Set(nodes.map((node) => node.zone ?? ""))].sort(compareNames);
  const groups = zones.map((zone) => {
    const cards = nodes.filter((node) => (node.zone ?? "") === zone).map((node) => card(topology, node));
    const title = zone ? `Zone ${zone}` : "No zone";
    return h("div", { key: zone }, h("h3.muted.clip", { title }, title), h("ul.cards", {}, ...cards));
  });
  const hint = h("p.muted.end", {}, "To set zones, run ", h("code", {}, "quorate nodes zone NODE ZONE"));
  const tools = [h("span.muted", {}, number(nodes.length)), !zones.some(Boolean) && hint];
  return section("nodes", "Nodes", tools, h("div.zones", {}, ...groups));
}

/**
 * @param {Topology} topology
 * @param {Node} node
 */
function card(topology, node) {
  const { name } = node;
  const hosted = topology.shards.filter((shard) => shard.replicas.some((replica) => replica.node === name));
  const led = hosted.filter((shard) => shard.leader === name);
  return h(
    `li.node.${toneOf(node.health)}`,
    { key: name, "data-node": name },
    h("div.row", {}, h("h4.grow", {}, name), badge(node.health)),
    h(
      "div.row",
      {},
      h("span.muted", {}, node.address),
      node.maintenance && badge("maintenance"),
      node.spare && badge("spare"),
    ),
    usage(node),
    h(
      "div.row",
      {},
      shardsLink(count(hosted.length, "replica"), `node:${name}`),
      h("span.muted", { "aria-hidden": true }, "·"),
      shardsLink(`leads ${number(led.length)}`, `leader:${name}`),
      h("div.end", {}, actionButton(topology, maintenance(name, !node.maintenance))),
    ),
  );
}

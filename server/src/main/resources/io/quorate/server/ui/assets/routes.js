// The routes, and which keys each sends to which shard. Boundaries are users' keys, so they are only ever text.
/** @import {Route, RoutePart, Shard, Topology} from "./api.js" */
import { h } from "./dom.js";
import { number } from "./format.js";
import { shardsLink } from "./shards.js";
import { shardStatus } from "./status.js";
import { badge, empty, foldedList, section } from "./widgets.js";

/** @param {Topology} topology */
export function routesSection({ routes, shards }) {
  const byName = new Map(shards.map((shard) => [shard.name, shard]));
  return section(
    "routes",
    "Routes",
    [],
    !routes && empty("No replica of the metadata has reported the routes. To read them, run", "quorate topology show"),
    routes?.length === 0 && empty("The cluster has no route. To add one, run", "quorate topology apply FILE"),
    routes && foldedList("routes", routes, (route) => routeItem(route, byName)),
  );
}

/**
 * @param {Route} route
 * @param {Map<string, Shard>} shards
 */
function routeItem({ name, kind, parts }, shards) {
  const arcs = parts.reduce((sum, part) => sum + (part.arcs ?? 0), 0);
  return h(
    "li",
    { key: name },
    h(
      "p.row",
      {},
      h("strong.grow", {}, shardsLink(name, `route:${name}`)),
      h("span.muted", {}, kind === "hash" ? "By hash" : "By ranges"),
    ),
    foldedList(`parts of ${name}`, parts, (part) => partItem(part, arcs, shards.get(part.shard))),
  );
}

/**
 * @param {RoutePart} part
 * @param {number} arcs those of the whole route
 * @param {Shard | undefined} shard
 */
function partItem(part, arcs, shard) {
  const keys = part.arcs ? [`${number(part.arcs)} of ${number(arcs)} arcs`] : range(part);
  return h(
    "li",
    {},
    h(
      "p.row",
      {},
      h("span.grow", {}, ...keys, " → ", h("strong", {}, part.shard)),
      shard ? badge(shardStatus(shard)) : badge("missing", "bad"),
    ),
  );
}

/**
 * Quotes the boundaries, so that blanks at their ends show.
 * @param {RoutePart} part
 */
function range({ from, to }) {
  const key = (/** @type {string} */ text) => h("code", {}, JSON.stringify(text));
  if (from && to) return ["From ", key(from), " and below ", key(to)];
  if (from) return ["From ", key(from)];
  return to ? ["Below ", key(to)] : ["All keys"];
}

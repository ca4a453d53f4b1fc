// Which shards the table lists, in which order, and how the page's address holds that. Pure.
/** @import {Finding, Shard, Topology} from "./api.js" */
import { shardStatus } from "./status.js";

/** @typedef {{filter: string, problemsOnly: boolean, order: keyof typeof ORDERS}} Listing */

export const ORDERS = { problems: "Problems first", lag: "Most lag first", name: "By name" };

/**
 * @param {string | null} name
 * @returns {Listing["order"]}
 */
export function orderNamed(name) {
  return Object.hasOwn(ORDERS, name ?? "") ? /** @type {Listing["order"]} */ (name) : "problems";
}

/**
 * @param {string} search the query of an address
 * @returns {Listing}
 */
export function readListing(search) {
  const query = new URLSearchParams(search);
  return {
    filter: query.get("filter") ?? "",
    problemsOnly: query.get("problems") === "only",
    order: orderNamed(query.get("order")),
  };
}

/**
 * Returns the query of an address, without the defaults.
 * @param {Listing} listing
 */
export function writeListing({ filter, problemsOnly, order }) {
  return String(
    new URLSearchParams({
      ...(filter && { filter }),
      ...(problemsOnly && { problems: "only" }),
      ...(order !== "problems" && { order }),
    }),
  );
}

/**
 * @param {Topology} topology
 * @param {Shard} shard
 * @returns {Finding[]}
 */
export function findingsOf({ health }, shard) {
  return health.findings.filter((finding) => finding.shard === shard.name);
}

/**
 * A word matches a part of any field, and `field:value` the whole of one.
 * @param {Topology} topology
 * @param {Listing} listing
 */
export function matchingShards(topology, { filter, problemsOnly }) {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0 && !problemsOnly) return [...topology.shards];
  return topology.shards.filter((shard) => {
    const codes = findingsOf(topology, shard).map(({ code }) => `finding:${code}`);
    if (problemsOnly && shard.state === "healthy" && codes.length === 0) return false;
    const fields = fieldsOf(topology, shard);
    return words.every(
      (word) =>
        codes.includes(word) || fields.some(([field, value]) => value.includes(word) || `${field}:${value}` === word),
    );
  });
}

/**
 * @param {Topology} topology
 * @param {Shard} shard
 * @returns {[string, string][]}
 */
function fieldsOf({ routes = [] }, shard) {
  const { name, engine, application, leader = "" } = shard;
  const fields = Object.entries({ shard: name, engine, application, leader, state: shardStatus(shard) });
  for (const replica of shard.replicas) fields.push(["node", replica.node]);
  for (const route of routes) {
    if (route.parts.some((part) => part.shard === name)) fields.push(["route", route.name]);
  }
  return fields.map(([field, value]) => [field, value.toLowerCase()]);
}

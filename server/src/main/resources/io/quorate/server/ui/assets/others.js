// The same page on the other nodes. A page may call only the node that served it, so it goes on elsewhere by navigating there. Pure.
/** @import {Topology} from "./api.js" */

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1])$/;

/** @param {string | undefined} origin what a node says of itself */
function parse(origin = "") {
  const url = URL.parse(origin);
  return url && /^https?:$/.test(url.protocol) ? url : undefined;
}

/**
 * Returns the address of this view on each other node that answered last.
 * @param {Topology} topology
 * @param {URL} here
 */
export function otherPages({ nodes, answeredBy }, here) {
  return nodes.flatMap(({ name, reachable, httpOrigin }) => {
    const origin = parse(httpOrigin)?.origin;
    if (!origin || !reachable || name === answeredBy || origin === here.origin) return [];
    // A node's own path has no prefix that a proxy may have added.
    return [{ node: name, href: `${origin}/ui/replication/topology${here.search}${here.hash}` }];
  });
}

/**
 * Returns where the page goes by itself when its node is gone. It cannot test another node first, and a failed navigation loses the last
 * data. It therefore moves only between the ports of the viewer's own machine, where silence is no fault of a network or a proxy.
 * @param {Topology} topology
 * @param {URL} here
 */
export function successorPage(topology, here) {
  const own = parse(topology.nodes.find(({ name }) => name === topology.answeredBy)?.httpOrigin);
  const direct = own && LOOPBACK.test(own.hostname) && LOOPBACK.test(here.hostname) && own.port === here.port;
  return direct ? otherPages(topology, here).find(({ href }) => LOOPBACK.test(new URL(href).hostname)) : undefined;
}

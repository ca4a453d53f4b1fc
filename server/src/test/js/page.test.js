// The parts of the topology page that need no browser. PageStatesTest and DevPageTest run the rest in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { removeReplica } from "../../main/resources/io/quorate/server/ui/assets/actions.js";
import { matchingShards, readListing, writeListing } from "../../main/resources/io/quorate/server/ui/assets/listing.js";
import { otherPages, successorPage } from "../../main/resources/io/quorate/server/ui/assets/others.js";

const PATH = "/ui/replication/topology";

function shard(name, state = "healthy", roles = ["voter", "voter", "voter"]) {
  const replicas = roles.map((role, i) => ({ node: `n${i + 1}`, role, health: "healthy", lagEntries: 0 }));
  return { name, state, replicas, engine: "raft", application: "kv", lifecycle: "active", leader: "n1" };
}

function listed(search) {
  const topology = {
    shards: [shard("meta"), shard("left", "degraded"), shard("right"), shard("other")],
    routes: [{ name: "Tickets", parts: [{ shard: "left" }, { shard: "right" }] }],
    health: {
      findings: [
        { code: "messages_refused", shard: "left" },
        { code: "metadata_voters_few", shard: "meta" },
      ],
    },
  };
  return matchingShards(topology, readListing(search)).map(({ name }) => name);
}

function removal(roles, node) {
  return removeReplica("s", node)({ shards: [shard("s", "healthy", roles)] }, {});
}

/** n1 has answered. */
function cluster(...origins) {
  const nodes = origins.map((httpOrigin, i) => ({ name: `n${i + 1}`, reachable: true, httpOrigin }));
  return { answeredBy: "n1", nodes };
}

test("the problems include each shard that a finding names", () => {
  assert.deepEqual(listed("problems=only"), ["meta", "left"]);
  assert.deepEqual(listed("filter=finding:messages_refused"), ["left"]);
});

test("a route's name finds its shards", () => {
  assert.deepEqual(listed("filter=tick"), ["left", "right"]);
  assert.deepEqual(listed("filter=route:Tickets+state:healthy"), ["right"]);
  assert.deepEqual(listed("filter=route:tick"), []);
});

test("the address holds the whole listing, and no defaults", () => {
  const listing = { filter: "node:n2 a&b", problemsOnly: true, order: "lag" };
  assert.deepEqual(readListing(writeListing(listing)), listing);
  assert.equal(writeListing(readListing("?order=constructor&problems=no")), "");
});

test("a removal warns if one copy of the data is left", () => {
  assert.match(removal(["voter", "voter", "witness"], "n2").warning, /one copy of the data is left, on n1. A witness/);
  assert.match(removal(["voter", "observer"], "n2").warning, /one copy of the data is left, on n1.$/);
  assert.doesNotMatch(removal(["voter", "voter", "voter"], "n2").warning, /copy/);
});

test("the removal of a witness deletes no copy of the data", () => {
  const { consequence, warning } = removal(["voter", "voter", "witness"], "n3");
  assert.doesNotMatch(consequence + warning, /copy/);
});

test("the links keep the view, and lead only to HTTP ports of nodes that answered", () => {
  const topology = cluster("https://a:1", "https://b:1", "https://c:1", undefined, "ftp://e:1", "no address");
  topology.nodes[2].reachable = false;
  assert.deepEqual(otherPages(topology, new URL(`https://proxy/prefix${PATH}?order=lag#shards`)), [
    { node: "n2", href: `https://b:1${PATH}?order=lag#shards` },
  ]);
});

test("the page moves by itself only between nodes that it reaches directly on loopback", () => {
  const local = cluster("http://127.0.0.1:8001", "http://127.0.0.1:8002");
  assert.equal(successorPage(local, new URL("http://localhost:8001"))?.node, "n2");
  assert.equal(successorPage(local, new URL("http://127.0.0.1:9000")), undefined);
  assert.equal(successorPage(cluster("https://a:1", "https://b:1"), new URL("https://a:1")), undefined);
  assert.equal(successorPage(cluster("https://a:1", "https://b:1"), new URL("https://localhost:1")), undefined);
  assert.equal(successorPage(cluster("http://127.0.0.1:8001"), new URL("http://127.0.0.1:8001")), undefined);
});

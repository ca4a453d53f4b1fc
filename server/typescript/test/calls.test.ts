import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { connect, IndeterminateError, RejectedError } from "../src/index.ts";
import { type Exchange, jwt, start } from "./servers.ts";

const ADD = { topic: "t", text: "x" };
const key = (exchange: Exchange) => exchange.headers["idempotency-key"];

test("a command goes to each node at once under one key, and the next command stays at the one that answered", async (t) => {
  const { client, next, received } = await start(t, 4, { token: "secret" });
  const result = client.command("Add", ADD, { concern: "all" });
  (await next()).drop();
  (await next()).fail(503, "NO_LEADER", "rejected", { "Retry-After": "1" });
  (await next()).fail(504, "INDETERMINATE", "indeterminate");
  const last = await next();
  last.answer({ result: "done" });
  assert.equal(await result, "done");
  assert.deepEqual(
    received.map((exchange) => [exchange.node, key(exchange)]),
    [0, 1, 2, 3].map((node) => [node, key(last)]),
  );
  assert.deepEqual(
    [last.url, last.headers.authorization, JSON.parse(last.body)],
    ["/api/v1/shards/notes/commands/Add?concern=all", "Bearer secret", ADD],
  );

  const second = client.command("Add", ADD);
  const exchange = await next();
  exchange.answer({});
  await second;
  assert.equal(exchange.node, 3);
  assert.notEqual(key(exchange), key(last));
});

test("after all nodes have failed, a call waits for Retry-After and a random part of it", async (t) => {
  const { client, next, timer } = await start(t, 2);
  t.mock.method(Math, "random", () => 0.5);
  const result = client.query("Count", {});
  (await next()).fail(429, "BUSY", "rejected", { "Retry-After": "3" });
  (await next()).fail(503, "BUSY");
  await timer(3750);
  t.mock.timers.tick(3750);
  (await next()).answer({ result: 7 });
  assert.equal(await result, 7);
});

test("a frozen node costs one timeout, and is left out of the next round", async (t) => {
  const { client, next, timer, received } = await start(t, 2);
  const result = client.query("Count", {});
  await next();
  t.mock.timers.tick(10_000);
  (await next()).fail(503, "NO_LEADER");
  await timer(100);
  t.mock.timers.tick(100);
  (await next()).answer({ result: 7 });
  assert.equal(await result, 7);
  assert.deepEqual(
    received.map((exchange) => exchange.node),
    [0, 1, 1],
  );
});

for (const [status, code, name] of [
  [409, "no-note", "RefusalError"],
  [409, "REFUSED", "RefusalError"],
  [409, "CROSS_SHARD", "RejectedError"],
  [403, "FORBIDDEN", "RejectedError"],
  [500, "QUERY_FAILED", "RejectedError"],
  [501, "UNSUPPORTED", "RejectedError"],
] as const) {
  test(`${status} ${code} is a ${name}, and is not repeated`, async (t) => {
    const { client, next } = await start(t, 2);
    const result = client.query("First", { topic: "t" });
    (await next()).fail(status, code);
    await assert.rejects(result, { name, code, status, message: `detail of ${code}` });
  });
}

const doubts: Record<string, (exchange: Exchange) => void> = {
  "a broken connection": (exchange) => exchange.drop(),
  "an indeterminate answer": (exchange) => exchange.fail(504, "INDETERMINATE", "indeterminate"),
  "a proxy's 503": (exchange) => exchange.response.writeHead(503).end("<html>"),
  "half an answer": (exchange) => exchange.response.end('{"resu'),
};
for (const [doubt, cause] of Object.entries(doubts)) {
  test(`after ${doubt}, a rejection leaves the outcome indeterminate`, async (t) => {
    const { client, next } = await start(t, 2);
    const result = client.command("Add", ADD);
    cause(await next());
    const second = await next();
    second.fail(403, "FORBIDDEN");
    await assert.rejects(result, (error) => {
      assert.ok(error instanceof IndeterminateError && error.cause instanceof RejectedError);
      assert.deepEqual([error.idempotencyKey, error.cause.code], [key(second), "FORBIDDEN"]);
      return true;
    });
  });
}

test("a call sends its traceparent, and its error has the id of the answer", async (t) => {
  const { client, next } = await start(t, 1);
  const traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  const result = client.command("Add", ADD, { traceparent });
  const exchange = await next();
  exchange.fail(409, "full", "rejected");
  await assert.rejects(result, { code: "full", callId: "5f0c2a9e41d7b683" });
  assert.equal(exchange.headers.traceparent, traceparent);
});

test("a refusal answers for the earlier attempts too", async (t) => {
  const { client, next } = await start(t, 2);
  const result = client.command("Clear", { topic: "t" });
  (await next()).drop();
  (await next()).fail(409, "no-note");
  await assert.rejects(result, { name: "RefusalError", code: "no-note" });
});

test("a command that no node has taken is rejected at its deadline", async (t) => {
  const { client, next, timer, servers } = await start(t, 2);
  servers[0]?.close();
  const result = client.command("Add", ADD);
  (await next()).fail(503, "NO_LEADER");
  await timer(100);
  t.mock.timers.tick(30_000);
  await assert.rejects(result, { name: "RejectedError", code: "NO_LEADER" });
});

test("a deadline or an abort during an attempt leaves a change indeterminate, but not a query", async (t) => {
  const { client, next } = await start(t, 1, { timeoutMillis: 500 });
  const late = client.command("Add", ADD, { idempotencyKey: "cart-1" });
  await next();
  t.mock.timers.tick(500);
  await assert.rejects(late, { name: "IndeterminateError", idempotencyKey: "cart-1" });

  const stop = new AbortController();
  const { signal } = stop;
  const checks = [
    assert.rejects(client.command("Add", ADD, { signal }), { name: "IndeterminateError" }),
    assert.rejects(client.acknowledge("added", [{ receipt: "r" }], { signal }), { name: "IndeterminateError" }),
    assert.rejects(client.query("Count", {}, { signal }), { name: "AbortError" }),
  ];
  for (const _ of checks) await next();
  stop.abort();
  await Promise.all(checks);
  await assert.rejects(client.command("Add", ADD, { signal }), { name: "AbortError" });
});

test("a call leaves no listener on its signal", async (t) => {
  const { client, next } = await start(t, 1);
  const { signal } = new AbortController();
  const result = client.query("Count", {}, { signal });
  (await next()).answer({ result: 1 });
  await result;
  assert.deepEqual(getEventListeners(signal, "abort"), []);
});

test("calls that get 401 share one renewal, even if their answer comes after it", async (t) => {
  let renewals = 0;
  const asked = Promise.withResolvers<void>();
  const granted = Promise.withResolvers<void>();
  let current = jwt({ sub: "ann", exp: 1 });
  const { client, next } = await start(t, 1, {
    token: async ({ renew }) => {
      if (renew) {
        renewals++;
        asked.resolve();
        await granted.promise;
        current = jwt({ sub: "ann", exp: 2 });
      }
      return current;
    },
  });
  const results = [1, 2, 3].map(() => client.command("Add", ADD));
  const [one, two, late] = [await next(), await next(), await next()];
  one.fail(401, "UNAUTHENTICATED");
  two.fail(401, "UNAUTHENTICATED");
  await asked.promise;
  results.push(client.command("Add", ADD));
  granted.resolve();
  const repeats = [await next(), await next(), await next()];
  late.fail(401, "UNAUTHENTICATED");
  repeats.push(await next());
  for (const repeat of repeats) repeat.answer({});
  await Promise.all(results);
  assert.equal(renewals, 1);
  assert.ok(repeats.every((repeat) => repeat.headers.authorization === `Bearer ${current}`));
  assert.ok([one, two, late].every((first) => repeats.map(key).includes(key(first))));
});

test("a renewed token that is refused too ends the call", async (t) => {
  const { client, next } = await start(t, 1, { token: ({ renew }) => (renew ? "new" : "old") });
  const result = client.command("Add", ADD);
  (await next()).fail(401, "UNAUTHENTICATED");
  (await next()).fail(401, "UNAUTHENTICATED");
  await assert.rejects(result, { name: "RejectedError", status: 401 });
});

test("a function that makes a new token each time gets three attempts", async (t) => {
  let number = 0;
  const { client, next } = await start(t, 1, { token: () => `token-${number++}` });
  const result = client.command("Add", ADD);
  for (let attempts = 0; attempts < 3; attempts++) (await next()).fail(401, "UNAUTHENTICATED");
  await assert.rejects(result, { name: "RejectedError", status: 401 });
});

test("a call whose signal times out leaves its node for the next call", async (t) => {
  const { client, next } = await start(t, 2);
  const stop = new AbortController();
  const first = client.query("Count", {}, stop);
  await next();
  stop.abort(new DOMException("too slow", "TimeoutError"));
  await assert.rejects(first, { name: "TimeoutError" });
  const second = client.query("Count", {});
  const exchange = await next();
  exchange.answer({ result: exchange.node });
  assert.equal(await second, 1);
});

for (const [change, before, after] of [
  ["another subject", jwt({ sub: "ann" }), jwt({ sub: "bob" })],
  ["another issuer", jwt({ sub: "ann" }), jwt({ sub: "ann", iss: "other" })],
  ["another user of dev", "dev:login|ann", "dev:login|bob"],
  ["no user", jwt({ sub: "ann" }), undefined],
]) {
  test(`a command is not repeated for ${change}`, async (t) => {
    let token = before;
    const { client, next, received } = await start(t, 2, { token: () => token });
    const result = client.command("Add", ADD);
    const first = await next();
    token = after;
    first.drop();
    await assert.rejects(result, (error) => {
      assert.ok(error instanceof IndeterminateError && error.cause instanceof RejectedError);
      return error.cause.code === "USER_CHANGED";
    });
    assert.equal(received.length, 1);
  });
}

test("a token function that fails or hangs rejects the call", async (t) => {
  let token = (): Promise<string> => Promise.reject(new Error("signed out"));
  const { client, timer } = await start(t, 1, { token: () => token(), timeoutMillis: 500 });
  await assert.rejects(client.command("Add", ADD), { name: "RejectedError", code: "NO_TOKEN", message: /signed out/ });
  await timer(30_000);
  token = () => new Promise(() => {});
  const result = client.command("Add", ADD);
  await timer(30_000);
  t.mock.timers.tick(500);
  await assert.rejects(result, { name: "RejectedError", code: "NO_TOKEN" });
});

test("an outbox's wait does not count as silence, and its events are acknowledged by their receipts", async (t) => {
  const { client, next } = await start(t, 1, { attemptTimeoutMillis: 1000, timeoutMillis: 2000 });
  const events = client.receive("added");
  const receive = await next();
  t.mock.timers.tick(5500);
  receive.answer({ events: [{ id: "1", receipt: "r1" }] });
  const done = client.acknowledge("added", await events);
  const acknowledge = await next();
  acknowledge.response.writeHead(204).end();
  await done;
  assert.deepEqual([acknowledge.body, key(acknowledge)], ['{"receipts":["r1"]}', undefined]);
});

test("bad arguments are named, and nothing is sent", async (t) => {
  const { client, received } = await start(t, 1, { token: "a\nsecret" });
  const nodes = ["http://127.0.0.1:1"];
  assert.throws(() => connect({ nodes: [], route: "notes" }), /at least one address/);
  assert.throws(() => connect({ nodes: ["localhost:7101"], route: "notes" }), /but is 'localhost:7101'/);
  assert.throws(() => connect({ nodes, route: ".." }), /route must be a name/);
  assert.throws(() => connect({ nodes, route: "notes", timeoutMillis: 0 }), /timeoutMillis must be above 0/);
  await assert.rejects(client.command("Add", ADD, { idempotencyKey: "ü" }), /printable ASCII/);
  await assert.rejects(client.query("Count", {}), { name: "TypeError", message: /^a token must be [A-Za-z ]+$/ });
  assert.deepEqual(received, []);
});

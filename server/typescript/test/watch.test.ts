import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import type { Update } from "../src/index.ts";
import { applyPatch } from "../src/patch.ts";
import { jwt, start } from "./servers.ts";

const TOPIC = { topic: "t" };
const EXPIRED = { status: 401, code: "UNAUTHENTICATED", detail: "the token has expired" };

/** Returns the next update's result, or else its state and code. */
async function take(watch: AsyncGenerator<Update<unknown>, void>): Promise<unknown> {
  const { value } = await watch.next();
  assert.ok(value);
  return value.state === "live" ? value.result : `${value.state} ${value.error.code}`;
}

/** Starts a watch of a list, and waits for its first result. */
async function live(...parameters: Parameters<typeof start>) {
  const cluster = await start(...parameters);
  const stop = new AbortController();
  parameters[0].after(() => stop.abort());
  const watch = cluster.client.watch("Mine", TOPIC, stop);
  const first = take(watch);
  const stream = await cluster.next();
  stream.event({ result: ["a"] });
  return { ...cluster, watch, stream, stop, first: (await first) as string[] };
}

test("patches and the consumer never change each other's results, and a refusal does not end the watch", async (t) => {
  const { watch, stream, first } = await live(t, 1);
  assert.equal(stream.url, "/api/v1/shards/notes/watches/Mine?diff=true");
  assert.notEqual(stream.headers.accept, "text/event-stream");
  first.push("mine");
  stream.event([{ op: "add", path: "/result/0", value: "b" }], "patch");
  assert.deepEqual(await take(watch), ["b", "a"]);
  assert.deepEqual(first, ["a", "mine"]);
  stream.event({ status: 409, code: "no-note", detail: "there is none" }, "refusal");
  assert.equal(await take(watch), "refused no-note");
  for (const byte of Buffer.from('event: later\ndata: x\n\ndata: {"result":["é"]}\n\n')) stream.write(Buffer.of(byte));
  assert.deepEqual(await take(watch), ["é"]);
});

test("a slow consumer gets only the newest result", async (t) => {
  const { watch, stream, timer } = await live(t, 1);
  stream.write('data: {"result":[1]}\n\nevent: patch\ndata: [{"op":"add","path":"/result/-","value":2}]\n\n');
  for (let chunks = 0; chunks <= 2; chunks++) await timer(9000);
  assert.deepEqual(await take(watch), [1, 2]);
});

test("heartbeats keep a watch, and 9 s of silence move it to the next node", async (t) => {
  const { watch, stream, timer, next } = await live(t, 2);
  await timer(9000);
  await timer(9000);
  for (let beats = 0; beats < 3; beats++) {
    t.mock.timers.tick(8999);
    stream.write(":\n\n");
    await timer(9000);
  }
  stream.event({ result: ["b"] });
  assert.deepEqual(await take(watch), ["b"]);
  t.mock.timers.tick(9000);
  assert.equal(await take(watch), "reconnecting NO_ANSWER");
  const second = await next();
  second.event({ result: ["c"] });
  assert.deepEqual([second.node, await take(watch)], [1, ["c"]]);
});

test("a watch resumes after a closed stream, a temporary end, a patch that does not fit, and a frozen node", async (t) => {
  const { watch, stream, next } = await live(t, 5);
  stream.response.end();
  assert.equal(await take(watch), "reconnecting NO_ANSWER");
  (await next()).event({ status: 503, code: "NO_LEADER", detail: "" }, "end");
  assert.equal(await take(watch), "reconnecting NO_LEADER");
  (await next()).event([{ op: "remove", path: "/result/0" }], "patch");
  assert.equal(await take(watch), "reconnecting NO_ANSWER");
  await next();
  t.mock.timers.tick(9000);
  assert.equal(await take(watch), "reconnecting NO_ANSWER");
  (await next()).event({ result: ["b"] });
  assert.deepEqual(await take(watch), ["b"]);
});

test("a new watch reports a lost connection only after its first seconds", async (t) => {
  const { client, next } = await start(t, 3);
  const stop = new AbortController();
  t.after(() => stop.abort());
  const first = take(client.watch("Mine", TOPIC, stop));
  const asked: number[] = [];
  while (asked.length < 4) {
    const dropped = await next();
    asked.push(dropped.node);
    dropped.response.destroy();
  }
  const stream = await next();
  stream.event({ result: ["a"] });
  assert.deepEqual([asked, stream.node, await first], [[0, 0, 0, 0], 1, ["a"]]);

  const second = take(client.watch("Mine", TOPIC, stop));
  const attempt = await next();
  t.mock.timers.tick(5000);
  attempt.response.destroy();
  assert.equal(await second, "reconnecting NO_ANSWER");
});

test("the pauses grow while streams end as soon as they begin", async (t) => {
  const { stream, next, timer } = await live(t, 1);
  stream.response.end();
  for (const pause of [100, 200, 400, 800, 1600, 2000, 2000]) {
    await timer(pause);
    t.mock.timers.tick(pause);
    const again = await next();
    again.event({ result: [] });
    again.response.end();
  }
  await timer(2000);
});

test("each expiry renews the token, also after an outage of the provider", async (t) => {
  let exp = 0;
  let down = false;
  const { watch, stream, next, timer } = await live(t, 1, {
    token: ({ renew }) => {
      if (renew && down) throw new Error("the provider is down");
      return jwt({ sub: "ann", exp: renew ? ++exp : exp });
    },
  });
  stream.event(EXPIRED, "end");
  assert.equal(await take(watch), "reconnecting UNAUTHENTICATED");
  const second = await next();
  second.event({ result: ["b"] });
  assert.deepEqual(await take(watch), ["b"]);
  down = true;
  second.event(EXPIRED, "end");
  await timer(2000);
  assert.equal(await take(watch), "reconnecting NO_TOKEN");
  down = false;
  t.mock.timers.tick(2000);
  assert.equal((await next()).headers.authorization, `Bearer ${jwt({ sub: "ann", exp: 2 })}`);
});

test("a renewed token that expires during an outage is renewed again", async (t) => {
  let exp = 0;
  const { stream, next } = await live(t, 2, { token: ({ renew }) => jwt({ sub: "ann", exp: renew ? ++exp : exp }) });
  stream.event(EXPIRED, "end");
  (await next()).drop();
  (await next()).fail(401, "UNAUTHENTICATED");
  assert.equal((await next()).headers.authorization, `Bearer ${jwt({ sub: "ann", exp: 2 })}`);
});

test("a watch does not continue as another user", async (t) => {
  const { watch, stream } = await live(t, 1, { token: ({ renew }) => jwt({ sub: renew ? "bob" : "ann" }) });
  stream.event(EXPIRED, "end");
  await assert.rejects(Array.fromAsync(watch), { name: "RejectedError", code: "USER_CHANGED" });
});

for (const problem of [EXPIRED, { status: 403, code: "FORBIDDEN" }, { status: 500, code: "QUERY_FAILED" }]) {
  test(`${problem.code} ends a watch with a fixed token`, async (t) => {
    const { watch, stream } = await live(t, 2, { token: "fixed" });
    stream.event(problem, "end");
    await assert.rejects(Array.fromAsync(watch), { name: "RejectedError", code: problem.code });
  });
}

test("a node that does not know differences is asked for whole results", async (t) => {
  const { client, next } = await start(t, 1);
  const failed = assert.rejects(client.watch("Mine", TOPIC).next(), { code: "bad-topic" });
  (await next()).fail(400, "INVALID");
  const second = await next();
  assert.equal(second.url, "/api/v1/shards/notes/watches/Mine");
  second.fail(400, "bad-topic");
  await failed;
});

test("leaving the loop closes the stream", async (t) => {
  const { watch, stream } = await live(t, 1);
  await Promise.all([once(stream.response, "close"), watch.return()]);
  assert.ok(stream.response.destroyed);
});

test("an abort closes the stream, and ends a waiting loop without an error", async (t) => {
  const { watch, stream, stop } = await live(t, 1);
  const rest = Array.fromAsync(watch);
  stop.abort();
  await once(stream.response, "close");
  assert.deepEqual(await rest, []);
});

test("a patch treats every key as data", () => {
  const patched = applyPatch(JSON.parse('{"constructor":"c","a/b~":[1,2,3],"":0}'), [
    { op: "add", path: "/__proto__", value: { x: 1 } },
    { op: "replace", path: "/__proto__/x", value: null },
    { op: "remove", path: "/constructor" },
    { op: "remove", path: "/a~1b~0/0" },
    { op: "replace", path: "/a~1b~0/1", value: [4] },
    { op: "replace", path: "/", value: 5 },
  ]);
  assert.equal(JSON.stringify(patched), '{"a/b~":[2,[4]],"":5,"__proto__":{"x":null}}');
  assert.equal(applyPatch({}, [{ op: "replace", path: "", value: 1 }]), 1);
  assert.throws(() => applyPatch({}, [{ op: "add", path: "/__proto__/x", value: 1 }]), /cannot add/);
  assert.throws(() => applyPatch([], [{ op: "add", path: "/1", value: 1 }]), /cannot add/);
});

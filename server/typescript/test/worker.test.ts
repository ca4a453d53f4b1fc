import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { type TestContext, test } from "node:test";
import type { WorkOptions } from "../src/index.ts";
import { type Exchange, start } from "./servers.ts";

/** An id such as `a1` is also the receipt, and its letter is the key. */
const batch = (...ids: string[]) => ({ events: ids.map((id) => ({ id, key: id[0], receipt: id })) });
const action = (exchange: Exchange) => new URL(exchange.url, "http://node").pathname.split("/").at(-1);
const done = (exchange: Exchange) => exchange.response.writeHead(204).end();

async function until(condition: () => unknown): Promise<void> {
  while (!condition()) await new Promise(setImmediate);
}

/** Starts a worker whose handlers wait until the test ends them. */
async function startWorker(t: TestContext, options: WorkOptions = {}) {
  // It runs before the servers close. A worker that is left would retry for ever.
  t.after(async () => {
    let running = true;
    void ended.catch(() => {}).then(() => (running = false));
    stop.abort();
    await until(() => {
      for (const call of calls.values()) call.resolve();
      for (const exchange of received) if (!exchange.response.headersSent) exchange.answer(batch());
      return !running;
    });
  });
  const { client, received, timer } = await start(t, 1, { timeoutMillis: 600_000, attemptTimeoutMillis: 600_000 });
  const stop = new AbortController();
  const calls = new Map<string, PromiseWithResolvers<void> & { signal: AbortSignal }>();
  const errors: unknown[] = [];
  const taken = new Set<Exchange>();
  const ended = client.work(
    "added",
    (event, signal) => {
      const call = { ...Promise.withResolvers<void>(), signal };
      calls.set(event.id, call);
      return call.promise;
    },
    { signal: stop.signal, onError: (error) => errors.push(error), ...options },
  );
  async function request(name: string): Promise<Exchange> {
    const find = () => received.find((exchange) => action(exchange) === name && !taken.has(exchange));
    await until(find);
    const exchange = find() as Exchange;
    taken.add(exchange);
    return exchange;
  }
  return {
    stop,
    errors,
    ended,
    timer,
    request,
    received,
    begun: () => [...calls.keys()],
    async call(id: string) {
      await until(() => calls.has(id));
      return calls.get(id) ?? assert.fail();
    },
    async expect(name: string, body: object) {
      const exchange = await request(name);
      assert.deepEqual(JSON.parse(exchange.body), body);
      done(exchange);
    },
  };
}

test("a worker handles a key in order and a limited number of keys side by side, and reports a failure", async (t) => {
  const worker = await startWorker(t, { concurrency: 2, maxAttempts: 5 });
  const receive = await worker.request("receive");
  assert.match(receive.url, /leaseMillis=30000&maxEvents=2&maxAttempts=5$/);
  receive.answer(batch("a1", "a2", "a3", "b1", "c1"));
  await worker.call("b1");
  assert.deepEqual(worker.begun(), ["a1", "b1"]);
  (await worker.call("a1")).resolve();
  const failure = new Error("no luck");
  (await worker.call("a2")).reject(failure);
  await worker.expect("acknowledge", { receipts: ["a1"] });
  await worker.expect("fail", { receipts: ["a2"], reason: "Error: no luck" });
  assert.deepEqual([worker.begun(), worker.errors], [["a1", "b1", "a2", "c1"], [failure]]);
  assert.equal(worker.received.filter((exchange) => action(exchange) === "receive").length, 1);
});

test("a worker releases the keys that it cannot begin soon", async (t) => {
  const worker = await startWorker(t, { concurrency: 1 });
  (await worker.request("receive")).answer(batch("a1", "b1", "b2"));
  await worker.call("a1");
  t.mock.timers.tick(2000);
  await worker.expect("release", { receipts: ["b1"] });
});

test("a worker extends the lease of its open keys, and begins no event once it is lost", async (t) => {
  const worker = await startWorker(t, { concurrency: 2 });
  (await worker.request("receive")).answer(batch("a1", "a2", "b1"));
  (await worker.call("b1")).resolve();
  await worker.expect("acknowledge", { receipts: ["b1"] });
  await worker.timer(10_000);
  t.mock.timers.tick(10_000);
  (await worker.request("extend")).fail(409, "LEASE_LOST");
  const slow = await worker.call("a1");
  await until(() => slow.signal.aborted);
  slow.resolve();
  await new Promise(setImmediate);
  assert.deepEqual(worker.begun(), ["a1", "b1"]);
  await worker.expect("acknowledge", { receipts: ["a1"] });
  assert.deepEqual(JSON.parse(worker.received.find((it) => action(it) === "extend")?.body ?? ""), { receipts: ["a1"] });
});

test("a handler is interrupted if the lease runs out during an outage", async (t) => {
  const worker = await startWorker(t, { concurrency: 1 });
  (await worker.request("receive")).answer(batch("a1"));
  const { signal } = await worker.call("a1");
  t.mock.timers.tick(30_000);
  assert.equal(signal.reason.name, "TimeoutError");
});

test("a worker that stops waits for its handlers, and releases the rest and what its last request brings", async (t) => {
  const worker = await startWorker(t);
  (await worker.request("receive")).answer(batch("a1", "a2", "b1"));
  const last = await worker.request("receive");
  worker.stop.abort();
  const interrupted = await worker.call("b1");
  interrupted.reject(interrupted.signal.reason);
  await worker.expect("release", { receipts: ["b1"] });
  last.answer(batch("c1"));
  await worker.expect("release", { receipts: ["c1"] });
  (await worker.call("a1")).resolve();
  await worker.expect("acknowledge", { receipts: ["a1"] });
  await worker.expect("release", { receipts: ["a2"] });
  await worker.ended;
  assert.deepEqual([worker.begun(), worker.errors], [["a1", "b1"], []]);
  assert.deepEqual(getEventListeners(worker.stop.signal, "abort"), []);
});

test("a worker outlasts an outage, and ends at an error that no attempt can cure", async (t) => {
  const worker = await startWorker(t);
  await worker.request("receive");
  t.mock.timers.tick(602_000);
  await until(() => worker.errors.length > 0);
  t.mock.timers.tick(1000);
  (await worker.request("receive")).fail(403, "FORBIDDEN");
  await assert.rejects(worker.ended, { name: "RejectedError", status: 403 });
});

test("the calls for a lease send their options", async (t) => {
  const { client, next } = await start(t, 1);
  const events = [{ receipt: "r" }];
  async function sent(call: Promise<void>): Promise<string> {
    const exchange = await next();
    done(exchange);
    await call;
    return `${exchange.url.split("/").at(-1)} ${exchange.body}`;
  }
  assert.equal(
    await sent(client.fail("added", events, { reason: "bad", setAside: true })),
    'fail {"receipts":["r"],"reason":"bad","setAside":true}',
  );
  assert.equal(await sent(client.release("added", events)), 'release {"receipts":["r"]}');
  assert.equal(
    await sent(client.extend("added", events, { leaseMillis: 5000 })),
    'extend?leaseMillis=5000 {"receipts":["r"]}',
  );
  assert.equal(await sent(client.resendRows("changes" as never)), "resend-rows ");
  await assert.rejects(
    client.work("added", () => {}, { concurrency: 0 }),
    /concurrency must be/,
  );
});

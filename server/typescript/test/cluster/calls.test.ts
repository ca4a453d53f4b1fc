// TypeScriptClientTest runs this against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { connect } from "../../src/index.ts";
import type { paths } from "../notes.d.ts";

const nodes = process.env.NODES?.split(",") ?? [];
const notes = connect<paths>({ nodes, route: "notes", token: process.env.TOKEN });

test("results have the shapes of their types", async () => {
  const { result, token, missing } = await notes.commandResponse("Add", { topic: "shapes", text: "é" });
  assert.deepEqual(
    [result, missing],
    [{ topic: "shapes", owner: "worker", number: `${result.number}`, text: "é" }, []],
  );
  assert.deepEqual(await notes.query("Mine", { topic: "shapes" }, { after: token }), [result]);
  assert.equal(await notes.query("Find", { topic: "shapes", number: "0" }), null);
  assert.ok((await notes.query("Count", {})) >= 1);
  assert.equal(await notes.command("Clear", { topic: "shapes" }), undefined);
});

test("a key gets its first answer again, even if that was a refusal", async () => {
  const clear = () => notes.command("Clear", { topic: "keys" }, { idempotencyKey: "clear" });
  const add = (text: string) => notes.command("Add", { topic: "keys", text }, { idempotencyKey: "add" });
  await assert.rejects(clear, { name: "RefusalError", code: "no-note" });
  const note = await add("once");
  assert.deepEqual(await add("once"), note);
  await assert.rejects(add("other"), { name: "RejectedError", code: "IDEMPOTENCY_KEY_REUSED" });
  await assert.rejects(clear, { name: "RefusalError", code: "no-note" });
  assert.deepEqual(await notes.query("Mine", { topic: "keys" }), [note]);
});

test("a watch continues after a refusal", async () => {
  const watch = notes.watch("First", { topic: "first" });
  assert.partialDeepStrictEqual((await watch.next()).value, { state: "refused" });
  const result = await notes.command("Add", { topic: "first", text: "here" });
  assert.deepEqual((await watch.next()).value, { state: "live", result });
  await watch.return();
});

test("a watch follows a list as it grows and shrinks", async () => {
  const watch = notes.watch("Mine", { topic: "list" });
  const result: unknown[] = [];
  for (let i = 0; i < 6; i++) {
    assert.deepEqual((await watch.next()).value, { state: "live", result });
    result.push(await notes.command("Add", { topic: "list", text: `${i}`.repeat(500) }));
  }
  assert.deepEqual((await watch.next()).value, { state: "live", result });
  await notes.command("Clear", { topic: "list" });
  assert.deepEqual((await watch.next()).value, { state: "live", result: [] });
  await watch.return();
});

test("an event comes until it is acknowledged", async () => {
  const note = await notes.command("Add", { topic: "outbox", text: "sent" });
  const seen = [];
  for (let events = await notes.receive("added"); events.length > 0;) {
    seen.push(...events.filter((event) => event.key === "outbox").map((event) => event.value));
    await notes.acknowledge("added", events);
    events = await notes.receive("added", { waitMillis: 0 });
  }
  assert.deepEqual(seen, [note]);
});

test("two workers share slow work beyond their lease, keep each key's order, and repeat a failed event", async () => {
  const topics = ["w1", "w2", "w3", "w4"];
  for (const text of ["0", "1", "2"]) await Promise.all(topics.map((topic) => notes.command("Add", { topic, text })));
  const stop = new AbortController();
  const handled: { worker: number; key: string; text: string }[] = [];
  const errors: unknown[] = [];
  const options = { signal: stop.signal, concurrency: 1, leaseMillis: 3000, onError: (e: unknown) => errors.push(e) };
  const work = (worker: number) =>
    notes.work(
      "added",
      async ({ key, value, attempt }) => {
        if (key === "w2" && value.text === "1" && attempt === 1) throw "no luck";
        await setTimeout(key === "w1" && value.text === "0" ? 4500 : 20);
        if (topics.includes(key) && handled.push({ worker, key, text: value.text }) === 12) stop.abort();
      },
      options,
    );
  await Promise.all([work(0), work(1)]);
  for (const topic of topics) {
    assert.deepEqual(
      handled.filter(({ key }) => key === topic).map(({ text }) => text),
      ["0", "1", "2"],
    );
  }
  assert.equal(new Set(handled.map(({ worker }) => worker)).size, 2);
  assert.deepEqual(errors, ["no luck"]);
  assert.deepEqual(await notes.receive("added", { waitMillis: 0 }), []);
});

test("a wrong token is renewed, or else rejected", async () => {
  const stranger = connect<paths>({ nodes, route: "notes", token: "wrong" });
  await assert.rejects(stranger.command("Clear", { topic: "x" }), { name: "RejectedError", status: 401 });
  await assert.rejects(stranger.watch("Count", {}).next(), { name: "RejectedError", status: 401 });
  const late = connect<paths>({ nodes, route: "notes", token: ({ renew }) => (renew ? process.env.TOKEN : "old") });
  assert.deepEqual(await late.query("Mine", { topic: "x" }), []);
});

import { createParser, type EventSourceMessage } from "eventsource-parser";
import { type Cluster, type Message, post } from "./call.ts";
import { type QuorateError, RefusalError, RejectedError } from "./errors.ts";
import { type Failure, hasType, ofProblem, ofResponse, ofSilence, type Problem } from "./failure.ts";
import { Rounds } from "./nodes.ts";
import { applyPatch } from "./patch.ts";
import { follow, sleep, Timeout } from "./time.ts";
import { Caller, NO_TOKEN } from "./tokens.ts";

/** The present state of a watch. While it is `reconnecting`, the last result may be out of date. */
export type Update<Result> =
  | { readonly state: "live"; readonly result: Result }
  | { readonly state: "refused"; readonly error: RefusalError }
  | { readonly state: "reconnecting"; readonly error: QuorateError };

/** A node sends something every 4 s, so it has missed two heartbeats. */
const SILENCE_MILLIS = 9000;
/** A stream that ends sooner counts as a failed attempt, so that the pauses keep growing. */
const STABLE_MILLIS = 1000;
/**
 * A new watch does not report lost connections for this long, and asks the same node again a few times. Chromium drops
 * some of a page's first requests when a node asks for a client certificate.
 */
const START_MILLIS = 5000;
const REPEATS_AT_START = 3;
const TOKEN_PAUSE_MILLIS = 2000;
/** With the first type alone, a node would take the client for an EventSource, and send errors with status 200. */
const ACCEPT = "text/event-stream, application/problem+json";

type Publish = (update: Update<unknown>) => void;

/** Reads the stream however slow the consumer is, and keeps only the newest update for it. */
export async function* watch(
  cluster: Cluster,
  message: Message,
  signal: AbortSignal | undefined,
): AsyncGenerator<Update<unknown>, void, undefined> {
  const stop = new AbortController();
  follow(signal, stop);
  let newest: Update<unknown> | undefined;
  let end: { error: unknown } | undefined;
  let wake = () => {};
  keepConnected(cluster, message, stop.signal, (update) => {
    newest = update;
    wake();
  }).catch((error: unknown) => {
    end = { error };
    wake();
  });
  try {
    while (!stop.signal.aborted) {
      if (end) throw end.error;
      const update = newest;
      newest = undefined;
      if (update) {
        yield update;
      } else {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    }
  } finally {
    stop.abort();
  }
}

/** Ends only by throwing: the signal's reason, or an error that another attempt cannot cure. */
async function keepConnected(
  cluster: Cluster,
  message: Message,
  signal: AbortSignal,
  publish: Publish,
): Promise<never> {
  const caller = new Caller(cluster.tokens);
  let rounds = new Rounds(cluster.nodes);
  let hasBeenLive = false;
  const startedAt = Date.now();
  let repeats = 0;
  for (;;) {
    const node = await rounds.next(signal);
    signal.throwIfAborted();
    const headers = await authorization(caller, signal, publish);
    let liveSince: number | undefined;
    const open = (path: string) =>
      stream(node, { ...message, path }, headers, signal, (update) => {
        liveSince ??= Date.now();
        hasBeenLive = true;
        caller.notRefused();
        cluster.nodes.answered(node);
        publish(update);
      });
    let failure = await open(`${message.path}?diff=true`);
    // During an upgrade, a node of release 0.9 refuses the parameter.
    if (failure.error.status === 400 && liveSince === undefined) failure = await open(message.path);
    signal.throwIfAborted();
    if (liveSince !== undefined && Date.now() - liveSince >= STABLE_MILLIS) rounds = new Rounds(cluster.nodes);
    const { error } = failure;
    // A shard that was being watched may be a standby only while a hand-over is tried.
    if (failure.temporary || (error.code === "STANDBY" && hasBeenLive)) {
      caller.notRefused();
      const lostAtStart = !hasBeenLive && error.status === undefined && Date.now() - startedAt < START_MILLIS;
      if (!lostAtStart || ++repeats > REPEATS_AT_START) rounds.failed(node, failure);
      if (lostAtStart) continue;
    } else if (error.status === 401) {
      caller.refused(error);
      if (!hasBeenLive) continue; // No result can be out of date yet.
    } else {
      throw error;
    }
    publish({ state: "reconnecting", error });
  }
}

/** A watch outlasts an outage of the token's provider. */
async function authorization(caller: Caller, signal: AbortSignal, publish: Publish): Promise<Record<string, string>> {
  for (;;) {
    try {
      return await caller.authorization(signal);
    } catch (error) {
      if (!(error instanceof RejectedError && error.code === NO_TOKEN)) throw error;
      publish({ state: "reconnecting", error });
      await sleep(TOKEN_PAUSE_MILLIS * (1 + Math.random() / 2), signal);
      signal.throwIfAborted();
    }
  }
}

/** Publishes the updates of one connection, and returns why it has ended. */
async function stream(
  node: string,
  message: Message,
  headers: Record<string, string>,
  signal: AbortSignal,
  publish: Publish,
): Promise<Failure> {
  const silence = new Timeout(SILENCE_MILLIS, signal);
  try {
    const response = await post(node, message, { ...headers, Accept: ACCEPT }, silence.signal);
    if (!response.ok) return await ofResponse(response);
    if (!response.body || !hasType(response, "text/event-stream")) throw new Error("the answer is not a stream");
    const events: EventSourceMessage[] = [];
    const parser = createParser({ onEvent: (event) => events.push(event) });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let document: unknown;
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      silence.restart();
      parser.feed(chunk.value);
      for (const { event = "message", data } of events.splice(0)) {
        if (event === "end") return ofProblem(JSON.parse(data));
        if (event === "refusal") {
          const { code, detail, status }: Problem = JSON.parse(data);
          publish({ state: "refused", error: new RefusalError(code, detail, { status }) });
        } else if (event === "message" || event === "patch") {
          document = event === "patch" ? applyPatch(document, JSON.parse(data)) : JSON.parse(data);
          // The next patch changes the document, and the consumer may change its copy.
          publish({ state: "live", result: structuredClone((document as { result?: unknown }).result) });
        }
      }
    }
    throw new Error("the stream was closed");
  } catch (cause) {
    return ofSilence(node, cause);
  } finally {
    silence.close();
  }
}

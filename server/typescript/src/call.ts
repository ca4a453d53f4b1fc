import { IndeterminateError, RefusalError, RejectedError } from "./errors.ts";
import { type Failure, ofResponse, ofSilence } from "./failure.ts";
import { type Nodes, Rounds } from "./nodes.ts";
import { Timeout } from "./time.ts";
import { Caller, NO_TOKEN, type Tokens } from "./tokens.ts";

/** What the calls and watches of one client share. */
export interface Cluster {
  readonly nodes: Nodes;
  readonly tokens: Tokens;
}

export interface Message {
  /** From the root of a node, with its parameters. */
  readonly path: string;
  readonly body: string | undefined;
}

export interface Call extends Message {
  readonly changes: boolean;
  readonly idempotencyKey: string | undefined;
  readonly traceparent: string | undefined;
  readonly timeoutMillis: number;
  readonly attemptTimeoutMillis: number;
  readonly signal: AbortSignal | undefined;
}

/** Repeats a call until it has an answer, and returns the answer's JSON. */
export async function send(cluster: Cluster, call: Call): Promise<unknown> {
  const deadline = new Timeout(call.timeoutMillis, call.signal);
  const rounds = new Rounds(cluster.nodes);
  const caller = new Caller(cluster.tokens);
  let uncertain = false;
  let last: Failure | undefined;
  try {
    for (;;) {
      const node = await rounds.next(deadline.signal);
      deadline.signal.throwIfAborted();
      const headers = await caller.authorization(deadline.signal);
      const outcome = await attempt(node, call, headers, deadline.signal);
      if ("answer" in outcome) {
        cluster.nodes.answered(node);
        return outcome.answer;
      }
      last = outcome;
      uncertain ||= call.changes && outcome.uncertain;
      // Only a timeout counts against the node, so that calls with short ones also leave a frozen node.
      if (call.signal?.reason?.name !== "TimeoutError") call.signal?.throwIfAborted();
      if (outcome.error.status === 401) {
        caller.refused(outcome.error);
      } else if (outcome.temporary) {
        caller.notRefused();
        rounds.failed(node, outcome);
      } else {
        throw outcome.error;
      }
    }
  } catch (thrown) {
    const timedOut = deadline.signal.aborted && thrown === deadline.signal.reason && !call.signal?.aborted;
    const error = timedOut ? (last?.error ?? noToken(call)) : thrown;
    // A shard stores a refusal under the key, so it answers for all attempts. A rejection answers only for its own.
    throw uncertain && !(error instanceof RefusalError) ? new IndeterminateError(call.idempotencyKey, error) : error;
  } finally {
    deadline.close();
  }
}

function noToken(call: Call): RejectedError {
  return new RejectedError(NO_TOKEN, `the token function has not answered within ${call.timeoutMillis} ms`);
}

async function attempt(
  node: string,
  call: Call,
  headers: Record<string, string>,
  signal: AbortSignal,
): Promise<{ answer: unknown } | Failure> {
  const timeout = new Timeout(call.attemptTimeoutMillis, signal);
  try {
    const key = call.idempotencyKey === undefined ? {} : { "Idempotency-Key": call.idempotencyKey };
    const trace = call.traceparent === undefined ? {} : { traceparent: call.traceparent };
    const response = await post(node, call, { ...headers, ...key, ...trace }, timeout.signal);
    if (!response.ok) return await ofResponse(response);
    return { answer: response.status === 204 ? undefined : await response.json() };
  } catch (cause) {
    return ofSilence(node, cause);
  } finally {
    timeout.close();
  }
}

export function post(
  node: string,
  { path, body }: Message,
  headers: Record<string, string>,
  signal: AbortSignal,
): Promise<Response> {
  return fetch(node + path, {
    method: "POST",
    headers: body === undefined ? headers : { ...headers, "Content-Type": "application/json" },
    body: body ?? null,
    redirect: "error",
    signal,
  });
}

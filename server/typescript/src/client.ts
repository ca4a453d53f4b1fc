import { type Call, type Cluster, send } from "./call.ts";
import { Nodes } from "./nodes.ts";
import type { CommandName, OutboxEvent, OutboxName, QueryName, RequestOf, ResultOf } from "./service.ts";
import { type TokenSource, Tokens } from "./tokens.ts";
import { type Update, watch } from "./watch.ts";

export interface ClientOptions {
  /** The HTTP addresses of nodes or load balancers, such as `https://n1.example.com:7101`. */
  nodes: readonly string[];
  /** The name of the route or shard. */
  route: string;
  token?: TokenSource | undefined;
  /** How long a call may take with all its attempts. The default is 30,000. */
  timeoutMillis?: number | undefined;
  /** How long a call waits for one node before it asks the next. The default is 10,000. */
  attemptTimeoutMillis?: number | undefined;
}

export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** Replaces the client's `timeoutMillis`. */
  timeoutMillis?: number | undefined;
}

export interface CommandOptions extends CallOptions {
  /** Up to 255 printable ASCII characters. The default is a random key for each call. */
  idempotencyKey?: string | undefined;
  concern?: "majority" | "all" | undefined;
}

export interface QueryOptions extends CallOptions {
  consistency?: "linearizable" | "bounded" | "eventual" | undefined;
  maxStalenessMillis?: number | undefined;
  /** In place of `consistency`: the `token` of a command, whose change the query must see. */
  after?: string | undefined;
}

export interface ReceiveOptions extends CallOptions {
  /** How long to wait for an event, in addition to the timeouts. The default and the limit are 5,000. */
  waitMillis?: number | undefined;
}

/** A table application. It holds no connection of its own, so it needs no closing. */
export interface Client<Paths> {
  /** Applies a command at most once, however many attempts that takes, and returns its result. */
  command<Name extends CommandName<Paths>>(
    name: Name,
    request: RequestOf<Paths, Name>,
    options?: CommandOptions,
  ): Promise<ResultOf<Paths, Name>>;

  /** As `command`, but also returns the `token` for a query's `after`, and the replicas that did not confirm in time. */
  commandResponse<Name extends CommandName<Paths>>(
    name: Name,
    request: RequestOf<Paths, Name>,
    options?: CommandOptions,
  ): Promise<{ result: ResultOf<Paths, Name>; token: string; missing: string[] }>;

  query<Name extends QueryName<Paths>>(
    name: Name,
    request: RequestOf<Paths, Name>,
    options?: QueryOptions,
  ): Promise<ResultOf<Paths, Name>>;

  /**
   * Follows a query's result, and reconnects as often as needed. A slow consumer gets only the newest update. The watch
   * ends when the consumer leaves its loop or the signal aborts, and throws an error that no further attempt can cure.
   */
  watch<Name extends QueryName<Paths>>(
    name: Name,
    request: RequestOf<Paths, Name>,
    options?: { signal?: AbortSignal | undefined },
  ): AsyncGenerator<Update<ResultOf<Paths, Name>>, void, undefined>;

  /** Returns pending events, or none after the wait. An event comes again until it is acknowledged. */
  receive<Name extends OutboxName<Paths>>(outbox: Name, options?: ReceiveOptions): Promise<OutboxEvent<Paths, Name>[]>;

  acknowledge(outbox: OutboxName<Paths>, events: readonly { receipt: string }[], options?: CallOptions): Promise<void>;
}

type Parameters = Record<string, string | number | undefined>;

/**
 * Returns a client, without contacting a node.
 *
 * @typeParam Paths the type `paths` that openapi-typescript generates from the service's document
 */
export function connect<Paths>(options: ClientOptions): Client<Paths> {
  const cluster: Cluster = { nodes: new Nodes(options.nodes), tokens: new Tokens(options.token) };
  const base = `/api/v1/shards/${segment("route", options.route)}`;
  const timeoutMillis = positive("timeoutMillis", options.timeoutMillis ?? 30_000);
  const attemptTimeoutMillis = positive("attemptTimeoutMillis", options.attemptTimeoutMillis ?? 10_000);

  function call(path: string, parameters: Parameters, body: unknown, own: CallOptions, waitMillis = 0): Call {
    const given = Object.entries(parameters).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, `${value}`]],
    );
    return {
      path: `${base}/${path}${given.length > 0 ? "?" : ""}${new URLSearchParams(given)}`,
      body: JSON.stringify(body),
      changes: false,
      idempotencyKey: undefined,
      timeoutMillis: positive("timeoutMillis", own.timeoutMillis ?? timeoutMillis) + waitMillis,
      attemptTimeoutMillis: attemptTimeoutMillis + waitMillis,
      signal: own.signal,
    };
  }

  async function commandResponse(name: string, request: unknown, own: CommandOptions = {}) {
    const idempotencyKey = checkedKey(own.idempotencyKey ?? randomKey());
    const command = call(`commands/${segment("name", name)}`, { concern: own.concern }, request, own);
    return (await send(cluster, { ...command, changes: true, idempotencyKey })) as { result?: unknown };
  }

  const client = {
    commandResponse,

    async command(name: string, request: unknown, own?: CommandOptions) {
      return (await commandResponse(name, request, own)).result;
    },

    async query(name: string, request: unknown, own: QueryOptions = {}) {
      const { consistency, maxStalenessMillis, after } = own;
      const query = call(`queries/${segment("name", name)}`, { consistency, maxStalenessMillis, after }, request, own);
      return ((await send(cluster, query)) as { result?: unknown }).result;
    },

    watch(name: string, request: unknown, own: { signal?: AbortSignal } = {}) {
      const path = `${base}/watches/${segment("name", name)}`;
      return watch(cluster, { path, body: JSON.stringify(request) }, own.signal);
    },

    async receive(outbox: string, own: ReceiveOptions = {}) {
      const { waitMillis = 5000 } = own;
      const receive = call(`outboxes/${segment("outbox", outbox)}/receive`, { waitMillis }, undefined, own, waitMillis);
      return ((await send(cluster, receive)) as { events: unknown }).events;
    },

    async acknowledge(outbox: string, events: readonly { receipt: string }[], own: CallOptions = {}) {
      const path = `outboxes/${segment("outbox", outbox)}/acknowledge`;
      const receipts = events.map((event) => event.receipt);
      if (receipts.length > 0) await send(cluster, { ...call(path, {}, { receipts }, own), changes: true });
    },
  } satisfies Record<keyof Client<Paths>, unknown>;
  // The types are the document's promise. The client does not check answers against them.
  return client as Client<Paths>;
}

/** The names in a document's paths are percent-encoded already. */
function segment(what: string, name: string): string {
  if (typeof name !== "string" || /^\.*$/.test(name)) throw new TypeError(`${what} must be a name, but is '${name}'`);
  return encodeURIComponent(decodeURIComponent(name));
}

function positive(name: string, millis: number): number {
  if (typeof millis !== "number" || !(millis > 0)) throw new RangeError(`${name} must be above 0, but is ${millis}`);
  return millis;
}

/** `fetch` would drop spaces at the ends, and so make two keys equal. */
function checkedKey(key: string): string {
  if (!/^[ -~]{1,255}$/.test(key) || key !== key.trim()) {
    throw new TypeError(`an idempotency key has 1 to 255 printable ASCII characters and no outer space: '${key}'`);
  }
  return key;
}

/** A page without TLS has no `crypto.randomUUID`. */
function randomKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

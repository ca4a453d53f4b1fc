import { type Call, type Cluster, send } from "./call.ts";
import type { Leased } from "./lease.ts";
import { Nodes } from "./nodes.ts";
import type { CaptureName, CommandName, OutboxEvent, OutboxName, QueryName, RequestOf, ResultOf } from "./service.ts";
import { type TokenSource, Tokens } from "./tokens.ts";
import { type Update, watch } from "./watch.ts";
import { type Handler, LEASE_MILLIS, WAIT_MILLIS, Worker, type WorkOptions } from "./worker.ts";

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
  /** The caller's span, in the form of W3C Trace Context. A command or a query continues its trace. */
  traceparent?: string | undefined;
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

export interface LeaseOptions extends CallOptions {
  /** How long no other consumer gets the keys of the events: from 1,000 to 3,600,000. The default is 30,000. */
  leaseMillis?: number | undefined;
}

export interface FailOptions extends CallOptions {
  /** For the operator, who sees it if the event is set aside. */
  reason?: string | undefined;
  /** True if no further attempt can succeed. */
  setAside?: boolean | undefined;
}

type Receipts = readonly { receipt: string }[];

export interface ReceiveOptions extends LeaseOptions {
  /** The default and the limit are 256. */
  maxEvents?: number | undefined;
  /** An event is set aside when it has failed this often. The default is 100. */
  maxAttempts?: number | undefined;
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

  /**
   * Passes each event to the handler, and acknowledges it when the handler has returned. Workers share the keys of an
   * outbox. It outlasts outages, ends when the signal aborts, and throws an error that no further attempt can cure.
   */
  work<Name extends OutboxName<Paths>>(
    outbox: Name,
    handler: Handler<OutboxEvent<Paths, Name>>,
    options?: WorkOptions,
  ): Promise<void>;

  /** Leases pending events, or returns none after the wait. They come again after the lease, unless they are acknowledged. */
  receive<Name extends OutboxName<Paths>>(outbox: Name, options?: ReceiveOptions): Promise<OutboxEvent<Paths, Name>[]>;

  acknowledge(outbox: OutboxName<Paths>, events: Receipts, options?: CallOptions): Promise<void>;

  /** Ends the lease of the events' keys. The first event of each key comes again after a pause, or is set aside. */
  fail(outbox: OutboxName<Paths>, events: Receipts, options?: FailOptions): Promise<void>;

  /** Ends the lease of the events' keys, and counts no attempt. */
  release(outbox: OutboxName<Paths>, events: Receipts, options?: CallOptions): Promise<void>;

  /** Renews the lease of unsettled events from now on. It throws the code `LEASE_LOST` if another consumer may have any. */
  extend(outbox: OutboxName<Paths>, events: Receipts, options?: LeaseOptions): Promise<void>;

  /** Has all rows of a captured table sent again. */
  resendRows(outbox: CaptureName<Paths>, options?: CallOptions): Promise<void>;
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
      traceparent: own.traceparent,
    };
  }

  async function commandResponse(name: string, request: unknown, own: CommandOptions = {}) {
    const idempotencyKey = checkedKey(own.idempotencyKey ?? randomKey());
    const command = call(`commands/${segment("name", name)}`, { concern: own.concern }, request, own);
    return (await send(cluster, { ...command, changes: true, idempotencyKey })) as { result?: unknown };
  }

  async function receive(outbox: string, own: ReceiveOptions = {}) {
    const { waitMillis = 5000, leaseMillis, maxEvents, maxAttempts } = own;
    const parameters = { waitMillis, leaseMillis, maxEvents, maxAttempts };
    const request = call(outboxPath(outbox, "receive"), parameters, undefined, own, waitMillis);
    return ((await send(cluster, request)) as { events: Leased[] }).events;
  }

  async function settle(outbox: string, action: string, events: Receipts, own: CallOptions = {}, fields = {}) {
    const body = { receipts: events.map((event) => event.receipt), ...fields };
    const request = call(outboxPath(outbox, action), {}, body, own);
    if (events.length > 0) await send(cluster, { ...request, changes: true });
  }

  /** It counts as no change, so that `LEASE_LOST` is thrown as it is after an attempt without an answer. */
  async function extend(outbox: string, events: Receipts, own: LeaseOptions = {}) {
    const body = { receipts: events.map((event) => event.receipt) };
    const request = call(outboxPath(outbox, "extend"), { leaseMillis: own.leaseMillis }, body, own);
    if (events.length > 0) await send(cluster, request);
  }

  async function work(outbox: string, handler: Handler<Leased>, own: WorkOptions = {}) {
    const { leaseMillis = LEASE_MILLIS, maxAttempts } = own;
    const worker = new Worker<Leased>(
      {
        receive: (maxEvents, signal) =>
          receive(outbox, { waitMillis: WAIT_MILLIS, leaseMillis, maxEvents, maxAttempts, signal }),
        acknowledge: (events) => settle(outbox, "acknowledge", events),
        fail: (events, reason) => settle(outbox, "fail", events, {}, { reason }),
        release: (events) => settle(outbox, "release", events),
        extend: (events) => extend(outbox, events, { leaseMillis, timeoutMillis: leaseMillis / 3 }),
      },
      handler,
      own,
    );
    await worker.run();
  }

  const client = {
    commandResponse,
    receive,
    extend,
    work,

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

    acknowledge: (outbox: string, events: Receipts, own?: CallOptions) => settle(outbox, "acknowledge", events, own),

    release: (outbox: string, events: Receipts, own?: CallOptions) => settle(outbox, "release", events, own),

    fail(outbox: string, events: Receipts, own: FailOptions = {}) {
      return settle(outbox, "fail", events, own, { reason: own.reason?.toWellFormed(), setAside: own.setAside });
    },

    async resendRows(outbox: string, own: CallOptions = {}) {
      await send(cluster, { ...call(outboxPath(outbox, "resend-rows"), {}, undefined, own), changes: true });
    },
  } satisfies Record<keyof Client<Paths>, unknown>;
  // The types are the document's promise. The client does not check answers against them.
  return client as unknown as Client<Paths>;
}

function outboxPath(outbox: string, action: string): string {
  return `outboxes/${segment("outbox", outbox)}/${action}`;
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

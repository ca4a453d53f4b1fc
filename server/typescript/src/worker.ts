import { QuorateError } from "./errors.ts";
import { Lease, type LeaseCalls, type Leased, type Outcome } from "./lease.ts";
import { follow, sleep } from "./time.ts";

export interface WorkOptions {
  /** Stops the worker. */
  signal?: AbortSignal | undefined;
  /** How many keys are handled side by side. The default is 8. */
  concurrency?: number | undefined;
  /** How long the keys of a worker that has died wait for another one. The default is 30,000. */
  leaseMillis?: number | undefined;
  /** An event is set aside when it has failed this often. The default is 100. */
  maxAttempts?: number | undefined;
  /** Gets the errors after which the worker continues, including the handler's. The default is `console.error`. */
  onError?: ((error: unknown) => void) | undefined;
}

/** Its signal aborts when the worker stops or loses the lease. */
export type Handler<Event> = (event: Event, signal: AbortSignal) => unknown;

export interface WorkerCalls<Event> extends Omit<LeaseCalls, "report"> {
  receive(maxEvents: number, signal: AbortSignal): Promise<Event[]>;
}

export const LEASE_MILLIS = 30_000;
/** A worker that stops waits for its last request, because that may still lease events. */
export const WAIT_MILLIS = 2000;
const MAX_EVENTS = 256;
/** A worker asks for as many events as it handles in this time, which leaves the others to further workers. */
const TURN_MILLIS = 500;
/** The events that have not begun after this time are released. */
const BEGIN_MILLIS = 2000;
const RETRY_MILLIS = 1000;
/** Bounds the leases whose outcomes are still on their way. */
const LEASES_PER_SLOT = 4;

/** The events of one key. */
interface Run<Event extends Leased> {
  readonly events: Event[];
  readonly lease: Lease<Event>;
  readonly beginBy: number;
}

/** Passes the events of an outbox to a handler: those of one key in order, and several keys side by side. */
export class Worker<Event extends Leased> {
  readonly #calls: WorkerCalls<Event> & LeaseCalls;
  readonly #handler: Handler<Event>;
  readonly #concurrency: number;
  readonly #leaseMillis: number;
  readonly #stop = new AbortController();
  readonly #leases = new Set<Lease<Event>>();
  readonly #waiting = new Set<Run<Event>>();
  /** The keys whose handler is running. */
  readonly #running = new Set<string>();
  #wake = () => {};
  /** An average that follows a slower handler at once. */
  #millisPerEvent = TURN_MILLIS;

  constructor(calls: WorkerCalls<Event>, handler: Handler<Event>, options: WorkOptions) {
    const { concurrency = 8, onError = console.error } = options;
    if (typeof handler !== "function") throw new TypeError("the handler must be a function");
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new RangeError(`concurrency must be a whole number above 0, but is ${concurrency}`);
    }
    const report = (error: unknown) => {
      try {
        onError(error);
      } catch (thrown) {
        this.#fail(thrown);
      }
    };
    this.#calls = { ...calls, report };
    this.#handler = handler;
    this.#concurrency = concurrency;
    this.#leaseMillis = options.leaseMillis ?? LEASE_MILLIS;
    follow(options.signal, this.#stop);
  }

  /** Ends when the worker has stopped, its handlers have returned, and their events are settled. */
  async run(): Promise<void> {
    const stop = this.#stop.signal;
    const lastRequest = new AbortController();
    const end = () => void sleep(WAIT_MILLIS + RETRY_MILLIS, lastRequest.signal).then(() => lastRequest.abort());
    stop.addEventListener("abort", end);
    stop.addEventListener("abort", () => this.#dispatch());
    while (!stop.aborted) {
      if (this.#running.size < this.#concurrency && this.#leases.size < LEASES_PER_SLOT * this.#concurrency) {
        await this.#receive(lastRequest.signal);
      } else {
        await new Promise<void>((resolve) => (this.#wake = resolve));
      }
    }
    lastRequest.abort();
    await Promise.all([...this.#leases].map((lease) => lease.settled));
    if (stop.reason instanceof Fatal) throw stop.reason.cause;
  }

  #fail(cause: unknown): void {
    this.#stop.abort(new Fatal("the worker has failed", { cause }));
  }

  async #receive(signal: AbortSignal): Promise<void> {
    const fitting = (this.#concurrency - this.#running.size) * Math.max(1, TURN_MILLIS / this.#millisPerEvent);
    const askedAt = performance.now();
    try {
      const events = await this.#calls.receive(Math.min(MAX_EVENTS, Math.floor(fitting)), signal);
      if (events.length > 0)
        await this.#take(new Lease(events, askedAt, this.#leaseMillis, this.#calls, this.#stop.signal));
    } catch (error) {
      if (this.#stop.signal.aborted) return;
      if (isPermanent(error)) return this.#fail(error);
      this.#calls.report(error);
      await sleep(RETRY_MILLIS, this.#stop.signal);
    }
  }

  async #take(lease: Lease<Event>): Promise<void> {
    await lease.keep();
    const runs = [...lease.open].map((events) => ({ events, lease, beginBy: performance.now() + BEGIN_MILLIS }));
    const releaseWaiting = () => {
      for (const run of runs) if (this.#waiting.delete(run)) lease.settle(run.events, { handled: 0 });
    };
    const timer = setTimeout(releaseWaiting, BEGIN_MILLIS);
    this.#leases.add(lease);
    void lease.settled.then(() => {
      clearTimeout(timer);
      this.#leases.delete(lease);
      this.#wake();
    });
    for (const run of runs) this.#waiting.add(run);
    this.#dispatch();
  }

  /** A key can come again while its handler still runs under a lost lease. It then waits for that handler. */
  #dispatch(): void {
    for (const run of this.#waiting) {
      const key = run.events[0]?.key ?? "";
      if (!run.lease.usable) {
        this.#waiting.delete(run);
        run.lease.settle(run.events, { handled: 0 });
      } else if (this.#running.size < this.#concurrency && !this.#running.has(key)) {
        this.#waiting.delete(run);
        this.#running.add(key);
        void this.#handle(run).then((outcome) => {
          this.#running.delete(key);
          run.lease.settle(run.events, outcome);
          this.#dispatch();
        });
      }
    }
    this.#wake();
  }

  async #handle({ events, lease, beginBy }: Run<Event>): Promise<Outcome> {
    let handled = 0;
    for (const event of events) {
      const began = performance.now();
      if (!lease.usable || began > beginBy) break;
      try {
        await this.#handler(event, lease.signal);
        handled++;
      } catch (error) {
        // An interrupted handler has not failed.
        if (this.#stop.signal.aborted) break;
        this.#calls.report(error);
        return { handled, reason: reasonOf(error) };
      } finally {
        const millis = performance.now() - began;
        this.#millisPerEvent = Math.max(millis, (this.#millisPerEvent * 3 + millis) / 4);
      }
    }
    return { handled };
  }
}

/** The reason with which a worker stops itself. */
class Fatal extends Error {}

/** Returns true if no further attempt can succeed, as after a wrong name, option or token. */
function isPermanent(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return error instanceof TypeError || error instanceof RangeError;
  return [400, 401, 403, 404].includes(error.status ?? 0);
}

/** Any value can be thrown, and not each has a text. */
function reasonOf(error: unknown): string {
  try {
    return String(error).slice(0, 1000).toWellFormed();
  } catch {
    return "the handler threw a value without a text";
  }
}

import { QuorateError } from "./errors.ts";
import { follow, sleep } from "./time.ts";

export interface Leased {
  readonly id: string;
  readonly key: string;
  readonly receipt: string;
}

/** The calls for one outbox. */
export interface LeaseCalls {
  acknowledge(events: Leased[]): Promise<void>;
  fail(events: Leased[], reason: string): Promise<void>;
  release(events: Leased[]): Promise<void>;
  extend(events: Leased[]): Promise<void>;
  /** Gets the errors of the other four. */
  report(error: unknown): void;
}

/** What became of the events of one key. */
export interface Outcome {
  /** The number of its first events that were handled. */
  readonly handled: number;
  /** Present if the next one has failed. */
  readonly reason?: string;
}

/** A handler that hangs loses its key after this many extensions, which cover twenty leases. */
const MAX_EXTENSIONS = 60;

/**
 * Keeps the lease of one answer until all its keys are settled. It sends one call at a time, because an extension that
 * names a settled key would be told that the lease is lost.
 */
export class Lease<Event extends Leased> {
  /** The events of each key that has no outcome yet, in their order. */
  readonly open: Set<Event[]>;
  readonly #calls: LeaseCalls;
  readonly #millis: number;
  readonly #interrupt = new AbortController();
  readonly #ended = new AbortController();
  readonly #settled = Promise.withResolvers<void>();
  readonly #outcomes = new Map<Event[], Outcome>();
  #lastCall = Promise.resolve();
  #validUntil: number;
  #expiry: ReturnType<typeof setTimeout> | undefined;

  /** @param askedAt the value of `performance.now()` before the lease began */
  constructor(events: Event[], askedAt: number, millis: number, calls: LeaseCalls, stop: AbortSignal) {
    this.open = new Set(Map.groupBy(events, (event) => event.key).values());
    this.#calls = calls;
    this.#millis = millis;
    this.#validUntil = askedAt + millis;
    follow(stop, this.#interrupt);
  }

  /** Aborts when the worker stops, or when another worker may have the keys. */
  get signal(): AbortSignal {
    return this.#interrupt.signal;
  }

  /** Resolves when the last outcome has been sent, or could not be. */
  get settled(): Promise<void> {
    return this.#settled.promise;
  }

  /** It reads the clock, because no timer fires while a handler blocks. */
  get usable(): boolean {
    return !this.signal.aborted && performance.now() < this.#validUntil;
  }

  /** Begins to extend the lease. After a long wait for the answer, its age is unknown, so it is extended first. */
  async keep(): Promise<void> {
    if (this.#validUntil - performance.now() < (this.#millis * 2) / 3) await this.#extend();
    this.#watchExpiry();
    void this.#extendRegularly();
  }

  /** Outcomes that come while a call is under way are sent together. */
  settle(events: Event[], outcome: Outcome): void {
    this.open.delete(events);
    this.#outcomes.set(events, outcome);
    if (this.#outcomes.size === 1) this.#enqueue(() => this.#sendOutcomes());
  }

  async #extendRegularly(): Promise<void> {
    for (let count = 0; count < MAX_EXTENSIONS; count++) {
      await sleep(this.#millis / 3, this.#ended.signal);
      if (this.#ended.signal.aborted) return;
      await this.#extend();
    }
  }

  #extend(): Promise<void> {
    return this.#enqueue(async () => {
      const askedAt = performance.now();
      if (this.open.size === 0) return;
      try {
        await this.#calls.extend([...this.open].flatMap((events) => events.slice(0, 1)));
        this.#validUntil = askedAt + this.#millis;
        this.#watchExpiry();
      } catch (error) {
        if (error instanceof QuorateError && error.code === "LEASE_LOST") this.#lose(error);
        else this.#calls.report(error);
      }
    });
  }

  #watchExpiry(): void {
    clearTimeout(this.#expiry);
    if (this.#ended.signal.aborted) return;
    const lose = () => this.#lose(new DOMException("the lease of the events has run out", "TimeoutError"));
    this.#expiry = setTimeout(lose, this.#validUntil - performance.now());
  }

  #lose(reason: Error): void {
    this.#end(reason);
    this.#calls.report(reason);
  }

  #end(reason?: Error): void {
    clearTimeout(this.#expiry);
    this.#ended.abort();
    this.#interrupt.abort(reason);
  }

  /** A key's handled events are deleted before its lease ends, so that no other worker repeats them. */
  async #sendOutcomes(): Promise<void> {
    const outcomes = [...this.#outcomes];
    this.#outcomes.clear();
    const last = this.open.size === 0;
    if (last) this.#end();
    const handled = outcomes.flatMap(([events, outcome]) => events.slice(0, outcome.handled));
    await this.#calls.acknowledge(handled).catch(this.#calls.report);
    const byReason = Map.groupBy(outcomes, ([, outcome]) => outcome.reason);
    for (const [reason, keys] of byReason) {
      const next = keys.flatMap(([events, { handled }]) => events.slice(handled, handled + 1));
      await (reason === undefined ? this.#calls.release(next) : this.#calls.fail(next, reason)).catch(
        this.#calls.report,
      );
    }
    if (last) this.#settled.resolve();
  }

  #enqueue(call: () => Promise<void>): Promise<void> {
    this.#lastCall = this.#lastCall.then(call);
    return this.#lastCall;
  }
}

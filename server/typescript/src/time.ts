/** Timers take a larger number for zero. */
const MAX_MILLIS = 2 ** 31 - 1;

/** A signal that aborts after a time, with its parent, or when it is closed. The owner must close it. */
export class Timeout {
  readonly #controller = new AbortController();
  readonly signal = this.#controller.signal;
  readonly #millis: number;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(millis: number, parent?: AbortSignal) {
    this.#millis = Math.min(millis, MAX_MILLIS);
    this.restart();
    follow(parent, this.#controller);
  }

  restart(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => this.#controller.abort(new DOMException(`timed out after ${this.#millis} ms`, "TimeoutError")),
      this.#millis,
    );
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#controller.abort(null);
  }
}

/** Aborts the child with the parent. An aborted child leaves nothing behind in a parent that lives on. */
export function follow(parent: AbortSignal | undefined, child: AbortController): void {
  if (parent?.aborted) {
    child.abort(parent.reason);
  } else if (parent) {
    const abort = () => child.abort(parent.reason);
    parent.addEventListener("abort", abort);
    child.signal.addEventListener("abort", () => parent.removeEventListener("abort", abort));
  }
}

/** Stops waiting for the promise when the signal aborts. */
export function until<T>(signal: AbortSignal, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort);
    promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
    if (signal.aborted) abort();
  });
}

/** Returns early when the signal aborts. */
export async function sleep(millis: number, signal: AbortSignal): Promise<void> {
  const timeout = new Timeout(millis, signal);
  if (!timeout.signal.aborted) await new Promise((resolve) => timeout.signal.addEventListener("abort", resolve));
  timeout.close();
}

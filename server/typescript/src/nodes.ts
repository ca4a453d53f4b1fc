import type { Failure } from "./failure.ts";
import { sleep } from "./time.ts";

/** How long a node that gave no answer is left out, so that a frozen one does not cost a timeout in every round. */
const AVOID_MILLIS = 15_000;
const FIRST_PAUSE_MILLIS = 100;
const LONGEST_PAUSE_MILLIS = 2000;

/** The nodes of one client. All requests go to the same node until it fails, so that they can share a connection. */
export class Nodes {
  /** The preferred node is first. Each client begins at a random one. */
  #order: string[];
  readonly #avoidedUntil = new Map<string, number>();

  constructor(addresses: readonly string[]) {
    if (!Array.isArray(addresses) || addresses.length === 0) {
      throw new TypeError("nodes must be a list of at least one address");
    }
    const urls = [...new Set(addresses.map(checked))];
    const first = Math.floor(Math.random() * urls.length);
    this.#order = [...urls.slice(first), ...urls.slice(0, first)];
  }

  /** Returns at least one node, the best first. */
  candidates(): string[] {
    const answering = this.#order.filter((node) => (this.#avoidedUntil.get(node) ?? 0) <= Date.now());
    return answering.length > 0 ? answering : this.#order;
  }

  answered(node: string): void {
    this.#avoidedUntil.delete(node);
  }

  failed(node: string, failure: Failure): void {
    this.#order = [...this.#order.filter((other) => other !== node), node];
    if (failure.error.status === undefined) this.#avoidedUntil.set(node, Date.now() + AVOID_MILLIS);
  }
}

function checked(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password || url.search || url.hash) {
    throw new TypeError(`a node's address must look like https://n1.example.com:7101, but is '${address}'`);
  }
  return url.href.replace(/\/$/, "");
}

/** Chooses the nodes for the attempts of one call or watch. It tries each node at once, and pauses between the rounds. */
export class Rounds {
  readonly #nodes: Nodes;
  readonly #tried = new Set<string>();
  #pauseMillis = FIRST_PAUSE_MILLIS;
  #retryAfterMillis = 0;

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  async next(signal: AbortSignal): Promise<string> {
    for (;;) {
      const node = this.#nodes.candidates().find((candidate) => !this.#tried.has(candidate));
      if (node !== undefined) return node;
      await sleep(Math.max(this.#pauseMillis, this.#retryAfterMillis) * (1 + Math.random() / 2), signal);
      this.#pauseMillis = Math.min(2 * this.#pauseMillis, LONGEST_PAUSE_MILLIS);
      this.#retryAfterMillis = 0;
      this.#tried.clear();
    }
  }

  failed(node: string, failure: Failure): void {
    this.#nodes.failed(node, failure);
    this.#tried.add(node);
    this.#retryAfterMillis = Math.max(this.#retryAfterMillis, failure.retryAfterMillis ?? 0);
  }
}

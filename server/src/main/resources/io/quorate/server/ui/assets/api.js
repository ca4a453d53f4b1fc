// Calls to the HTTP API of the node that served the page. The types are the parts of openapi.json that the page reads.

/**
 * @typedef {"healthy" | "degraded" | "failed" | "unknown"} Health
 * @typedef {"healthy" | "degraded" | "down"} State
 * @typedef {{name: string, address: string, zone?: string, reachable: boolean, health: Health, reason?: string,
 *   maintenance: boolean, spare: boolean, version?: string, release?: string, commit?: string,
 *   featureLevel?: number, disk?: Disk, writes?: Writes, httpOrigin?: string}} Node
 * @typedef {{sizeBytes: number, freeBytes: number, dataBytes: number}} Disk
 * @typedef {{uptimeMillis: number, entries: number, batches: number, batchMicros: number}} Writes
 * @typedef {{node: string, role: string, health: Health, reason?: string, lagEntries?: number}} Replica
 * @typedef {{name: string, engine: string, application: string, lifecycle: string, state: State, standby: boolean,
 *   leader?: string, epoch: number, appliedLsn: number, problems: string[], replicas: Replica[]}} Shard
 * @typedef {{shard: string, from?: string, to?: string, arcs?: number}} RoutePart
 * @typedef {{name: string, kind: "hash" | "ranges", parts: RoutePart[]}} Route
 * @typedef {{shard: string, name: string, target: string, state: string, awaited: boolean, lagEntries: number,
 *   lagMillis?: number, problem?: string}} Standby
 * @typedef {{shard: string, node?: string, kind: string, done: number, total?: number}} Rebuild
 * @typedef {{summary: string, reason: string}} Action
 * @typedef {{subject: string, cause: string, reason: string}} Hold
 * @typedef {{enabled: boolean, paused: boolean, replaceAfterMillis: number, balanceLeaders: boolean,
 *   preferredZones: string[]}} Policy
 * @typedef {{policy: Policy, node?: string, holds: Hold[]}} Planner
 * @typedef {{id: number, action: Action, began: string, outcome: string, detail?: string}} Decision
 * @typedef {{id: string, kind: string, subject: string, state: string, started: string, progress: string[],
 *   caller?: string, problem?: {message: string}, result?: {message: string}}} Operation
 * @typedef {{name: string, role: string, mayOperate: boolean, reason?: string}} Caller
 * @typedef {{text?: string, commandLine?: string, placeholders?: string, givesUpData: boolean}} Step
 * @typedef {{code: string, severity: string, node?: string, shard?: string, message: string, steps: Step[]}} Finding
 * @typedef {{state: State, nodesUp: number, nodesKnown: number, shardsHealthy: number, shardsKnown: number,
 *   findings: Finding[]}} ClusterHealth
 * @typedef {{cluster: string, answeredBy: string, metadataLeader?: string, health: ClusterHealth, nodes: Node[],
 *   shards: Shard[], standbys: Standby[], rebuilds: Rebuild[], planner?: Planner, history: Decision[],
 *   routes?: Route[], operations?: Operation[], caller: Caller}} Topology
 * @typedef {{number: number, started: string, bytes: number, complete: boolean, verified?: string, damage?: string,
 *   inUse: boolean, lastCopyOf: string[]}} KeptBackup
 * @typedef {{schedule?: {place: string, everyMillis: number, keep: number}, backups?: KeptBackup[]}} Backups
 * @typedef {{status: number, detail: string, code?: string, outcome?: string}} Problem
 */

/** @typedef {{method: string, path: string, query?: Record<string, string>, body?: object, timeoutMillis?: number}} Call */

const API = new URL("../../../api/v1/", import.meta.url);
const TOKEN_KEY = "quorate.token";
const ANSWER_MILLIS = 10_000;

let token = storage()?.getItem(TOKEN_KEY) ?? "";

function storage() {
  try {
    return sessionStorage;
  } catch {
    return undefined; // The browser blocks site data, so the token lasts until the next reload.
  }
}

export function hasToken() {
  return token !== "";
}

/** @param {string} value the token for this tab, or "" to forget it */
export function setToken(value) {
  token = value;
  if (value) storage()?.setItem(TOKEN_KEY, value);
  else storage()?.removeItem(TOKEN_KEY);
}

/** @returns {Promise<{answer?: Topology, problem?: Problem}>} */
export async function fetchTopology() {
  const { answer, problem } = await send({ method: "GET", path: "replication/topology" });
  return { answer: /** @type {Topology | undefined} */ (answer), problem };
}

/** @returns {Promise<{answer?: Backups, problem?: Problem}>} */
export async function fetchBackups() {
  const { answer, problem } = await send({ method: "GET", path: "backups/schedule", timeoutMillis: 3_000 });
  return { answer: /** @type {Backups | undefined} */ (answer), problem };
}

/**
 * Makes one request, and does not repeat it. A problem has status 0 if the node did not answer.
 * @param {Call} call
 * @returns {Promise<{answer?: unknown, problem?: Problem}>}
 */
export async function send({ method, path, query, body, timeoutMillis = 0 }) {
  const url = new URL(path, API);
  url.search = String(new URLSearchParams(query));
  if (timeoutMillis) url.searchParams.set("timeoutMillis", String(timeoutMillis));
  try {
    const response = await fetch(url, {
      method,
      headers: {
        ...(token && { Authorization: `Bearer ${token}` }),
        ...(body && { "Content-Type": "application/json" }),
      },
      body: JSON.stringify(body),
      cache: "no-store",
      signal: AbortSignal.timeout(timeoutMillis + ANSWER_MILLIS),
    });
    const type = response.headers.get("Content-Type") ?? "";
    if (response.ok && type.startsWith("application/json")) return { answer: await response.json() };
    if (type.startsWith("application/problem+json")) return { problem: await response.json() };
    const detail = `${url.host} sent an unexpected answer with HTTP status ${response.status}.`;
    return { problem: { status: response.status, detail, outcome: "indeterminate" } };
  } catch {
    return { problem: { status: 0, detail: `No answer from ${url.host}.`, outcome: "indeterminate" } };
  }
}

// What the page knows, and the polling that keeps it current.
/** @import {Backups, Problem, Topology} from "./api.js" */
/** @import {Listing} from "./listing.js" */
import { fetchBackups, fetchTopology, hasToken, setToken } from "./api.js";
import { readListing, writeListing } from "./listing.js";
import { successorPage } from "./others.js";
import { recordWrites } from "./usage.js";

const POLL_MILLIS = 1_000;
const BACKUPS_POLL_MILLIS = 5_000;
const STALE_MILLIS = 5_000;
/** One lost request is no reason to leave a node. */
const FAILURES_BEFORE_MOVING = 2;
const HIDDEN_POLL_MILLIS = 15_000;
/** Browsers may run the timers of a hidden tab only once a minute. */
const HIDDEN_STALE_MILLIS = 90_000;

export const state = {
  /** @type {Topology | undefined} The last answer. */
  topology: undefined,
  receivedAt: 0,
  /** @type {Backups | undefined} The last answer of the metadata leader, unless it has failed to give one. */
  backups: undefined,
  /** @type {Problem | undefined} Why the last poll failed. */
  problem: undefined,
  /** @type {{refusal?: string, optional?: boolean} | undefined} Present while the page asks for a token. */
  signIn: undefined,
  listing: readListing(location.search),
  page: 0,
  /** @type {Set<string>} The rows and lists that are unfolded. */
  unfolded: new Set(),
};

/** Fires "change" when the page must be drawn again, and "signout" when it must forget its user. */
export const changes = new EventTarget();

/** @param {Partial<typeof state>} [fields] */
export function update(fields) {
  Object.assign(state, fields);
  changes.dispatchEvent(new Event("change"));
}

/**
 * Changes the listing and the address together. Back undoes each change, except that typing makes one step.
 * @param {Partial<Listing>} change
 */
export function list(change, typed = false) {
  const listing = { ...state.listing, ...change };
  const url = new URL(location.href);
  url.search = writeListing(listing);
  if (typed && history.state?.typed) history.replaceState({ typed }, "", url);
  else if (url.href !== location.href) history.pushState({ typed }, "", url);
  update({ listing, page: 0 });
}

/** Takes the listing from the address, after Back or Forward. */
export function followAddress() {
  const listing = readListing(location.search);
  if (writeListing(listing) !== writeListing(state.listing)) update({ listing, page: 0 });
}

/** @param {string} key */
export function toggle(key) {
  if (!state.unfolded.delete(key)) state.unfolded.add(key);
  update();
}

export function isStale() {
  const limit = document.hidden ? HIDDEN_STALE_MILLIS : STALE_MILLIS;
  return state.problem !== undefined || Date.now() - state.receivedAt > limit;
}

/** Returns why no action is possible now, if that is so. */
export function whyReadOnly() {
  if (!state.topology || isStale()) return "Actions are disabled while the data is stale.";
  const { caller } = state.topology;
  return caller.mayOperate ? undefined : (caller.reason ?? "Actions need the operator role.");
}

let timer = 0;
let latestPoll = 0;
let backupsDueAt = 0;
let failures = 0;

/** Polls now and from now on. A refusal ends the polling, because the node audits every refused request. */
export async function poll() {
  clearTimeout(timer);
  const thisPoll = ++latestPoll;
  const { answer, problem } = await fetchTopology();
  if (thisPoll !== latestPoll) return;
  if (problem?.code?.startsWith("FOREIGN_")) {
    update({ topology: undefined, problem, signIn: undefined }); // No token helps against a refused host or origin.
    return;
  }
  if (problem?.status === 401 || problem?.status === 403) {
    askForToken({ refusal: hasToken() || problem.status === 403 ? problem.detail : undefined });
    return;
  }
  timer = setTimeout(poll, document.hidden ? HIDDEN_POLL_MILLIS : POLL_MILLIS);
  if (Array.isArray(answer?.nodes)) recordWrites(answer.nodes);
  update({ problem, signIn: undefined, ...(answer && { topology: answer, receivedAt: Date.now() }) });
  if (answer && Date.now() >= backupsDueAt) void pollBackups();
  failures = problem?.status === 0 ? failures + 1 : 0;
  if (failures === FAILURES_BEFORE_MOVING) moveOn();
}

/** A token belongs to one origin and is never passed on. The page also stays while it has an action to report. */
function moveOn() {
  if (!state.topology || hasToken() || document.querySelector("dialog[open], #notices :is(.bad, .unknown)")) return;
  const successor = successorPage(state.topology, new URL(location.href));
  if (successor) location.replace(successor.href);
}

/** The topology does not wait for this, which needs the metadata leader. A refusal ends it until the next sign-in. */
async function pollBackups() {
  backupsDueAt = Number.POSITIVE_INFINITY;
  const { answer, problem } = await fetchBackups();
  if (state.signIn) return;
  if (problem?.status !== 403) backupsDueAt = Date.now() + BACKUPS_POLL_MILLIS;
  update({ backups: answer });
}

/**
 * Forgets the token and the data, and asks for a token.
 * @param {NonNullable<typeof state.signIn>} signIn
 */
export function askForToken(signIn) {
  clearTimeout(timer);
  latestPoll++;
  backupsDueAt = 0;
  setToken("");
  changes.dispatchEvent(new Event("signout"));
  update({ topology: undefined, backups: undefined, problem: undefined, signIn });
}

// Takes an action from its button, through confirmation, to a notice of its result.
/** @import {Operation, Proposal} from "./actions.js" */
/** @import {Problem, Topology} from "./api.js" */
/** @import {Tone} from "./widgets.js" */
import { send } from "./api.js";
import { byId, h, render, withValue } from "./dom.js";
import { label } from "./format.js";
import { changes, poll, state, update, whyReadOnly } from "./state.js";
import { callout, icon } from "./widgets.js";

/** @typedef {{operation: Operation, choices: Record<string, string>, running?: Proposal, problem?: Problem}} Attempt */

/** A browser opens six connections to a host, and polling needs one of them. */
const MAX_RUNNING = 3;
const MAX_NOTICES = 10;
const NOTICE_MILLIS = 10_000;

const dialog = /** @type {HTMLDialogElement} */ (byId("dialog"));
/** @type {Attempt | undefined} */
let shown;
/** @type {{key: number, tone: Tone, text: string}[]} */
let notices = [];
let noticeKeys = 0;
let running = 0;
let signOuts = 0;

// The next user of this tab sees no result of an earlier user's action, not even one that is still running.
changes.addEventListener("signout", () => {
  signOuts++;
  notices = [];
  shown = undefined;
});

/**
 * A disabled button stays focusable and tells its reason when pressed, since touch screens have no tooltips.
 * @param {Topology} topology
 * @param {Operation} operation
 */
export function actionButton(topology, operation) {
  const proposal = operation(topology, {});
  const reason = whyDisabled(proposal);
  const onclick = () => (reason ? notify("info", reason) : open(operation, proposal));
  const props = {
    "aria-label": proposal.title.startsWith(proposal.verb) ? proposal.title : `${proposal.verb}: ${proposal.title}`,
    "aria-disabled": Boolean(reason),
    title: reason,
    onclick,
  };
  return h("button", props, proposal.verb);
}

/** @param {Proposal} proposal */
function whyDisabled(proposal) {
  return (
    whyReadOnly() || proposal.obstacle || (running >= MAX_RUNNING && `Wait for one of the ${running} running actions.`)
  );
}

/**
 * @param {Operation} operation
 * @param {Proposal} proposal
 */
function open(operation, { fields = [] }) {
  const section = document.activeElement?.closest("section");
  dialog.onclose = () => {
    // The browser returns the focus to the action's button, unless the action has removed that.
    if (!dialog.open && !document.activeElement?.closest("main")) section?.focus({ preventScroll: true });
  };
  shown = {
    operation,
    choices: Object.fromEntries(fields.map(({ name, options }) => [name, options[0]?.value ?? ""])),
  };
  update();
  dialog.showModal();
}

/**
 * @param {Attempt} attempt
 * @param {Proposal} proposal
 */
async function run(attempt, proposal) {
  if (attempt.running || whyDisabled(proposal)) return;
  Object.assign(attempt, { running: proposal, problem: undefined });
  running++;
  const signOutsBefore = signOuts;
  const dismissProgress = notify("unknown", `${proposal.title}: in progress…`);
  const { problem } = await send({ timeoutMillis: 30_000, ...proposal.call });
  running--;
  if (signOuts !== signOutsBefore) return;
  Object.assign(attempt, { running: undefined, problem });
  const watched = dialog.open && shown === attempt;
  if (watched && !problem) dialog.close();
  dismissProgress();
  if (!problem) notify("ok", proposal.success);
  else if (!watched) notify("bad", `${proposal.title}: ${outcomeOf(problem)} ${problem.detail}`);
  if (!state.signIn) await poll();
}

/** @param {Problem} problem */
function outcomeOf({ outcome, status }) {
  return outcome === "rejected" || (!outcome && status < 500)
    ? "The change was refused."
    : "The change may still take effect. Check the cluster before you try again.";
}

/**
 * Shows a notice and returns a function that removes it. Successes and hints go by themselves.
 * @param {Tone} tone
 * @param {string} text
 */
function notify(tone, text) {
  const key = ++noticeKeys;
  notices = [...notices.filter((each) => each.text !== text), { key, tone, text }].slice(-MAX_NOTICES);
  if (tone === "ok" || tone === "info") setTimeout(dismiss, NOTICE_MILLIS, key);
  update();
  return () => dismiss(key);
}

/** @param {number} key */
function dismiss(key) {
  notices = notices.filter((each) => each.key !== key);
  update();
}

export function drawDialogAndNotices() {
  if (!state.topology) dialog.close();
  render(dialog, [shown && state.topology && confirmation(shown, state.topology)]);
  const views = notices.map(({ key, tone, text }) =>
    h(
      `div.callout.${tone}`,
      { key },
      icon(tone),
      h("p.grow", {}, text),
      h("button.link", { onclick: () => dismiss(key) }, "Dismiss"),
    ),
  );
  render(byId("notices"), views);
}

/**
 * @param {Attempt} attempt
 * @param {Topology} topology
 */
function confirmation(attempt, topology) {
  const proposal = attempt.running ?? attempt.operation(topology, attempt.choices);
  const busy = attempt.running !== undefined;
  const reason = !busy && whyDisabled(proposal);
  const { problem } = attempt;
  /** @param {Event} click The second click of a double click on the action's button may land here, and confirms nothing. */
  const onclick = (click) => click instanceof UIEvent && click.detail < 2 && run(attempt, proposal);
  const confirm = { id: "confirm", "aria-disabled": busy || Boolean(reason), onclick };
  return h(
    "div.stack",
    {},
    h("h2", { id: "dialog-title" }, `${proposal.title}?`),
    ...(proposal.fields ?? []).map(({ name, options }) => field(attempt, name, options)),
    h(
      "div.stack",
      { id: "dialog-text", "aria-live": "polite" },
      h("p", {}, proposal.consequence),
      proposal.warning && callout("warn", proposal.warning),
      problem && callout("bad", h("strong", {}, outcomeOf(problem)), h("p", {}, problem.detail)),
      reason && callout("info", reason),
      busy && h("p.muted", {}, "The change continues if you close this dialog."),
    ),
    h(
      "div.row",
      {},
      h("button.end", { id: "cancel", onclick: () => dialog.close() }, busy || problem ? "Close" : "Cancel"),
      h(`button.primary.${proposal.destructive ? "bad" : "info"}`, confirm, busy ? "Working…" : proposal.verb),
    ),
  );
}

/**
 * @param {Attempt} attempt
 * @param {string} name
 * @param {{value: string, text: string}[]} options
 */
function field(attempt, name, options) {
  const oninput = withValue((value) => {
    attempt.choices[name] = value;
    update();
  });
  const props = { name, value: attempt.choices[name], disabled: attempt.running !== undefined, oninput };
  return h(
    "label",
    {},
    label(name),
    h("select", props, ...options.map(({ value, text }) => h("option", { key: value, value }, text))),
  );
}

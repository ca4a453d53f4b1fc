// Puts the sections together, and draws the page whenever its state changes.
/** @import {Topology} from "./api.js" */
import { operationsSection, plannerSection, rebuildsSection, standbysSection } from "./activity.js";
import { hasToken } from "./api.js";
import { backupsSection } from "./backups.js";
import { drawDialogAndNotices } from "./dialog.js";
import { byId, h, render } from "./dom.js";
import { nodesSection } from "./nodes.js";
import { routesSection } from "./routes.js";
import { shardsSection } from "./shards.js";
import { signInSection } from "./sign-in.js";
import { askForToken, changes, followAddress, isStale, poll, state, whyReadOnly } from "./state.js";
import { headline, problemsSection, verdictSection } from "./verdict.js";
import { badge, callout } from "./widgets.js";

const SECTIONS = {
  nodes: "Nodes",
  shards: "Shards",
  routes: "Routes",
  rebuilds: "Rebuilds",
  standbys: "Standbys",
  planner: "Failover",
};

function draw() {
  const { topology, signIn } = state;
  const verdict = headline();
  document.title = `${signIn ? "Sign in" : verdict.title} · Quorate`;
  render(byId("header"), header(topology));
  render(byId("main"), signIn ? [signInSection(signIn)] : [verdictSection(verdict), topology && sections(topology)]);
  drawDialogAndNotices();
  if (signIn) byId("token").focus();
}

/** A page that cannot draw an answer must not go on showing the previous one as live. */
function drawOrExplain() {
  try {
    draw();
  } catch (error) {
    document.title = "Error · Quorate";
    render(byId("header"), header(undefined));
    render(byId("main"), [
      callout(
        "bad",
        h("h1", {}, "The page cannot show this node's answer"),
        `Reload it, or run quorate status. ${error}`,
      ),
    ]);
  }
}

/** @param {Topology | undefined} topology */
function header(topology) {
  const brand = [
    h("img", { src: "assets/logo.svg", alt: "", width: 26, height: 26 }),
    h("strong.brand", {}, "Quorate"),
  ];
  if (!topology) return brand;
  const { cluster, answeredBy, caller } = topology;
  const source = `via ${answeredBy} · cluster ${cluster}`;
  const identified = hasToken() || caller.role !== "node";
  return [
    ...brand,
    h("span.muted.grow.clip", { title: source }, source),
    h(
      "nav.jumps",
      { "aria-label": "Sections" },
      ...Object.entries(SECTIONS).map(([id, text]) => h("a", { href: `#${id}` }, text)),
    ),
    badge(isStale() ? "stale" : "live"),
    identified && h("span.muted.wide", {}, `${caller.name} (${caller.role})`),
    (hasToken() || (identified && !caller.mayOperate)) &&
      h("button", { onclick: () => askForToken({ optional: !hasToken() }) }, hasToken() ? "Sign out" : "Use a token"),
  ];
}

/** @param {Topology} topology */
function sections(topology) {
  const reason = whyReadOnly();
  return h(
    isStale() ? "div.stack.stale" : "div.stack",
    {},
    problemsSection(topology),
    reason && callout("info", h("strong", {}, "Read-only: "), reason),
    nodesSection(topology),
    shardsSection(topology),
    routesSection(topology),
    h(
      "div.columns",
      {},
      h("div.stack", {}, rebuildsSection(topology), standbysSection(topology), backupsSection(state.backups)),
      h("div.stack", {}, plannerSection(topology), operationsSection(topology)),
    ),
  );
}

changes.addEventListener("change", drawOrExplain);
window.addEventListener("popstate", followAddress);
document.addEventListener("visibilitychange", () => {
  if (!document.hidden && !state.signIn) void poll();
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.ctrlKey || event.metaKey || document.activeElement?.closest("input, dialog")) return;
  event.preventDefault();
  document.getElementById("filter")?.focus();
});
// A node that hangs causes no event, so a timer notices that the data has become stale.
setInterval(() => {
  if (state.topology && isStale()) drawOrExplain();
}, 1_000);
drawOrExplain();
await poll();

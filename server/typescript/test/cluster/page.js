// Signs in at the provider, and shows ten watches. TypeScriptClientTest reads the page, and calls `addToEach`.
import { connect } from "@quorate/client";
import * as oauth from "oauth4webapi";

const TOPICS = Array.from({ length: 10 }, (_, i) => `topic-${i}`);
const { issuer, nodes } = document.body.dataset;
const page = `${location.origin}/`;
const client = { client_id: "page" };
const loopback = { [oauth.allowInsecureRequests]: true };

function add(className, textContent) {
  return document.body.appendChild(Object.assign(document.createElement("p"), { className, textContent }));
}

addEventListener("unhandledrejection", (event) => add("error", event.reason));
addEventListener("error", (event) => add("error", event.message));

const discovery = await oauth.discoveryRequest(new URL(issuer), loopback);
const provider = await oauth.processDiscoveryResponse(new URL(issuer), discovery);

async function goToProvider() {
  sessionStorage.verifier = oauth.generateRandomCodeVerifier();
  location.href = `${provider.authorization_endpoint}?${new URLSearchParams({
    ...client,
    redirect_uri: page,
    response_type: "code",
    scope: "openid notes",
    code_challenge: await oauth.calculatePKCECodeChallenge(sessionStorage.verifier),
    code_challenge_method: "S256",
  })}`;
}

async function tokenSource() {
  const code = oauth.validateAuthResponse(provider, client, new URL(location.href));
  const { verifier } = sessionStorage;
  const first = await oauth.authorizationCodeGrantRequest(
    provider,
    client,
    oauth.None(),
    code,
    page,
    verifier,
    loopback,
  );
  let tokens = await oauth.processAuthorizationCodeResponse(provider, client, first);
  return async ({ renew }) => {
    if (renew) {
      const next = await oauth.refreshTokenGrantRequest(provider, client, oauth.None(), tokens.refresh_token, loopback);
      tokens = await oauth.processRefreshTokenResponse(provider, client, next);
      add("renewal", "renewed");
    }
    return tokens.access_token;
  };
}

async function show(notes, topic) {
  const line = add("watch", "connecting");
  for await (const update of notes.watch("Mine", { topic })) {
    if (update.state === "live") {
      line.textContent = `live: ${update.result.map((note) => `${note.owner} ${note.text}`).join(", ")}`;
      for (const note of update.result) add("owner", note.owner);
    } else {
      line.textContent = `${update.state}: ${update.error.message}`;
      add("cause", `${topic} after ${Math.round(performance.now())} ms: ${update.error.message}`);
      if (update.error.code === "NO_ANSWER") add("interrupted", topic);
    }
  }
}

if (location.search) {
  const token = await tokenSource();
  // A client begins at a random node, and the test kills the first.
  const random = Math.random;
  Math.random = () => 0;
  const notes = connect({ nodes: nodes.split(","), route: "notes", token, timeoutMillis: 90_000 });
  Math.random = random;
  for (const topic of TOPICS) show(notes, topic);
  window.addToEach = (text) => {
    for (const topic of TOPICS) notes.command("Add", { topic, text });
  };
} else {
  await goToProvider();
}

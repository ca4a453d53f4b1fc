import { connect } from "@quorate/client";
import { UserManager } from "oidc-client-ts";

const element = (id) => document.getElementById(id);
const item = (textContent) => Object.assign(document.createElement("li"), { textContent });
const randomHex = (bytes) => crypto.getRandomValues(new Uint8Array(bytes)).toHex();

const users = new UserManager({
  authority: "http://127.0.0.1:7107",
  client_id: "board",
  redirect_uri: `${location.origin}/`,
  scope: "openid locks",
});
const locks = connect({
  nodes: ["n1", "n2", "n3"].map((node) => `${location.origin}/${node}`),
  route: "locks",
  token: async ({ renew }) => (renew ? await users.signinSilent() : await users.getUser())?.access_token,
});

document.forms[0].onsubmit = async (event) => {
  event.preventDefault();
  const { lock, seconds } = Object.fromEntries(new FormData(event.target));
  const trace = randomHex(16);
  const options = { traceparent: `00-${trace}-${randomHex(8)}-01` };
  try {
    if (event.submitter.value === "take") await locks.command("Take", { lock, seconds: Number(seconds) }, options);
    else await locks.command("GiveBack", { lock }, options);
    element("answer").textContent = `Done, in trace ${trace}`;
  } catch (error) {
    element("answer").textContent = error.message;
  }
};

if (location.search) {
  await users.signinCallback();
  history.replaceState(null, "", "/");
}
const user = await users.getUser();
if (user) {
  element("user").textContent = `Signed in as ${user.profile.sub}`;
  for await (const { state, result, error } of locks.watch("Board", {})) {
    const lines = state === "live" ? result.rows.map((row) => `${row.lock}: ${row.owner}`) : [error.message];
    element("board").replaceChildren(...lines.map(item));
  }
} else {
  await users.signinRedirect();
}

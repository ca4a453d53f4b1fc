// The form that the page shows when the API asks for a token.
import { setToken } from "./api.js";
import { byId, h } from "./dom.js";
import { askForToken, poll } from "./state.js";
import { callout } from "./widgets.js";

/** @param {{refusal?: string, optional?: boolean}} signIn */
export function signInSection({ refusal, optional }) {
  const form = h(
    "form.stack",
    { onsubmit },
    h("h1", {}, "Sign in"),
    h(
      "p.muted",
      {},
      "A reader's token shows the topology, and an operator's can also change it. The token is kept in this tab only.",
    ),
    h("label", {}, "Access token", h("input", { id: "token", type: "password", required: true, autocomplete: "off" })),
    refusal && h("div", { role: "alert" }, callout("bad", refusal)),
    h("button.primary.info", {}, "Sign in"),
    optional && h("button", { type: "button", onclick: poll }, "Continue without a token"),
  );
  return h("section.sign-in", { key: "sign-in" }, form);
}

/** @param {Event} event */
async function onsubmit(event) {
  event.preventDefault();
  const input = /** @type {HTMLInputElement} */ (byId("token"));
  const token = input.value.trim();
  input.value = "";
  if (/^[!-~]{1,1024}$/.test(token)) {
    setToken(token);
    await poll();
  } else {
    askForToken({ refusal: "A token is one word of at most 1,024 ASCII characters. Check what you pasted." });
  }
}

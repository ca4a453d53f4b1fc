import { connect } from "@quorate/client";

const element = (id) => document.getElementById(id);
let watching;

// Names and errors are other people's text, so they are never set as HTML.
function show(balance, status) {
  element("balance").textContent = balance;
  element("status").textContent = status;
}

async function watch(token, name, signal) {
  element("name").textContent = name;
  show("", "Connecting");
  const bank = connect({ nodes: [location.origin], route: "bank", token });
  try {
    for await (const update of bank.watch("Balance", { name }, { signal })) {
      if (update.state === "live") show(`${update.result} cents`, "Live");
      else if (update.state === "refused") show("", update.error.message);
      else show("", "Reconnecting");
    }
  } catch (error) {
    show("", `The bank has refused to show this balance: ${error.message}`);
  }
}

document.querySelector("form").onsubmit = (event) => {
  event.preventDefault();
  watching?.abort();
  watching = new AbortController();
  watch(element("token").value, element("account").value, watching.signal);
};

const WATCH = "/api/v1/shards/bank/watches/Balance";
const element = (id) => document.getElementById(id);
let source;

// Names and errors are other people's text, so they are never set as HTML.
function show(balance, status) {
  element("balance").textContent = balance;
  element("status").textContent = status;
}

function watch(name) {
  source?.close();
  element("name").textContent = name;
  show("", "Connecting");
  source = new EventSource(`${WATCH}?request=${encodeURIComponent(JSON.stringify({ name }))}`);
  source.onmessage = (event) => show(`${JSON.parse(event.data).result} cents`, "Live");
  source.addEventListener("refusal", (event) => show("", JSON.parse(event.data).detail));
  // An EventSource reconnects by itself, unless the node has answered with an error.
  source.onerror = () =>
    show("", source.readyState === EventSource.CLOSED ? "The bank has refused to show this balance" : "Reconnecting");
}

document.querySelector("form").onsubmit = (event) => {
  event.preventDefault();
  // An EventSource cannot send a header, so nginx.conf makes one of this cookie.
  document.cookie = `quorate_token=${encodeURIComponent(element("token").value.trim())}; path=${WATCH}; samesite=strict`;
  watch(element("account").value);
};

import { connect } from "@quorate/client";

const locks = connect({
  nodes: [1, 2, 3].map((i) => `https://127.0.0.1:710${i}`),
  route: "locks",
  token: process.env.WORKER_TOKEN,
});

await locks.work("expired", ({ value, traceparent }) => {
  const mail = { to: value.owner, text: `Your lease of ${value.lock} has run out.`, trace: traceparent?.split("-")[1] };
  console.log(JSON.stringify(mail));
});

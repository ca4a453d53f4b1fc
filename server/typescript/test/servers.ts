import { EventEmitter, on } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { type ClientOptions, connect } from "../src/index.ts";
import type { paths } from "./notes.d.ts";

/** A request that one of the servers has received, and that the test answers. */
export class Exchange {
  readonly node: number;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly response: ServerResponse;

  constructor(node: number, body: string, response: ServerResponse) {
    this.node = node;
    this.url = response.req.url ?? "";
    this.headers = response.req.headers;
    this.body = body;
    this.response = response;
  }

  answer(body: object): void {
    this.response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(body));
  }

  fail(status: number, code: string, outcome = "rejected", headers = {}): void {
    this.response
      .writeHead(status, { "Content-Type": "application/problem+json", ...headers })
      .end(JSON.stringify({ status, code, detail: `detail of ${code}`, outcome, callId: "5f0c2a9e41d7b683" }));
  }

  write(chunk: string | Uint8Array): void {
    if (!this.response.headersSent) this.response.writeHead(200, { "Content-Type": "text/event-stream" });
    this.response.write(chunk);
  }

  event(data: object, name?: string): void {
    this.write(`${name ? `event: ${name}\n` : ""}data: ${JSON.stringify(data)}\n\n`);
  }

  drop(): void {
    this.response.destroy();
  }
}

/** Starts servers on loopback, and a client that begins at the first. Time stands still unless the test moves it. */
export async function start(t: TestContext, count: number, options: Partial<ClientOptions> = {}) {
  const events = new EventEmitter();
  const requests = on(events, "request");
  const received: Exchange[] = [];
  const servers = Array.from({ length: count }, (_, node) =>
    createServer(async (request, response) => {
      const exchange = new Exchange(node, await text(request), response.setHeader("Connection", "close"));
      received.push(exchange);
      events.emit("request", exchange);
    }),
  );
  for (const server of servers) {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    t.after(() => server.close().closeAllConnections());
  }
  t.mock.method(Math, "random", () => 0);
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const timers = t.mock.method(globalThis, "setTimeout");
  const nodes = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  let awaited = 0;
  return {
    client: connect<paths>({ nodes, route: "notes", ...options }),
    servers,
    received,
    next: async (): Promise<Exchange> => (await requests.next()).value?.[0],
    /** Waits until the client has set another timer of this length, and does not move the time. */
    async timer(millis: number): Promise<void> {
      for (;;) {
        const found = timers.mock.calls.findIndex((call, i) => i >= awaited && call.arguments[1] === millis);
        if (found >= 0) {
          awaited = found + 1;
          return;
        }
        await new Promise(setImmediate);
      }
    },
  };
}

export function jwt(claims: object): string {
  return `e30.${Buffer.from(JSON.stringify({ iss: "login", ...claims })).toString("base64url")}.c2ln`;
}

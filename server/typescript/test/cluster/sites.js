// Runs an OpenID Connect provider at ISSUER, and serves the page at PAGE. The provider's own forms accept any name.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const { ISSUER, PAGE, NODES } = process.env;
const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });

const provider = new Provider(ISSUER, {
  clients: [
    {
      client_id: "page",
      token_endpoint_auth_method: "none",
      redirect_uris: [`${PAGE}/`],
      grant_types: ["authorization_code", "refresh_token"],
    },
  ],
  jwks: { keys: [key] },
  cookies: { keys: [randomUUID()] },
  clientBasedCORS: (_context, origin) => origin === PAGE,
  issueRefreshToken: () => true,
  // Tokens expire during the test. A refresh token works only once, and its reuse ends the session.
  ttl: { AccessToken: 12 },
  rotateRefreshToken: true,
  features: {
    resourceIndicators: {
      defaultResource: () => "urn:example:notes",
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({ scope: "notes", audience: "notes", accessTokenFormat: "jwt" }),
    },
  },
});
provider.use((context, next) => {
  // Its forms would load a font from the Internet.
  context.set("Content-Security-Policy", "default-src 'self' 'unsafe-inline'");
  return next();
});
provider.listen(new URL(ISSUER).port, "127.0.0.1");

const imports = {
  "@quorate/client": "/dist/index.js",
  "eventsource-parser": "/node_modules/eventsource-parser/dist/index.js",
  oauth4webapi: "/node_modules/oauth4webapi/build/index.js",
};
const page = `<!doctype html><link rel="icon" href="data:,"><body data-issuer="${ISSUER}" data-nodes="${NODES}">
<script type="importmap">${JSON.stringify({ imports })}</script><script type="module" src="/test/cluster/page.js"></script>`;

createServer(async (request, response) => {
  const { pathname } = new URL(request.url, PAGE);
  if (pathname === "/") return response.writeHead(200, { "Content-Type": "text/html" }).end(page);
  const script = await readFile(new URL(`../..${pathname}`, import.meta.url)).catch(() => undefined);
  response.writeHead(script ? 200 : 404, { "Content-Type": "text/javascript" }).end(script);
}).listen(new URL(PAGE).port, "127.0.0.1");

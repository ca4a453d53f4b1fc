import Provider from "oidc-provider";

// It accepts any name and password, and signs with a key that everybody knows.
new Provider("http://127.0.0.1:7107", {
  clients: [
    {
      client_id: "board",
      token_endpoint_auth_method: "none",
      redirect_uris: ["http://127.0.0.1:7108/"],
      grant_types: ["authorization_code", "refresh_token"],
    },
  ],
  issueRefreshToken: () => true,
  features: {
    resourceIndicators: {
      defaultResource: () => "urn:example:locks",
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({ scope: "locks", audience: "locks", accessTokenFormat: "jwt" }),
    },
  },
}).listen(7107, "127.0.0.1");

/**
 * Identifies the callers of the HTTP API, among them the users of OpenID Connect providers. No network thread waits for a
 * provider.
 */
package io.quorate.server.users;

/** The commands that make certificates and access tokens. They contact no node. API: internal. */
package io.quorate.cli.command.certs;

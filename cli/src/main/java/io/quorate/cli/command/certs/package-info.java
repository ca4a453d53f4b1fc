/** The commands that make certificates and access tokens. They contact no node. */
package io.quorate.cli.command.certs;

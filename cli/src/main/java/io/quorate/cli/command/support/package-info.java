/** What the commands share: common options, output as text or JSON, exit codes and error messages. */
package io.quorate.cli.command.support;

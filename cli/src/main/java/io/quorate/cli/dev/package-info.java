/** Runs a developer's application on a node in this process, and replaces it with each new build. */
package io.quorate.cli.dev;

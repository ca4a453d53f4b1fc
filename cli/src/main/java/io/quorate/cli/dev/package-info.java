/** Runs a developer's application on a node in this process, and replaces it with each new build that fits the stored data. */
package io.quorate.cli.dev;

/**
 * Collects debug bundles, and changes the log level of running nodes.
 *
 * <p>Guarantees: a bundle holds only what an allow-list names, so free text such as an exception's message never reaches it. No call
 * needs a leader. The names of a bundle's files are stable.
 */
package io.quorate.server.support;

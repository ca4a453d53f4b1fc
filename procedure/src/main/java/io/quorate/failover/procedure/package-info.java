/**
 * Long operations as stored intents, and the runner that carries them out on the metadata leader. See docs/internals/operations.md.
 *
 * <p>API: internal. The types that operators see are marked stable.
 */
package io.quorate.failover.procedure;

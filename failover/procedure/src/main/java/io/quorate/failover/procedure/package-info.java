/**
 * Long operations as stored intents, and the runner that carries them out on the metadata leader. See docs/internals/operations.md.
 */
package io.quorate.failover.procedure;

/**
 * Makes sure that an entry has one outcome. Each replica chains a digest of what its entries did, and compares it with the digest of the
 * replica that could have acknowledged them.
 */
package io.quorate.statemachine.store.replica.outcome;

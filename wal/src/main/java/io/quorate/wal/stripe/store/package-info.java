/**
 * Immutable objects in stripes over nodes: written, read around what is lost, rebuilt, scrubbed and collected.
 *
 * <p>Guarantees: an object that was acknowledged is given back byte for byte as long as no more nodes are lost at once than its redundancy
 * says, whichever they are; a damaged chunk counts as a lost one, and is never passed on. Parity is only ever written with the whole stripe
 * that it belongs to. No chunk is removed that an object needs, or may need later.
 */
package io.quorate.wal.stripe.store;

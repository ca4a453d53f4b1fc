/**
 * Checks a node's settings against its machine, without changing data or disturbing a node that runs there.
 */
package io.quorate.statemachine.node.check;

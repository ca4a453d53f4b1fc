/** Bounds the memory that a node holds for messages which are still arriving, or which their receiver has yet to read. */
package io.quorate.statemachine.client.net.memory;

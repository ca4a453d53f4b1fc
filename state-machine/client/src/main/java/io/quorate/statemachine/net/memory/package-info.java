/** Bounds the memory that a node holds for messages which are still arriving, or which their receiver has yet to read. API: internal. */
package io.quorate.statemachine.net.memory;

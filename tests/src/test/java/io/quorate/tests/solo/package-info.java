/** The smallest consensus engine: one member, whose own disk is the majority. It shows what the seam in {@code wal.engine} asks for. */
package io.quorate.tests.solo;

/**
 * Erasure codes of stripes: m parity chunks for k data chunks, from which any m lost chunks are rebuilt.
 *
 * <p>The speed is that of the JIT compiler's vector instructions, in plain Java. What takes them away costs a factor of 5 and more, and
 * shows in no test of bytes, only in {@code ParitySpeedTest}:
 *
 * <ul>
 *   <li>an index that is not the same in all arrays of a loop;
 *   <li>a loop with more than three doublings: several loops are faster;
 *   <li>arithmetic on {@code byte} instead of {@code long}.
 * </ul>
 */
package io.quorate.topology.parity;

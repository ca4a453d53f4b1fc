/**
 * The binary forms of the core's messages and values. Decoding any bytes gives a value or a {@link
 * io.quorate.wal.log.CorruptFormatException}, and allocates in proportion to the input. The acceptor log stores values in the forms of
 * {@link io.quorate.paxos.wire.ValueCodec}, so a change there needs a new version of both formats.
 */
package io.quorate.paxos.wire;

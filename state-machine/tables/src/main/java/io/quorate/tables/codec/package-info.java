/**
 * Encodes records in FoundationDB's tuple format. Equal values have equal bytes in every JVM and release, and keys sort like their values.
 * Decoding is led by the expected type, so it never loads a class that the input names, and it allocates in proportion to the input.
 */
package io.quorate.tables.codec;

/**
 * Quorate itself as a system under test: three node processes, shards with the key-value application.
 */
package io.quorate.bench.quorate;

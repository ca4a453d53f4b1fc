/** Keeps the entries of an index, and knows whether it can be read. */
package io.quorate.tables.indexes;

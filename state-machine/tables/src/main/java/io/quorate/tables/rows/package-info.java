/**
 * Reads and writes the rows of tables as JSON, by the shapes in a shard's catalog and without the application's classes. Exports and imports
 * hold a bounded number of rows in memory.
 */
package io.quorate.tables.rows;

/**
 * Calls and describes the commands and queries of a table application as JSON, without the application's classes. What needs those classes,
 * which is the constructors, {@code rowKeys()} and the merge of a query on all shards, runs on a replica. No state is kept between calls.
 */
package io.quorate.tables.calls;

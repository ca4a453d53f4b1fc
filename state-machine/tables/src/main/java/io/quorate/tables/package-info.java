/**
 * Typed tables: an application as its records and its rules. Declare {@linkplain io.quorate.tables.Table tables}, indexes and outboxes, give
 * each {@linkplain io.quorate.tables.Request request} a handler in a {@link io.quorate.tables.Schema}, host it as a {@link
 * io.quorate.tables.TableApplication}, and call it with a {@link io.quorate.tables.TableClient}. The package does the encoding, the routing,
 * the trim after a split, and the building of new indexes.
 *
 * <h2>Types</h2>
 *
 * A field of a row, a request, a result or an event is a primitive, a string, bytes, a UUID, a big number, a time, an enum, a record, a sealed
 * interface, or an optional, array, collection or map of these. It is never null. The manual's page {@code rows.md} lists the types, and {@code
 * tables.md} those that keys and indexes refuse. Keys sort strings by code point, enums by name, and bytes and UUIDs as unsigned.
 *
 * <p>A record's constructor may validate its fields. Let it throw a {@link io.quorate.tables.Refusal}, because any other exception counts as
 * a failure of the handler that calls the constructor. It must keep accepting exactly what it once accepted: it is part of the rules that
 * replicas share, and a stored row that it rejects halts the replica when a command reads it.
 *
 * <h2>Routing keys</h2>
 *
 * The first field of a key, a request or an event is its routing key. A route sees it as text: a {@code String} as it is, an {@code int} or
 * {@code long} in decimal, a {@code UUID} in its usual form, an enum by name, and {@code Bytes} in hexadecimal. Rows with the same routing
 * key stay in one shard, so one command can always change them together.
 */
package io.quorate.tables;

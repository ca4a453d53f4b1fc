/**
 * The owners of what all parts of a node share: its heap, its timeouts under load, and the rates of its background work. Each resource has
 * one table here, which says how much each part gets and why. A node builds the owners once and passes them down, and no other class derives
 * a limit of its own from the whole process.
 */
package io.quorate.wal.resource;

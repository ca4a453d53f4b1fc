/** Brings stored rows and indexes to a later version of the schema, in steps that every replica takes alike. */
package io.quorate.tables.migrations;

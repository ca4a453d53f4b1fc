/** The layout of the store that all parts of a table application share, and bounded scans of it. */
package io.quorate.tables.keys;

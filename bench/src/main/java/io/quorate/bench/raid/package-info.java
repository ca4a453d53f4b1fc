/**
 * Measures how fast files are striped over nodes, read and rebuilt, what that costs those who append, and how fast old log moves to stripes.
 */
package io.quorate.bench.raid;

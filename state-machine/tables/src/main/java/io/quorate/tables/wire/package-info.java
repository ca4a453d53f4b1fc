/**
 * The stored catalog, and the requests that every table application answers by itself. A tool needs only these and the codec to read and
 * import rows. Their bytes are stored or logged, so they must not change between releases.
 */
package io.quorate.tables.wire;

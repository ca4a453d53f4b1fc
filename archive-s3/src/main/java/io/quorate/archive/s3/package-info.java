/**
 * Archives in S3, or in whatever speaks its protocol and knows conditional writes.
 *
 * <p>Guarantees: those of {@link io.quorate.wal.archive.ArchiveStore}; an object is taken once by {@code If-None-Match}.
 */
package io.quorate.archive.s3;

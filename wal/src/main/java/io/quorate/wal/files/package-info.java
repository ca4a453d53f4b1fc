/** Saves and transfers an application's files. No byte is passed on without a check against its checksum. */
package io.quorate.wal.files;

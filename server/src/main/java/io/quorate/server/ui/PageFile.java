package io.quorate.server.ui;

import io.quorate.wal.log.Bytes;

/** A file of the topology page, with the value of its {@code Content-Type} header. */
public record PageFile(String contentType, Bytes content) {}

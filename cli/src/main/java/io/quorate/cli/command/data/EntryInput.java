package io.quorate.cli.command.data;

import io.quorate.cli.command.data.EntryReader.MalformedInputException;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.Optional;

/** The entries that {@code log append} reads. */
interface EntryInput {
    /** The next entry; empty at the end. */
    Optional<Bytes> next() throws IOException, MalformedInputException;

    /** Passes over the next entry without checking its content; false at the end. */
    boolean skip() throws IOException, MalformedInputException;
}

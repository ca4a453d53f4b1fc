package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.junit.jupiter.api.Test;

class LogDamageTest {
    private static RaftLogIOException loading(Throwable cause) {
        return new RaftLogIOException("Failed to loadCache for log entry (t:1, i:7)", cause);
    }

    @Test
    void whatIsOnTheDiskIsDamageAndWhatMayPassIsNot() {
        assertThat(List.of(
                        loading(new IOException("Input/output error")),
                        loading(new IOException(
                                "Log entry corrupted: Calculated checksum is 1 but read checksum is 2")),
                        new RaftLogIOException("Failed to load log entry (t:1, i:7)")))
                .allMatch(LogDamage::isCauseOf);
        assertThat(List.of(
                        loading(new FileNotFoundException("log_0-9 (Too many open files)")),
                        loading(new FileSystemException("log_0-9", null, "Too many open files")),
                        loading(new NoSuchFileException("log_0-9")),
                        loading(new InterruptedIOException()),
                        loading(new IOException(
                                "Interrupted while reading the header", new ClosedByInterruptException())),
                        loading(new IllegalStateException("closed"))))
                .noneMatch(LogDamage::isCauseOf);
    }
}

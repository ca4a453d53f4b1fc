package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Makes nodes compare each row from their cache with RocksDB. A difference halts a replica, but a restart would hide that, so the logs decide. */
final class RowCacheCheck {
    static final String SETTING = "rowCache: verify\n";

    private RowCacheCheck() {}

    static void assertNoDifference(NodeProcesses nodes, int count) {
        for (int node = 1; node <= count; node++) {
            Path log = nodes.dataDirectory(node).resolveSibling(NodeProcesses.name(node) + ".log");
            if (Files.exists(log)) {
                try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                    assertThat(lines.filter(line -> line.contains("the row cache differs from RocksDB")))
                            .as(log.toString())
                            .isEmpty();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}

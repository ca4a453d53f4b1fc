package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command's output and exit codes. */
@Tag("integration")
class VerifyCommandTest {
    @Test
    void itSucceedsOnlyIfEveryReplicaWasComparedAndIsEqual(@TempDir Path directory) throws IOException {
        List<String> addresses = LocalCluster.freeAddresses(3);
        try (LocalCluster nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode()) {
            nodes.restartAt(addresses, "");
            nodes.run("init --server " + String.join(",", addresses));
            nodes.run("shards create s");
            nodes.eventually("kv put s k v --concern all");
            assertThat(nodes.run("verify"))
                    .contains("meta: all replicas are equal", "s: all replicas are equal", "1 key,");
            assertThat(nodes.attempt("verify other").status()).isEqualTo(ExitCode.NOT_FOUND.status());

            nodes.host("n3")
                    .shards()
                    .setAside(
                            nodes.replica("n3", "s").orElseThrow().descriptor(),
                            "it differs from the other replicas: a test");
            assertThat(nodes.attempt("verify s").status()).isEqualTo(ExitCode.FAILED.status());

            nodes.stop("n3");
            CommandRun partial = nodes.attempt("verify s --json");
            assertThat(partial.status()).isEqualTo(ExitCode.PARTLY.status());
            assertThat(Json.MAPPER
                            .readTree(partial.out())
                            .at("/shards/0/replicas")
                            .findValuesAsString("result"))
                    .containsExactly("EQUAL", "EQUAL", "NOT_COMPARED");
        }
    }
}

package io.quorate.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command that restores an archive names the one for backups when it is pointed at those. It calls no node before. */
class RestoreFromBackupsTest {
    private static String refusal(Path place) {
        String unused = LocalCluster.freeAddresses(1).get(0);
        CommandRun run = CommandRun.of("restore", "orders", "--archive", place.toString(), "--server", unused);
        assertThat(run.status()).as("%s", run).isEqualTo(ExitCode.NOT_FOUND.status());
        return run.err();
    }

    @Test
    void itNamesThePlaceAndTheNumber(@TempDir Path place) throws IOException {
        assertThat(refusal(place)).contains("no archive").doesNotContain("backup restore");

        Path copy = Files.createDirectories(place.resolve("backup-3/data/orders.1"));
        Files.writeString(place.resolve("backup-3/manifest"), "{}");
        assertThat(refusal(place)).contains("'quorate backup restore " + place + " --only SHARD'");
        assertThat(refusal(copy)).contains("'quorate backup restore " + place + " --number 3 --only SHARD'");
    }
}

package io.quorate.cli.command.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.ManualShell;
import io.quorate.cli.manual.ManualPage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes the disasters of docs/disaster-recovery.md one after the other, and runs the page's commands. */
@Tag("integration")
class DisasterRecoveryGuideTest {
    private static final ManualPage GUIDE = ManualPage.of("docs/disaster-recovery.md");

    private final List<String> blocksRun = new ArrayList<>();

    @TempDir
    private Path directory;

    private ManualShell shell;

    @Test
    void eachProcedureBringsTheDataBack() throws Exception {
        for (int node = 1; node <= 7; node++) {
            Files.writeString(
                    directory.resolve("n" + node + ".yaml"),
                    "node: n%1$d\nlisten: 127.0.0.1:700%1$d\ndataDirectory: n%1$d\ndrain: 1ms\n".formatted(node));
        }
        try (ManualShell opened = new ManualShell(directory, "/mnt")) {
            shell = opened;
            shell.start("n1", "n2", "n3");
            shell.run("""
                    export QUORATE_SERVER=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003
                    ./quorate init
                    ./quorate shards create orders
                    ./quorate kv put orders apple 3
                    """);
            follow("## Prepare");

            shell.quorate("kv put orders apple wrong");
            follow("## Bad data was written, or a shard was removed");

            shell.stop("n1");
            shell.run("sed -i 's|dataDirectory: n1|dataDirectory: new-disk|' /mnt/n1.yaml");
            follow("### Move a disk");

            shell.stop("n2", "n3");
            shell.start("n4");
            follow("## A majority is lost");

            shell.stop("n1", "n4");
            shell.start("n5", "n6", "n7");
            follow("## The whole cluster is lost");
        }
        assertThat(blocksRun).containsExactlyInAnyOrderElementsOf(GUIDE.blocks("sh"));
    }

    private void follow(String heading) throws Exception {
        for (String block : GUIDE.blocks(heading, "sh")) {
            shell.follow(GUIDE, block);
            blocksRun.add(block);
        }
        shell.quorate("status");
        assertThat(shell.quorate("kv get orders apple")).as(heading).isEqualTo("3");
    }
}
